package dev.huck.runtime.clock;

import static dev.huck.runtime.env.ClusterClock.TOLERANCE_NANOS;

import dev.huck.runtime.clock.ClockReport.Basis;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.env.ClusterClock;

/**
 * Decides which time a node believes, as an offset from its monotonic clock. The time moves only as far as a majority of the clocks
 * demands, and a confirmed time follows a jump only once that jump has lasted.
 */
final class BelievedTime {
    /** While the clocks disagree, a jump that no comparison has shown for this long is over. */
    private static final long JUMP_TIMEOUT_NANOS = 3_000_000_000L;

    private long offset;
    private Basis basis;

    /** How far the clocks have jumped from the offset; 0 if they have not. */
    private long jump;

    private long jumpedAt;
    private long jumpSeenAt;

    BelievedTime(long offset, Basis basis) {
        this.offset = offset;
        this.basis = basis;
    }

    long offset() {
        return offset;
    }

    Basis basis() {
        return basis;
    }

    /**
     * Takes a comparison into account, in which a majority has answered.
     *
     * @param delay how long a jump must last
     */
    void compare(ClockComparison round, int majority, long now, long delay) {
        boolean isConclusive = round.isConclusive(majority);
        long demanded = round.correct(offset, majority) - offset;
        if (basis != Basis.NONE && delay > 0 && Math.abs(demanded) > TOLERANCE_NANOS) {
            // Clocks that have jumped again must last again, but clocks that only drift must be believed in the end.
            jumpedAt = Math.abs(demanded - jump) > Math.abs(demanded) / 2 ? now : jumpedAt;
            jumpSeenAt = now;
            jump = demanded;
            if (now - jumpedAt < delay) {
                return;
            }
            CoverageMark.CLOCK_JUMP_BELIEVED.reach();
            jump = 0;
        } else if (jump != 0 && (isConclusive || delay == 0 || now - jumpSeenAt > JUMP_TIMEOUT_NANOS)) {
            CoverageMark.CLOCK_JUMP_IGNORED.reach();
            jump = 0;
        }
        offset += demanded;
        if (isConclusive) {
            basis = majority > 1 ? Basis.MAJORITY : Basis.ONE_CLOCK;
        } else if (basis == Basis.ONE_CLOCK || Math.abs(demanded) > TOLERANCE_NANOS) {
            basis = Basis.NONE;
        }
        CoverageMark.CLOCKS_DISAGREE.reachIf(basis == Basis.NONE);
    }

    /** Ends the delay of a jump if another voter believes that time already. It has waited, or this node was suspended. */
    void onConfirmedElsewhere(ClockComparison.Range believed) {
        long target = offset + jump;
        if (jump != 0
                && Math.abs(believed.clamp(target) - target) <= TOLERANCE_NANOS
                && Math.abs(believed.clamp(offset) - offset) > TOLERANCE_NANOS) {
            offset = target;
            jump = 0;
        }
    }

    /** @param skew how far the node's own clock is ahead of this time */
    ClusterClock.Estimate estimate(long skew) {
        return new ClusterClock.Estimate(offset, skew, basis == Basis.NONE, jump);
    }
}
