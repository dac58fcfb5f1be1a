package dev.huck.log.chronicle;

import org.jspecify.annotations.Nullable;

/**
 * A sequence of entries with the same term in consecutive records; it ends where the next run starts. Indexing runs
 * instead of entries makes the log searchable with little memory.
 *
 * @param firstIndex the index of the run's first entry
 * @param term the term of all entries in the run; may be {@link #UNKNOWN_TERM} for lost entries
 * @param segment the segment that contains or contained the entries; null if unknown
 * @param queuePosition the queue position of the first entry's record
 * @param offset the offset of that record in the segment's file
 * @param damage why the entries are lost; null if they are intact
 */
record SameTermEntryRun(
        long firstIndex,
        long term,
        @Nullable ChronicleSegment segment,
        long queuePosition,
        long offset,
        @Nullable String damage) {

    /** The term of a run of lost entries whose real term is unknown. */
    static final long UNKNOWN_TERM = -1;

    static SameTermEntryRun of(long firstIndex, long term, ChronicleSegment segment, long queuePosition, long offset) {
        return new SameTermEntryRun(firstIndex, term, segment, queuePosition, offset, null);
    }

    /** Returns a run of missing entries. */
    static SameTermEntryRun lost(long firstIndex, long term, String damage) {
        return new SameTermEntryRun(firstIndex, term, null, ChronicleQueuePosition.NONE, 0, damage);
    }

    boolean isLost() {
        return damage != null;
    }
}
