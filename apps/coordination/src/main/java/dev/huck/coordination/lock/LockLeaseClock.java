package dev.huck.coordination.lock;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The clock by which leases expire. It follows replicated time, but no log entry advances it by more than a second.
 * Replicated time jumps after an election or when the leader's clock is set forward, and without this limit all leases
 * would expire before their owners could renew them.
 */
final class LockLeaseClock {
    private static final long MAX_STEP_NANOS = 1_000_000_000L;
    /** While any session is open, the current time is written to the log at this interval. */
    private static final long TICK_INTERVAL_NANOS = 500_000_000L;

    private long now;
    private long lastReplicatedNanos;

    /** Advances the clock for a command that runs at the given replicated time. */
    void advanceTo(long nanos) {
        if (nanos > lastReplicatedNanos) {
            now += Math.min(nanos - lastReplicatedNanos, MAX_STEP_NANOS);
            lastReplicatedNanos = nanos;
        }
    }

    long now() {
        return now;
    }

    /** Returns the replicated time at which to check next whether a lease has expired. */
    long nextCheckTime(long firstDeadline) {
        return firstDeadline <= now ? lastReplicatedNanos : lastReplicatedNanos + TICK_INTERVAL_NANOS;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(now);
        out.writeLong(lastReplicatedNanos);
    }

    void read(DataInput in) throws IOException {
        now = in.readLong();
        lastReplicatedNanos = in.readLong();
    }
}
