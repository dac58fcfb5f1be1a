package dev.huck.log.chronicle;

import org.jspecify.annotations.Nullable;

/**
 * A sequence of entries with the same term in consecutive records; it ends where the next run starts. Indexing runs
 * instead of entries makes the log searchable with little memory.
 *
 * @param first the index of the run's first entry
 * @param term the term of all entries in the run; may be {@link #UNKNOWN} for lost entries
 * @param segment the segment that contains or contained the entries; null if unknown
 * @param place the queue position of the first entry's record
 * @param offset the offset of that record in the segment's file
 * @param damage why the entries are lost; null if they are intact
 */
record Run(long first, long term, @Nullable Segment segment, long place, long offset, @Nullable String damage) {

    /** The term of a run of lost entries whose real term is unknown. */
    static final long UNKNOWN = -1;

    static Run of(long first, long term, Segment segment, long place, long offset) {
        return new Run(first, term, segment, place, offset, null);
    }

    /** Returns a run of missing entries. */
    static Run lost(long first, long term, String damage) {
        return new Run(first, term, null, Place.NONE, 0, damage);
    }

    boolean isLost() {
        return damage != null;
    }
}
