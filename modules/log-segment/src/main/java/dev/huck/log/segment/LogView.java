package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogPosition;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An immutable view of the log between two changes. Readers keep using theirs while the log changes.
 *
 * @param base the base
 * @param last the last entry, or the base
 * @param segments the segments with these entries, and the one being written, by their first entry
 */
record LogView(LogPosition base, LogPosition last, NavigableMap<Long, Segment> segments) {
    static final LogView EMPTY = new LogView(LogPosition.START, LogPosition.START, Collections.emptyNavigableMap());

    LogView withLast(LogPosition newLast) {
        return new LogView(base, newLast, segments);
    }

    /** The number of the newest segment; 0 for none. */
    static long newest(NavigableMap<Long, Segment> segments) {
        return segments.isEmpty() ? 0 : segments.lastEntry().getValue().number();
    }

    /** Whether there is a segment for each entry. */
    boolean isWhole() {
        return segments.isEmpty() || segments.firstKey() <= base.index() + 1;
    }

    /** The segments with entries at or after an index, in order. */
    Collection<Segment> from(long index) {
        Long first = segments.floorKey(index);
        return (first == null ? segments : segments.tailMap(first, true)).values();
    }

    /** The last entry that belongs to a segment. */
    long end(Segment segment) {
        Long next = segments.higherKey(segment.first());
        return next == null ? last.index() : next - 1;
    }

    /** The segments that still hold entries between other bounds. */
    NavigableMap<Long, Segment> between(LogPosition newBase, LogPosition newLast) {
        NavigableMap<Long, Segment> left = new TreeMap<>(segments);
        left.values()
                .removeIf(each -> Math.max(each.first(), newBase.index() + 1) > Math.min(end(each), newLast.index()));
        return left;
    }
}
