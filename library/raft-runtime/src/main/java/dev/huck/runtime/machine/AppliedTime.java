package dev.huck.runtime.machine;

import dev.huck.raft.api.TimeCorrection;
import dev.huck.runtime.entry.LogEntryCodec;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What the last entry of commands has said about its time. While that time is unconfirmed, the leader writes an entry every
 * {@link #TICK_INTERVAL_NANOS}. So a longer step to the next entry is a correction, whichever engine or leader has made it.
 */
public final class AppliedTime {
    static final byte LEAD_FORMAT = 'L';
    static final byte UNCONFIRMED_FORMAT = 'N';

    static final long TICK_INTERVAL_NANOS = 500_000_000L;

    /** This limit decides what an entry does, so changing it would change a replay. */
    private static final long MAX_STEP_NANOS = 1_000_000_000L;

    /**
     * A snapshot has only the parts that are not 0.
     *
     * @param lead how many nanoseconds replicated time was ahead of the clocks
     * @param unconfirmedAt the entry's replicated time if the clocks had not confirmed it; otherwise 0
     */
    public record Captured(long lead, long unconfirmedAt) {
        static final Captured INITIAL = new Captured(0, 0);

        void writeTo(DataOutput out) throws IOException {
            if (lead != 0) {
                out.writeByte(LEAD_FORMAT);
                out.writeLong(lead);
            }
            if (unconfirmedAt != 0) {
                out.writeByte(UNCONFIRMED_FORMAT);
                out.writeLong(unconfirmedAt);
            }
        }
    }

    private long lead;
    private long unconfirmedAt;

    AppliedTime(Captured saved) {
        lead = saved.lead;
        unconfirmedAt = saved.unconfirmedAt;
    }

    /** Returns the lead in nanoseconds. */
    public long lead() {
        return lead;
    }

    public boolean isConfirmed() {
        return unconfirmedAt == 0;
    }

    /** Returns the replicated time at which the leader must write an entry; {@link Long#MAX_VALUE} for never. */
    long nextTick() {
        return isConfirmed() ? Long.MAX_VALUE : unconfirmedAt + TICK_INTERVAL_NANOS;
    }

    /**
     * Moves on to an entry of commands.
     *
     * @param applied the replicated time before that entry
     * @return null unless the entry corrects or confirms an unconfirmed time
     */
    @Nullable
    TimeCorrection advance(byte[] payload, long applied) {
        boolean isEntryConfirmed = LogEntryCodec.isTimeConfirmed(payload);
        long nanos = Math.max(applied, LogEntryCodec.stamp(payload));
        // A leader that has started from a snapshot learns the lead only from the clocks.
        long nextLead = isEntryConfirmed ? LogEntryCodec.lead(payload) : Math.max(lead, LogEntryCodec.lead(payload));
        TimeCorrection correction = null;
        if (!isConfirmed()) {
            long step = jump(nanos - applied);
            long wallStep = jump((nanos - nextLead) - (applied - lead));
            correction = step > 0 || wallStep > 0 || isEntryConfirmed ? new TimeCorrection(step, wallStep) : null;
        }
        lead = nextLead;
        unconfirmedAt = isEntryConfirmed ? 0 : Math.max(1, nanos);
        return correction;
    }

    private static long jump(long step) {
        return step > MAX_STEP_NANOS ? step : 0;
    }

    Captured capture() {
        return new Captured(lead, unconfirmedAt);
    }
}
