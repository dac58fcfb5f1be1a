package dev.huck.raft.api;

import java.io.IOException;

/**
 * How far the time has jumped ahead, now that the clocks have corrected a time that was {@linkplain WriteContext#isTimeConfirmed
 * not confirmed}. Nobody has waited for that long, so a deadline that stands for a duration must move by as much. Both numbers are 0
 * if the clocks have confirmed the time as it was.
 *
 * @param nanos the jump of {@linkplain ReadContext#nanos replicated time}; never negative
 * @param wallNanos the jump of the {@linkplain ReadContext#wallTime time of day}; never negative
 */
public record TimeCorrection(long nanos, long wallNanos) {
    /**
     * Moves a deadline.
     *
     * @param deadline in replicated time; {@link Long#MAX_VALUE} stands for never
     * @return the deadline after the correction
     */
    public long move(long deadline) {
        return deadline > Long.MAX_VALUE - nanos ? Long.MAX_VALUE : deadline + nanos;
    }

    /** For a {@link Machine} with deadlines that stand for durations. */
    public interface Handler {
        /**
         * Moves those deadlines, so that a correction of the time ends none of them early. Called through the log, before any
         * command or tick sees the corrected time. A deadline that is a date stays as it is. A {@linkplain ForwardingMachine wrapper}
         * that implements this method must pass the call on.
         *
         * @param context the log position and the corrected time, the same on every node
         * @param correction how far the time has jumped
         * @throws IOException as in {@link Mutation#apply}
         */
        void timeCorrected(WriteContext context, TimeCorrection correction) throws IOException;
    }
}
