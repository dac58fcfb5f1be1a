package dev.huck.coordination.lock;

import dev.huck.raft.api.CommandException;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Refuses new claims while clients may still rely on locks of which this state knows nothing, as after a restore. */
final class GrantHold {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final LockLeaseClock clock;

    /** When the hold ends, on the lease clock; 0 if there is none. */
    private long end;

    /** The longest time to live with which a session has ever made a claim. A backup lacks later sessions, but they are alike. */
    private long longestTtl;

    GrantHold(LockLeaseClock clock) {
        this.clock = clock;
    }

    void recordClaim(long ttl) {
        longestTtl = Math.max(longestTtl, ttl);
    }

    long longestTtl() {
        return longestTtl;
    }

    void holdAtLeast(long nanos) {
        if (nanos > 0) {
            end = Math.max(end, clock.now() + nanos);
        }
    }

    void lift() {
        end = 0;
    }

    void expire() {
        if (end <= clock.now()) {
            lift();
        }
    }

    /** Returns when the hold ends, on the lease clock; {@link LockClaim#NEVER} if there is none. */
    long deadline() {
        return end == 0 ? LockClaim.NEVER : end;
    }

    long secondsLeft() {
        return (Math.max(0, end - clock.now()) + SECOND - 1) / SECOND;
    }

    /** Throws during a hold, except for a barrier, which excludes nobody. */
    void requireGrants(SynchronizationPrimitiveKind kind) {
        if (secondsLeft() > 0 && !kind.isBarrier()) {
            throw new CommandException("BUSY nothing was done: no lock is granted for " + secondsLeft()
                    + " more seconds, because clients may still rely on locks from before a restore or drop. Try again"
                    + " then; if all those clients have stopped, HOLD-GRANTS 0 ends the wait");
        }
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(end);
        out.writeLong(longestTtl);
    }

    void read(DataInput in) throws IOException {
        end = in.readLong();
        longestTtl = in.readLong();
    }
}
