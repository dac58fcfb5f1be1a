package dev.huck.runtime.user;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Slows down password guessing. After a few failed logins, each further failure adds a delay of a tenth of a second,
 * shared by all connections of a host that try the same user. Correct passwords are delayed too, because otherwise the
 * response time would reveal which password is correct.
 *
 * <p>Pairs of host and user are hashed into a fixed number of buckets, so that guessing can't exhaust memory; a
 * collision only lengthens the delay. Thread-safe.
 */
final class LoginThrottle {
    static final long PENALTY_NANOS = 100_000_000L;
    static final int FREE_FAILURES = 5;
    /** A login that would have to wait longer is refused instead. */
    static final long MAX_DELAY_NANOS = 3_000_000_000L;

    private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;
    private static final int BUCKETS = 4096;

    /** For each bucket, the time at which the penalty for its failed logins ends. */
    private final AtomicLongArray penaltyUntil = new AtomicLongArray(BUCKETS);
    /** For each bucket, the time until which no further failed login is logged. */
    private final AtomicLongArray quietUntil = new AtomicLongArray(BUCKETS);

    static int bucket(String host, String user) {
        return Math.floorMod(31 * host.hashCode() + user.hashCode(), BUCKETS);
    }

    /**
     * Returns the nanoseconds by which the reply to a login must be delayed.
     *
     * @param now nanoseconds since the node's start
     */
    long delay(int bucket, long now) {
        return Math.max(0, penaltyUntil.get(bucket) - now - FREE_FAILURES * PENALTY_NANOS);
    }

    void recordFailure(int bucket, long now) {
        penaltyUntil.updateAndGet(bucket, until -> Math.max(until, now) + PENALTY_NANOS);
    }

    /** Whether a failed login should be logged, which happens at most once a minute for each bucket. */
    boolean shouldLog(int bucket, long now) {
        long until = quietUntil.get(bucket);
        return now >= until && quietUntil.compareAndSet(bucket, until, now + LOG_INTERVAL_NANOS);
    }
}
