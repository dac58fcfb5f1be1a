package dev.huck.runtime.entry;

import dev.huck.runtime.coverage.CoverageMark;

/**
 * Chooses the timestamps of a leader's entries. Replicated time follows the wall clock, never goes back and never stands
 * still: if it is ahead of the wall clock, it continues from the newest entry by this node's monotonic clock.
 *
 * <p>From {@linkplain LogEntryCodec#LEAD_PROTOCOL protocol 6} on, it then runs a tenth slower until the wall clock has caught
 * up, and each entry records the lead that remains. Nothing that waits for a duration ends early because of that.
 *
 * <p>A time that the clocks have not confirmed never sets the time of day back. From {@linkplain
 * LogEntryCodec#UNCONFIRMED_TIME_PROTOCOL protocol 7} on, its entries say that it is unconfirmed.
 */
public final class ReplicatedTime {
    /** While time is ahead, it loses this fraction of the time that passes. */
    private static final int SLOWDOWN = 10;

    /** A lead of more than a day stays, because removing it would lengthen all timeouts for weeks or years. */
    private static final long MAX_REMOVED_LEAD_NANOS = 86_400_000_000_000L;

    /** The entries' wall time goes back only by more than this, which the clocks of successive leaders never differ by. */
    private static final long MIN_CORRECTION_NANOS = 1_000_000_000L;

    /** A time later than every timestamp in the log, where each command takes one nanosecond. */
    private long end;

    /** The replicated time when the newest entry arrived. */
    private long newest;

    /** When the newest entry arrived, in monotonic nanoseconds. */
    private long newestAt;

    private long lead;
    private boolean isNewestConfirmed = true;

    /** Starts without the time that has passed since the log's last entry, which only a wall clock can tell. */
    public ReplicatedTime(long end, long lead, long now) {
        this.end = end;
        this.newest = end;
        this.newestAt = now;
        this.lead = lead;
    }

    /** Takes note of an entry that is appended to the log. */
    public void observe(byte[] payload, long now, int protocol) {
        observe(LogEntryCodec.stamp(payload), now, protocol);
        end = Math.max(end, LogEntryCodec.stampEnd(payload));
        lead = LogEntryCodec.lead(payload);
        isNewestConfirmed = LogEntryCodec.isTimeConfirmed(payload);
    }

    /** Takes note of a timestamp, such as that of a snapshot which replaces the log. */
    public void observe(long stamp, long now, int protocol) {
        end = Math.max(end, stamp);
        newest = Math.max(stamp, newest + leastAdvance(now, protocol));
        newestAt = now;
    }

    /** Gives the payload of the next entry its time and its seed, and returns the same payload. */
    public byte[] stamped(byte[] payload, TimeOfDay time, long seed, long now, int protocol) {
        boolean setsBack = wallStamp(0, now, protocol) - time.nanos() > MIN_CORRECTION_NANOS;
        long wall = setsBack && !time.isConfirmed() ? 0 : time.nanos();
        long stamp = stamp(wall, now, protocol);
        long nextLead = stamp - wallStamp(wall, now, protocol);
        CoverageMark.TIME_LEAD_RECORDED.reachIf(nextLead > 0);
        LogEntryCodec.withLead(LogEntryCodec.stamped(payload, stamp, seed), nextLead);
        return isMarked(time, protocol) && LogEntryCodec.type(payload) == LogEntryCodec.COMMANDS
                ? LogEntryCodec.withUnconfirmedTime(payload)
                : payload;
    }

    private static boolean isMarked(TimeOfDay time, int protocol) {
        return !time.isConfirmed() && protocol >= LogEntryCodec.UNCONFIRMED_TIME_PROTOCOL;
    }

    /** Returns by how many nanoseconds replicated time is ahead of a time of day; 0 unless that time is confirmed. */
    public long leadOver(TimeOfDay time, long now, int protocol) {
        return time.isConfirmed() ? stamp(time.nanos(), now, protocol) - time.nanos() : 0;
    }

    /**
     * Whether an idle group needs an entry, because a lead has appeared or vanished, or because the clocks doubt the time. Otherwise
     * its reads and its archive would keep the time from before the clocks were set back, and a correction would move no deadlines.
     */
    public boolean isOutdated(TimeOfDay time, long now, int protocol) {
        if (!time.isConfirmed()) {
            return time.nanos() != 0 && isNewestConfirmed && isMarked(time, protocol);
        }
        long actual = leadOver(time, now, protocol);
        return recordsLead(protocol) && (actual - lead > 2 * MIN_CORRECTION_NANOS || (actual == 0 && lead > 0));
    }

    /** @param wall the wall clock, nanoseconds since the epoch; 0 if it was not read */
    private long stamp(long wall, long now, int protocol) {
        long wallStamp = wallStamp(wall, now, protocol);
        long unslowed = newest + (now - newestAt);
        long continued =
                unslowed - wallStamp > MAX_REMOVED_LEAD_NANOS ? unslowed : newest + leastAdvance(now, protocol);
        return Math.max(end, Math.max(wallStamp, continued));
    }

    private long wallStamp(long wall, long now, int protocol) {
        long least = Math.max(end, newest + leastAdvance(now, protocol)) - lead;
        if (wall == 0) {
            return Math.max(least, newest + (now - newestAt) - lead);
        }
        return recordsLead(protocol) && least - wall > MIN_CORRECTION_NANOS ? wall : Math.max(wall, least);
    }

    private long leastAdvance(long now, int protocol) {
        long elapsed = now - newestAt;
        return recordsLead(protocol) ? elapsed - elapsed / SLOWDOWN : elapsed;
    }

    /** A lead that the log has is kept even if the protocol falls, because the state machine's deadlines rely on it. */
    private boolean recordsLead(int protocol) {
        return protocol >= LogEntryCodec.LEAD_PROTOCOL || lead > 0;
    }

    /** Returns the wall time of the newest entry. */
    public long newestWallStamp() {
        return end - lead;
    }
}
