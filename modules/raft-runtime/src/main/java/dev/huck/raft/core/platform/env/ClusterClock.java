package dev.huck.raft.core.platform.env;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The time of day that a node believes, which is that of the majority of its cluster's clocks. All groups of a node share it.
 * It is the node's own clock until an engine that compares clocks says otherwise. Thread-safe.
 */
public final class ClusterClock {
    /** A clock that gains less on the monotonic clock has not {@linkplain #hasJumped jumped}. */
    public static final long MIN_JUMP_NANOS = 50_000_000;

    private static final long OWN = Long.MIN_VALUE;
    private static final long UNKNOWN = Long.MIN_VALUE + 1;

    private final NodeEnvironment environment;
    private final boolean isCustom;

    /** For each replica, how far its replicated time is ahead of this clock. */
    private final Map<Object, Long> leads = new ConcurrentHashMap<>();

    /** The believed time minus the monotonic time, or one of the constants. */
    private volatile long offset = OWN;

    private volatile long skew;
    private volatile Runnable compare = () -> {};

    public ClusterClock(NodeEnvironment environment) {
        this.environment = environment;
        this.isCustom = environment.hasCustomClock();
    }

    /** Returns the time in nanoseconds since the epoch; 0 while a starting node knows no clock but its own. */
    public long agreedNanos() {
        long known = offset;
        return known == OWN ? environment.wallNanos() : known == UNKNOWN ? 0 : environment.nanoTime() + known;
    }

    /** Like {@link #agreedNanos}, but falls back on the node's own clock. Nothing may be deleted by this time. */
    public long nanos() {
        long agreed = agreedNanos();
        return agreed == 0 ? environment.wallNanos() : agreed;
    }

    /** Whether {@link #agreedNanos} has a time. */
    public boolean isAgreed() {
        return offset != UNKNOWN;
    }

    /**
     * Whether the program has moved its own clock ahead since the last comparison, and asks for another comparison if so. A test that
     * moves the clocks of all its nodes expects its next command to see that time, so commands wait for the result.
     */
    public boolean hasJumped() {
        long known = isCustom ? offset : OWN;
        boolean hasJumped = known != OWN
                && known != UNKNOWN
                && environment.wallNanos() - environment.nanoTime() - known - skew > MIN_JUMP_NANOS;
        if (hasJumped) {
            compare.run();
        }
        return hasJumped;
    }

    /** Sets the thread-safe task that has the clocks compared soon. */
    public void onJump(Runnable task) {
        compare = task;
    }

    /** Has no time until another method sets one. */
    public void awaitAgreement() {
        offset = UNKNOWN;
    }

    /** Follows the node's own clock, also when that jumps. */
    public void followOwnClock() {
        offset = OWN;
        skew = 0;
    }

    /**
     * Follows the monotonic clock from an agreed time on.
     *
     * @param agreedOffset the time minus the monotonic time
     * @param ownSkew how far the node's own clock is ahead of that time
     */
    public void follow(long agreedOffset, long ownSkew) {
        offset = agreedOffset;
        skew = ownSkew;
    }

    /** Returns by how many nanoseconds the node's own clock was ahead at the last comparison; negative if it was behind. */
    public long skewNanos() {
        return skew;
    }

    /** Records how far a replica's replicated time is ahead of this clock; 0 also when the replica stops. */
    public void setLead(Object replica, long nanos) {
        if (nanos > 0) {
            leads.put(replica, nanos);
        } else {
            leads.remove(replica);
        }
    }

    /** Returns the greatest lead of the node's replicas, in nanoseconds. */
    public long leadNanos() {
        return leads.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }
}
