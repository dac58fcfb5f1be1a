package dev.huck.raft.core.users;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Slows down password guessing. After a few failed logins, each further failure adds a delay of a tenth of a second,
 * shared by all connections of a host that try the same user. Correct passwords are delayed too, because otherwise the
 * response time would reveal them.
 *
 * <p>Pairs of host and user are hashed into a fixed number of buckets, so that guessing can't exhaust memory; a
 * collision only lengthens the delay. Thread-safe.
 */
final class Guesses {
    static final long EACH = 100_000_000L;
    static final int FREE = 5;
    /** A login that would have to wait longer is refused instead. */
    static final long LONGEST = 3_000_000_000L;

    private static final long BETWEEN_LOGS = 60_000_000_000L;
    private static final int PLACES = 4096;

    /** For each bucket, the time at which the penalty for its failed logins ends. */
    private final AtomicLongArray paid = new AtomicLongArray(PLACES);
    /** For each bucket, the time until which no further failed login is logged. */
    private final AtomicLongArray quiet = new AtomicLongArray(PLACES);

    static int place(String host, String user) {
        return Math.floorMod(31 * host.hashCode() + user.hashCode(), PLACES);
    }

    /**
     * Returns the nanoseconds by which the reply to a login must be delayed.
     *
     * @param now nanoseconds since the node's start
     */
    long delay(int place, long now) {
        return Math.max(0, paid.get(place) - now - FREE * EACH);
    }

    void wrong(int place, long now) {
        paid.updateAndGet(place, until -> Math.max(until, now) + EACH);
    }

    /** Whether a failed login should be logged, which happens at most once a minute for each bucket. */
    boolean isNews(int place, long now) {
        long until = quiet.get(place);
        return now >= until && quiet.compareAndSet(place, until, now + BETWEEN_LOGS);
    }
}
