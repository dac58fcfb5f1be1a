package dev.huck.runtime.env;

import dev.huck.runtime.entry.TimeOfDay;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The time of day that a node believes, which is that of the majority of its cluster's clocks. All groups of a node share it.
 * It is the node's own clock until an engine that compares clocks says otherwise. Thread-safe.
 */
public final class ClusterClock {
    /** A clock that gains less on the monotonic clock has not {@linkplain #hasJumped jumped}. */
    public static final long MIN_JUMP_NANOS = 50_000_000;

    /** Clocks that differ by no more than this agree, and a time that is off by no more is corrected at once. */
    public static final long TOLERANCE_NANOS = 1_000_000_000L;

    /**
     * The result of comparing the clocks.
     *
     * @param offset the believed time minus the monotonic time
     * @param skew how far the node's own clock is ahead of that time
     * @param isDisputed whether no majority of the clocks has confirmed any time
     * @param jump how far the majority of the clocks has jumped, while the node does not believe that yet; otherwise 0
     */
    public record Estimate(long offset, long skew, boolean isDisputed, long jump) {}

    private static final long OWN = Long.MIN_VALUE;
    private static final long UNKNOWN = Long.MIN_VALUE + 1;

    private final NodeEnvironment environment;
    private final boolean isCustom;

    /** For each replica, how far its replicated time is ahead of this clock. */
    private final Map<Object, Long> leads = new ConcurrentHashMap<>();

    /** Its offset may be one of the constants. */
    private volatile Estimate estimate = new Estimate(OWN, 0, false, 0);

    private volatile Runnable compare = () -> {};

    public ClusterClock(NodeEnvironment environment) {
        this.environment = environment;
        this.isCustom = environment.hasCustomClock();
    }

    /** Returns the time for a log entry. If the node's own clock has jumped, the time is unconfirmed until the next comparison. */
    public TimeOfDay read() {
        Estimate known = estimate;
        if (known.offset == OWN) {
            return new TimeOfDay(environment.wallNanos(), true);
        }
        if (known.offset == UNKNOWN) {
            return TimeOfDay.UNKNOWN;
        }
        boolean hasMoved = Math.abs(ownClockGain(known)) > TOLERANCE_NANOS;
        if (hasMoved) {
            compare.run();
        }
        return new TimeOfDay(environment.nanoTime() + known.offset, !hasMoved && !known.isDisputed && known.jump == 0);
    }

    /** Returns the time in nanoseconds since the epoch, confirmed or not; 0 while a starting node knows no clock but its own. */
    public long agreedNanos() {
        long known = estimate.offset;
        return known == OWN ? environment.wallNanos() : known == UNKNOWN ? 0 : environment.nanoTime() + known;
    }

    /** Like {@link #agreedNanos}, but falls back on the node's own clock. Nothing may be deleted by this time. */
    public long nanos() {
        long agreed = agreedNanos();
        return agreed == 0 ? environment.wallNanos() : agreed;
    }

    /** Whether {@link #agreedNanos} has a time. */
    public boolean isKnown() {
        return estimate.offset != UNKNOWN;
    }

    /**
     * Whether the program has moved its own clock ahead since the last comparison, and asks for another comparison if so. A test that
     * moves the clocks of all its nodes expects its next command to see that time, so commands wait for the result.
     */
    public boolean hasJumped() {
        boolean hasJumped = isCustom && ownClockGain() > MIN_JUMP_NANOS;
        if (hasJumped) {
            compare.run();
        }
        return hasJumped;
    }

    /** Returns how much the node's own clock has gained on the monotonic clock since the last comparison. */
    public long ownClockGain() {
        Estimate known = estimate;
        return known.offset == OWN || known.offset == UNKNOWN ? 0 : ownClockGain(known);
    }

    private long ownClockGain(Estimate known) {
        return environment.wallNanos() - environment.nanoTime() - known.offset - known.skew;
    }

    /** Sets the thread-safe task that has the clocks compared soon. */
    public void onJump(Runnable task) {
        compare = task;
    }

    /** Has no time until another method sets one. */
    public void awaitAgreement() {
        estimate = new Estimate(UNKNOWN, 0, false, 0);
    }

    /** Follows the node's own clock, also when that jumps. */
    public void followOwnClock() {
        estimate = new Estimate(OWN, 0, false, 0);
    }

    /** Follows the monotonic clock from an estimated time on. */
    public void follow(Estimate latest) {
        estimate = latest;
    }

    /** Returns the result of the last comparison. Its offset has a meaning only if {@link #follow} has set it. */
    public Estimate estimate() {
        return estimate;
    }

    /** Returns by how many nanoseconds the node's own clock was ahead at the last comparison; negative if it was behind. */
    public long skewNanos() {
        return estimate.skew;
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
