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
 * Who holds what, who waits, and until when: the whole state, the same on every node. It knows neither commands nor
 * connections. A request that waits, or whose reply was lost, is found again by its session, holder and number.
 *
 * <p><b>Rules.</b> First come, first served. Every grant has a token, from one counter for everything that never goes
 * back, not even if a lock is deleted and created again. A session whose lease ends loses everything that it holds.
 */
final class Locks {
    /** In all, with the paths in use: they are copied for each snapshot while commands wait. */
    static final int MOST_CLAIMS = 200_000;

    /** How often a waiting command with a session of its own is asked whether its client is still there. */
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
            end(old); // Its lease has ended, but it was not removed yet.
        }
        Session session = new Session(id, label, ttl, isOwn);
        sessions.add(session, clock.now() + (isOwn ? ASK_EVERY : ttl));
        return session;
    }

    /** @return the session; null if its lease has ended, even if it was not removed yet */
    @Nullable
    Session live(UUID id) {
        Session session = sessions.find(id);
        return session == null || (session.deadline <= clock.now() && !session.isAsked) ? null : session;
    }

    void renew(Session session) {
        session.isAsked = false;
        sessions.extend(session, clock.now() + session.ttl);
    }

    /** The command of an own session is still there, and goes on waiting. */
    void stillWaits(Session session) {
        session.isAsked = false;
        sessions.extend(session, clock.now() + ASK_EVERY);
    }

    /** Ends a session, which loses everything that it holds. */
    void end(Session session) {
        sessions.remove(session);
        List<Claim> lost = new ArrayList<>(session.claims);
        lost.forEach(this::drop);
        // Only then, or it would be given what it still waits for.
        lost.stream().map(claim -> claim.place).distinct().forEach(this::serve);
    }

    /**
     * Ends leases and waits whose time is over, in the same order on every node.
     *
     * @param most how many at once, so that other commands get their turn
     */
    void expire(int most) {
        // Divided before any of them ends, as that may let others in, whose commands then have to be asked.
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

    /** Its command runs again at once, if its client is still there. If not, the session ends with the next command or tick. */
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

    /** Joins the queue, and is served at once if nobody is before it. */
    void add(Claim claim, long request) {
        Place place = claim.place;
        places.putIfAbsent(place.path, place);
        claim.requests.add(request);
        claim.session.claims.add(claim);
        claims++;
        place.enqueue(claim);
        serve(place);
    }

    /** Sets when a claim gives up waiting. */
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
     * Releases what was granted, or gives up a place in the queue.
     *
     * @param request one of those by which it was acquired; null for all
     * @return false if that is over already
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
     * Changes the number of permits of a semaphore. Requests for more than that are dropped: they would wait forever,
     * and hold up others.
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

    /** Gives what is free to those who have waited longest. */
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
     * Begins a cluster that was restored from a backup. The old cluster may have granted more tokens since, so new ones
     * must be larger. No session is left.
     *
     * @param micros since the epoch: more than any count of tokens, and exact in JavaScript
     */
    void afterBackup(long micros) {
        lastToken = Math.max(lastToken, micros);
        while (sessions.first() != null) {
            end(sessions.first());
        }
    }

    /** @return in replicated time, when something may be over */
    long nextTick() {
        Session first = sessions.first();
        if (first == null) {
            return Long.MAX_VALUE;
        }
        long waits = impatient.isEmpty() ? Claim.NEVER : impatient.first().until;
        return clock.nextLook(Math.min(first.deadline, waits));
    }

    /** @return those whose path has this prefix */
    Collection<Place> below(String prefix) {
        SortedMap<String, Place> from = places.tailMap(prefix);
        return Collections.unmodifiableCollection(
                from.headMap(prefix + Character.MAX_VALUE).values());
    }

    /** Adds a claim of a snapshot. */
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
