package dev.huck.coordination.lock;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The clock by which leases end. It follows replicated time, but no entry moves it by more than a second: after an election, or when
 * a leader's clock was set forward, replicated time jumps, and all leases would end before their owners could renew them.
 */
final class LeaseClock {
    private static final long LONGEST_STEP = 1_000_000_000L;
    /** While anything may end, time is written to the log this often. */
    private static final long PACE = 500_000_000L;

    private long now;
    private long stamp;

    /** A command runs at this replicated time. */
    void follow(long nanos) {
        if (nanos > stamp) {
            now += Math.min(nanos - stamp, LONGEST_STEP);
            stamp = nanos;
        }
    }

    long now() {
        return now;
    }

    /** @return in replicated time, when to look whether a lease has ended */
    long nextLook(long firstDeadline) {
        return firstDeadline <= now ? stamp : stamp + PACE;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(now);
        out.writeLong(stamp);
    }

    void read(DataInput in) throws IOException {
        now = in.readLong();
        stamp = in.readLong();
    }
}
