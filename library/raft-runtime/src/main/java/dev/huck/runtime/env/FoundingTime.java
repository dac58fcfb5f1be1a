package dev.huck.runtime.env;

/**
 * The times from which a new or restored group starts, in nanoseconds since the epoch. Other systems may remember the terms and the
 * tokens of a group that it replaces, so it continues after those.
 *
 * @param wall the time of day
 * @param former the default group's replicated time if an earlier group may have had the same name; otherwise 0. It does not go back
 *     when the clocks do
 */
public record FoundingTime(long wall, long former) {

    /** Returns the replicated time of the first entry after the given time of the restored data; give 0 for none. */
    public long stampAfter(long restored) {
        return Math.max(Math.max(wall, former), restored);
    }

    /** Returns the first term of a group without data. */
    public long firstTerm() {
        return former == 0 ? 1 : termAt(stampAfter(0));
    }

    /**
     * Returns a term that no group can have reached before a replicated time, because an election takes more than a microsecond. Its bit
     * 39 is 0, because otherwise a leader that runs 1.0.0 can't replicate, and a cluster may go back to that release.
     */
    public static long termAt(long stamp) {
        long micros = stamp / 1_000;
        return (micros >> 39 << 40) + micros % (1L << 39);
    }
}
