package dev.huck.coordination.lock;

import dev.huck.raft.api.CommandException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of all locks: holders, waiters and their deadlines. It knows neither commands nor connections. A
 * request that is blocked, or whose reply was lost, is found again by its session, holder and request number.
 *
 * <p><b>Rules.</b> Claims are granted in order of arrival. Every grant has a fencing token from one global counter,
 * which never decreases, even if a lock is deleted and created again. A session whose lease expires loses everything
 * that it holds.
 */
final class Locks {
    /**
     * Limits the claims and the paths in use together, because commands are delayed while they are copied for a
     * snapshot.
     */
    static final int MOST_CLAIMS = 200_000;

    /**
     * How often a blocked command with an implicit session is woken up, to check that its client is still connected.
     */
    private static final long ASK_EVERY = 5_000_000_000L;

    final LeaseClock clock = new LeaseClock();
    final Sessions sessions = new Sessions();
    final TreeMap<String, Place> places = new TreeMap<>();
    private final TreeSet<Claim> impatient = new TreeSet<>(Claim.BY_PATIENCE);
    private final Wakeups wakeups;
    long lastToken;
    private int claims;

    Locks(Wakeups wakeups) {
        this.wakeups = wakeups;
    }

    Session open(UUID id, String label, long ttl, boolean isOwn) {
        Session old = sessions.find(id);
        if (old != null) {
            end(old); // The old session's lease has expired, but the session has not been removed yet.
        }
        Session session = new Session(id, label, ttl, isOwn);
        sessions.add(session, clock.now() + (isOwn ? ASK_EVERY : ttl));
        return session;
    }

    /** Returns a session; null if it is unknown or its lease has expired, even if it has not been removed yet. */
    @Nullable
    Session live(UUID id) {
        Session session = sessions.find(id);
        return session == null || (session.deadline <= clock.now() && !session.isAsked) ? null : session;
    }

    void renew(Session session) {
        session.isAsked = false;
        sessions.extend(session, clock.now() + session.ttl);
    }

    /** Extends an implicit session whose blocked command has answered the probe and keeps waiting. */
    void stillWaits(Session session) {
        session.isAsked = false;
        sessions.extend(session, clock.now() + ASK_EVERY);
    }

    /** Ends a session, which loses everything that it holds. */
    void end(Session session) {
        sessions.remove(session);
        List<Claim> lost = new ArrayList<>(session.claims);
        lost.forEach(this::drop);
        // Grant only after all claims are dropped, or the ended session could be granted a claim that it still waits
        // for.
        lost.stream().map(claim -> claim.place).distinct().forEach(this::serve);
    }

    /**
     * Expires overdue leases and waits, in the same order on every node.
     *
     * @param most the maximum number of leases, and of waits, to expire in this call, so that other commands can run
     */
    void expire(int most) {
        // Classify the sessions before ending any, because ending one may grant claims of others and start their
        // probes.
        List<Session> over = new ArrayList<>();
        List<Session> waiting = new ArrayList<>();
        for (Session due : sessions.due(clock.now(), most)) {
            (due.isOwn && !due.isAsked && isWaiting(due) ? waiting : over).add(due);
        }
        over.forEach(this::end);
        waiting.stream().filter(session -> !session.isAsked).forEach(this::ask);
        for (int left = most; left > 0 && !impatient.isEmpty() && impatient.first().until <= clock.now(); left--) {
            Claim claim = impatient.first();
            drop(claim);
            serve(claim.place);
        }
    }

    private static boolean isWaiting(Session session) {
        return !session.claims.isEmpty() && !session.claims.first().isGranted();
    }

    /**
     * Wakes up the blocked command of an implicit session. If the client is still connected, the command runs again at
     * once; otherwise the session expires with the next command or tick.
     */
    private void ask(Session session) {
        session.isAsked = true;
        sessions.extend(session, clock.now());
        session.claims.forEach(this::changed);
    }

    void requireRoom() {
        if (claims + places.size() >= MOST_CLAIMS) {
            throw new CommandException("BUSY nothing was done: there are already " + MOST_CLAIMS
                    + " locks and claims, which is the limit. Try again later");
        }
    }

    void requireRoomForSession() {
        if (sessions.isFull()) {
            throw new CommandException("BUSY nothing was done: " + Sessions.MOST
                    + " sessions are open, which is the limit. Try again later");
        }
    }

    /** Appends a claim to its queue, and grants it at once if possible. */
    void add(Claim claim, long request) {
        Place place = claim.place;
        places.putIfAbsent(place.path, place);
        claim.requests.add(request);
        claim.session.claims.add(claim);
        claims++;
        place.enqueue(claim);
        serve(place);
    }

    /** Sets the time at which a waiting claim times out. */
    void patience(Claim claim, long until) {
        if (!claim.isGranted()) {
            impatient.remove(claim);
            claim.until = until;
            if (until != Claim.NEVER) {
                impatient.add(claim);
            }
        }
    }

    /**
     * Releases a granted claim, or removes a waiting claim from its queue.
     *
     * @param request the number of one of the requests that acquired the claim; null for all of them
     * @return false if that request has already finished
     */
    boolean release(Claim claim, @Nullable Long request) {
        if (request == null) {
            giveUp(claim);
        } else if (claim.requests.remove(request)) {
            past(claim, request, PastRequests.OVER);
            giveUpUnlessWanted(claim);
        } else {
            return false;
        }
        return true;
    }

    /** Takes a request back as if it had never been made. */
    void withdraw(Claim claim, long request) {
        claim.requests.remove(request);
        giveUpUnlessWanted(claim);
    }

    private void giveUpUnlessWanted(Claim claim) {
        if (claim.requests.isEmpty()) {
            giveUp(claim);
        }
    }

    private void giveUp(Claim claim) {
        drop(claim);
        serve(claim.place);
        if (claim.session.isOwn) {
            sessions.remove(claim.session);
        }
    }

    /**
     * Changes the number of permits of a semaphore. Waiting claims for more permits than that are dropped, because they
     * would wait forever and block the claims behind them.
     */
    void resize(Place semaphore, int permits) {
        semaphore.capacity = permits;
        semaphore.queue.stream()
                .filter(claim -> claim.permits > permits)
                .toList()
                .forEach(this::drop);
        serve(semaphore);
    }

    private void drop(Claim claim) {
        Place place = claim.place;
        impatient.remove(claim);
        place.remove(claim);
        claim.session.claims.remove(claim);
        claims--;
        for (long request : claim.requests) {
            past(claim, request, place.kind == Kind.BARRIER ? claim.token : PastRequests.OVER);
        }
        if (!claim.isGranted()) {
            changed(claim);
        } else if (place.kind == Kind.DOUBLE_BARRIER && place.granted.isEmpty()) {
            wakeups.left(place);
        }
    }

    private static void past(Claim claim, long request, long token) {
        claim.session.past.add(request, claim.place.path, claim.holder.as(), token);
    }

    private void changed(Claim claim) {
        claim.requests.forEach(request -> wakeups.changed(claim, request));
    }

    /** Grants the claims at the head of the queue for as long as they fit. */
    void serve(Place place) {
        for (Claim next = place.next(); next != null; next = place.next()) {
            grant(next);
        }
        if (place.isComplete()) {
            open(place);
        }
        if (place.isIdle() && place.kind != Kind.SEMAPHORE) {
            places.remove(place.path, place);
        }
    }

    /** Admits exactly as many parties as were awaited; later ones wait for the next round. */
    private void open(Place barrier) {
        List<Claim> first = barrier.queue.stream().limit(barrier.capacity).toList();
        barrier.opened = lastToken + 1;
        first.forEach(this::grant);
        if (barrier.kind == Kind.BARRIER) {
            first.forEach(this::drop);
        }
    }

    private void grant(Claim claim) {
        impatient.remove(claim);
        claim.until = Claim.NEVER;
        claim.place.grant(claim, ++lastToken);
        if (claim.session.isOwn) {
            ask(claim.session);
        } else {
            changed(claim);
        }
        if (claim.place.kind == Kind.ELECTION) {
            wakeups.elected(claim.place);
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

    /** Returns the replicated time at which a lease or wait may expire next. */
    long nextTick() {
        Session first = sessions.first();
        if (first == null) {
            return Long.MAX_VALUE;
        }
        long waits = impatient.isEmpty() ? Claim.NEVER : impatient.first().until;
        return clock.nextLook(Math.min(first.deadline, waits));
    }

    /** Returns the primitives whose path has the given prefix. */
    Collection<Place> below(String prefix) {
        SortedMap<String, Place> from = places.tailMap(prefix);
        return Collections.unmodifiableCollection(
                from.headMap(prefix + Character.MAX_VALUE).values());
    }

    /** Adds a claim that was read from a snapshot. */
    void restore(Claim claim) {
        claim.session.claims.add(claim);
        claims++;
        if (claim.isGranted()) {
            claim.place.grant(claim, claim.token);
        } else {
            claim.place.enqueue(claim);
            patience(claim, claim.until);
        }
    }
}
