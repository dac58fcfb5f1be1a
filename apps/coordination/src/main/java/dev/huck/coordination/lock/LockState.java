package dev.huck.coordination.lock;

import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of all locks: holders, waiters and their deadlines. It knows neither commands nor connections. A
 * request that is blocked, or whose reply was lost, is found again by its session, holder and request number.
 *
 * <p><b>Rules.</b> Claims are granted in order of arrival. Every grant has a fencing token from one global counter,
 * which never decreases, even if a lock is deleted and created again. A session whose lease expires loses everything
 * that it holds.
 */
final class LockState {
    static final String ENDED =
            "ENDED the session has ended, and everything that it held was released: open another one";

    /**
     * Limits the claims and the paths in use together, because commands are delayed while they are copied for a
     * snapshot.
     */
    static final int MAX_CLAIMS = 200_000;

    /**
     * How often a blocked command with an implicit session is woken up, to check that its client is still connected.
     */
    private static final long PROBE_INTERVAL_NANOS = 5_000_000_000L;

    final LockLeaseClock clock = new LockLeaseClock();
    final GrantHold hold = new GrantHold(clock);
    final LockSessionIndex sessions = new LockSessionIndex();
    final TreeMap<String, SynchronizationPrimitive> primitives = new TreeMap<>();
    private final TreeSet<LockClaim> claimsWithTimeout = new TreeSet<>(LockClaim.BY_WAIT_DEADLINE);
    private final LockChangeListener listener;
    final SessionKeys keys;
    final WriteAcl acl;

    /** The sessions that the running command or tick has ended, and whose keys it has yet to delete. */
    private final List<UUID> endedWithKeys = new ArrayList<>();

    long lastToken;
    private int claims;

    LockState(LockChangeListener listener, SessionKeys keys) {
        this.acl = new WriteAcl(keys);
        this.listener = listener;
        this.keys = keys;
    }

    LockSession open(UUID id, String label, long ttl, boolean isImplicit) {
        LockSession old = sessions.find(id);
        if (old != null) {
            end(old); // The old session's lease has expired, but the session has not been removed yet.
        }
        LockSession session = new LockSession(id, label, ttl, isImplicit, acl.owner());
        sessions.add(session, clock.now() + (isImplicit ? PROBE_INTERVAL_NANOS : ttl));
        return session;
    }

    /** Returns a session; null if it is unknown or its lease has expired, even if it has not been removed yet. */
    @Nullable
    LockSession findUnexpired(UUID id) {
        LockSession session = sessions.find(id);
        return session == null || (session.deadline <= clock.now() && !session.isProbed) ? null : session;
    }

    /** Like {@link #findUnexpired}, for a write. Throws if the write's user may not use the session. */
    @Nullable
    LockSession findForWrite(UUID id) {
        LockSession session = findUnexpired(id);
        if (session != null) {
            acl.check(session);
        }
        return session;
    }

    /** Returns an unexpired session that a client has opened and that the write's user may use, or throws. */
    LockSession requireExplicit(UUID id) {
        LockSession session = findForWrite(id);
        if (session == null) {
            throw new CommandException(ENDED);
        }
        if (session.isImplicit) {
            throw new CommandException(
                    "ERR this session belongs to a single command: open another one with SESSION OPEN");
        }
        return session;
    }

    void renew(LockSession session) {
        session.isProbed = false;
        sessions.extend(session, clock.now() + session.ttl);
    }

    /** Extends an implicit session whose blocked command has answered the probe and keeps waiting. */
    void confirmStillBlocked(LockSession session) {
        session.isProbed = false;
        sessions.extend(session, clock.now() + PROBE_INTERVAL_NANOS);
    }

    /** Ends a session, which loses everything that it holds. */
    void end(LockSession session) {
        sessions.remove(session);
        if (!keys.paths(session.id).isEmpty()) {
            endedWithKeys.add(session.id);
        }
        List<LockClaim> lost = new ArrayList<>(session.claims);
        lost.forEach(this::drop);
        // Grant only after all claims are dropped, or the ended session could be granted a claim that it still waits
        // for.
        lost.stream().map(claim -> claim.primitive).distinct().forEach(this::grantWaiting);
    }

    /** Must be called at the end of each command or tick that may have ended a session. */
    void deleteKeysOfEndedSessions(WriteContext context) {
        endedWithKeys.forEach(id -> keys.deleteAll(id, context));
        endedWithKeys.clear();
    }

    /**
     * Expires overdue leases and waits, in the same order on every node.
     *
     * @param limit the maximum number of leases, and of waits, to expire in this call, so that other commands can run
     */
    void expire(int limit) {
        hold.expire();
        // Classify the sessions before ending any, because ending one may grant claims of others and start their
        // probes.
        List<LockSession> expired = new ArrayList<>();
        List<LockSession> waiting = new ArrayList<>();
        int deletedKeys = 0;
        for (LockSession due : sessions.expired(clock.now(), limit)) {
            deletedKeys += keys.paths(due.id).size();
            if (deletedKeys > SessionKeys.MAX_KEYS) {
                break; // The next tick follows at once.
            }
            (due.isImplicit && !due.isProbed && isWaiting(due) ? waiting : expired).add(due);
        }
        expired.forEach(this::end);
        waiting.stream().filter(session -> !session.isProbed).forEach(this::probe);
        for (int left = limit;
                left > 0 && !claimsWithTimeout.isEmpty() && claimsWithTimeout.first().waitDeadline <= clock.now();
                left--) {
            LockClaim claim = claimsWithTimeout.first();
            drop(claim);
            grantWaiting(claim.primitive);
        }
    }

    private static boolean isWaiting(LockSession session) {
        return !session.claims.isEmpty() && !session.claims.first().isGranted();
    }

    /**
     * Wakes up the blocked command of an implicit session. If the client is still connected, the command runs again at
     * once; otherwise the session expires with the next command or tick.
     */
    private void probe(LockSession session) {
        session.isProbed = true;
        sessions.extend(session, clock.now());
        session.claims.forEach(this::notifyChanged);
    }

    void requireCapacity() {
        if (claims + primitives.size() >= MAX_CLAIMS) {
            throw new CommandException("BUSY nothing was done: there are already " + MAX_CLAIMS
                    + " locks and claims, which is the limit. Try again later");
        }
    }

    void requireSessionCapacity() {
        if (sessions.isFull()) {
            throw new CommandException("BUSY nothing was done: " + LockSessionIndex.MAX_SESSIONS
                    + " sessions are open, which is the limit. Try again later");
        }
    }

    /** Appends a claim to its queue, and grants it at once if possible. */
    void add(LockClaim claim, long request) {
        SynchronizationPrimitive primitive = claim.primitive;
        primitives.putIfAbsent(primitive.path, primitive);
        claim.requests.add(request);
        claim.session.add(claim);
        claims++;
        primitive.enqueue(claim);
        grantWaiting(primitive);
    }

    /** Sets the time at which a waiting claim times out. */
    void setWaitDeadline(LockClaim claim, long until) {
        if (!claim.isGranted()) {
            claimsWithTimeout.remove(claim);
            claim.waitDeadline = until;
            if (until != LockClaim.NEVER) {
                claimsWithTimeout.add(claim);
            }
        }
    }

    /**
     * Releases a granted claim, or removes a waiting claim from its queue.
     *
     * @param request the number of one of the requests that acquired the claim; null for all of them
     * @return false if that request has already finished
     */
    boolean release(LockClaim claim, @Nullable Long request) {
        if (request == null) {
            giveUp(claim);
        } else if (claim.requests.remove(request)) {
            recordFinished(claim, request, FinishedLockRequests.FINISHED);
            giveUpUnlessWanted(claim);
        } else {
            return false;
        }
        return true;
    }

    /** Takes a request back as if it had never been made. */
    void withdraw(LockClaim claim, long request) {
        claim.requests.remove(request);
        giveUpUnlessWanted(claim);
    }

    private void giveUpUnlessWanted(LockClaim claim) {
        if (claim.requests.isEmpty()) {
            giveUp(claim);
        }
    }

    private void giveUp(LockClaim claim) {
        drop(claim);
        grantWaiting(claim.primitive);
        if (claim.session.isImplicit) {
            sessions.remove(claim.session);
        }
    }

    /**
     * Changes the number of permits of a semaphore. Waiting claims for more permits than that are dropped, because they
     * would wait forever and block the claims behind them.
     */
    void resize(SynchronizationPrimitive semaphore, int permits) {
        semaphore.capacity = permits;
        semaphore.queue.stream()
                .filter(claim -> claim.permits > permits)
                .toList()
                .forEach(this::drop);
        grantWaiting(semaphore);
    }

    private void drop(LockClaim claim) {
        SynchronizationPrimitive primitive = claim.primitive;
        claimsWithTimeout.remove(claim);
        primitive.remove(claim);
        claim.session.remove(claim);
        claims--;
        for (long request : claim.requests) {
            recordFinished(
                    claim,
                    request,
                    primitive.kind == SynchronizationPrimitiveKind.BARRIER
                            ? claim.token
                            : FinishedLockRequests.FINISHED);
        }
        if (!claim.isGranted()) {
            notifyChanged(claim);
        } else if (primitive.kind == SynchronizationPrimitiveKind.DOUBLE_BARRIER && primitive.granted.isEmpty()) {
            listener.left(primitive);
        }
    }

    private static void recordFinished(LockClaim claim, long request, long token) {
        claim.session.finishedRequests.add(request, claim.primitive.path, claim.holder.as(), token);
    }

    private void notifyChanged(LockClaim claim) {
        claim.requests.forEach(request -> listener.changed(claim, request));
    }

    /** Grants the claims at the head of the queue for as long as they fit. */
    void grantWaiting(SynchronizationPrimitive primitive) {
        for (LockClaim next = primitive.nextGrantable(); next != null; next = primitive.nextGrantable()) {
            grant(next);
        }
        if (primitive.isBarrierReady()) {
            open(primitive);
        }
        if (primitive.isIdle() && primitive.kind != SynchronizationPrimitiveKind.SEMAPHORE) {
            primitives.remove(primitive.path, primitive);
        }
    }

    /** Admits exactly as many parties as were awaited; later ones wait for the next round. */
    private void open(SynchronizationPrimitive barrier) {
        List<LockClaim> first = barrier.queue.stream().limit(barrier.capacity).toList();
        barrier.firstTokenOfRound = lastToken + 1;
        first.forEach(this::grant);
        if (barrier.kind == SynchronizationPrimitiveKind.BARRIER) {
            first.forEach(this::drop);
        }
    }

    private void grant(LockClaim claim) {
        claimsWithTimeout.remove(claim);
        claim.waitDeadline = LockClaim.NEVER;
        claim.primitive.grant(claim, ++lastToken);
        if (claim.session.isImplicit) {
            probe(claim.session);
        } else {
            notifyChanged(claim);
        }
        if (claim.primitive.kind == SynchronizationPrimitiveKind.ELECTION) {
            listener.elected(claim.primitive);
        }
    }

    /**
     * Ends all sessions in a cluster that was restored from a backup, and raises the token counter. The old cluster may
     * have granted more tokens after the backup, and new tokens must be larger than those.
     *
     * @param micros the time in microseconds since the epoch, which exceeds any token count and is exact in JavaScript
     */
    void afterBackup(long micros) {
        lastToken = Math.max(lastToken, micros);
        while (sessions.first() != null) {
            end(sessions.first());
        }
    }

    /** Returns the longest time to live of the sessions that hold or wait for something; 0 if there are none. */
    long longestTtlOfClaims() {
        return sessions.all().stream()
                .filter(session -> !session.claims.isEmpty())
                .mapToLong(session -> session.ttl)
                .max()
                .orElse(0);
    }

    /** Returns the replicated time at which a lease or wait may expire next. */
    long nextTick() {
        LockSession first = sessions.first();
        if (first == null) {
            return hold.deadline() == LockClaim.NEVER ? Long.MAX_VALUE : clock.nextCheckTime(hold.deadline());
        }
        long waits = claimsWithTimeout.isEmpty() ? LockClaim.NEVER : claimsWithTimeout.first().waitDeadline;
        return clock.nextCheckTime(Math.min(first.deadline, waits));
    }

    /** Returns the primitives whose path has the given prefix, and is sorted after another path. */
    Stream<SynchronizationPrimitive> withPrefix(String prefix, String after) {
        Map.Entry<String, SynchronizationPrimitive> first =
                after.compareTo(prefix) < 0 ? primitives.ceilingEntry(prefix) : primitives.higherEntry(after);
        // The stream of a view would first count all its entries.
        return Stream.iterate(
                        first,
                        entry -> entry != null && entry.getKey().startsWith(prefix),
                        entry -> primitives.higherEntry(entry.getKey()))
                .map(Map.Entry::getValue);
    }

    /** Adds a claim that was read from a snapshot. */
    void restore(LockClaim claim) {
        claim.session.add(claim);
        claims++;
        if (claim.isGranted()) {
            claim.primitive.grant(claim, claim.token);
        } else {
            claim.primitive.enqueue(claim);
            setWaitDeadline(claim, claim.waitDeadline);
        }
    }

    /** Returns the number of holders and waiters. */
    int claimCount() {
        return claims;
    }
}
