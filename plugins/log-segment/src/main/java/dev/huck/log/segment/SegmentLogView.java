package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogPosition;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An immutable view of the log between two changes. A reader keeps using its view while the log changes.
 *
 * @param base the position just before the log's first entry
 * @param last the position of the last entry, or the base if the log is empty
 * @param segments the segments that hold the entries, and the segment being written, by the index of their first entry
 */
record SegmentLogView(LogPosition base, LogPosition last, NavigableMap<Long, LogSegment> segments) {
    static final SegmentLogView EMPTY =
            new SegmentLogView(LogPosition.START, LogPosition.START, Collections.emptyNavigableMap());

    SegmentLogView withLast(LogPosition newLast) {
        return new SegmentLogView(base, newLast, segments);
    }

    /** Returns the number of the newest segment, or 0 if there is none. */
    static long newestSegmentNumber(NavigableMap<Long, LogSegment> segments) {
        return segments.isEmpty() ? 0 : segments.lastEntry().getValue().number();
    }

    /** Whether the segments cover every entry of the log. */
    boolean hasAllSegments() {
        return segments.isEmpty() || segments.firstKey() <= base.index() + 1;
    }

    /** Returns the segments with entries at or after an index, in order. */
    Collection<LogSegment> segmentsFrom(long index) {
        Long first = segments.floorKey(index);
        return (first == null ? segments : segments.tailMap(first, true)).values();
    }

    /** Returns the index of the last live entry in a segment. */
    long lastIndexIn(LogSegment segment) {
        Long next = segments.higherKey(segment.first());
        return next == null ? last.index() : next - 1;
    }

    /** Returns the segments that still hold entries once the log has the given new bounds. */
    NavigableMap<Long, LogSegment> segmentsBetween(LogPosition newBase, LogPosition newLast) {
        NavigableMap<Long, LogSegment> left = new TreeMap<>(segments);
        left.values()
                .removeIf(each ->
                        Math.max(each.first(), newBase.index() + 1) > Math.min(lastIndexIn(each), newLast.index()));
        return left;
    }
}
