package dev.huck.example.clone.store;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The deadlines that were computed from a TTL while the time was in doubt, and so must move if that time is corrected. They are kept
 * as ranges of milliseconds without their keys, so that renaming and copying need no bookkeeping. Another deadline that lies in such a
 * range moves too, and so ends late.
 */
public final class MovableDeadlines {
    /** More ranges are merged into one. This limit decides what a log entry does, so changing it would change a replay. */
    private static final int MAX_RANGES = 50_000;

    /** Maps the first millisecond of each range to its last. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    Map<Long, Long> ranges() {
        return ranges;
    }

    boolean contains(long deadline) {
        Map.Entry<Long, Long> range = ranges.floorEntry(deadline);
        return range != null && deadline <= range.getValue();
    }

    void add(long deadline) {
        if (!contains(deadline)) {
            ranges.put(deadline, deadline);
        }
        if (ranges.size() > MAX_RANGES) {
            long first = ranges.firstKey();
            long last = ranges.lastEntry().getValue();
            ranges.clear();
            ranges.put(first, last);
        }
    }

    /** Forgets the deadlines before a time. Their keys have expired, and must not return. */
    void removeBefore(long now) {
        while (!ranges.isEmpty() && ranges.firstKey() < now) {
            long last = ranges.pollFirstEntry().getValue();
            if (last >= now) {
                ranges.put(now, last);
            }
        }
    }

    /** Returns a copy in which all deadlines are later by some milliseconds. */
    MovableDeadlines movedBy(long millis) {
        MovableDeadlines moved = new MovableDeadlines();
        ranges.forEach((first, last) -> moved.ranges.put(move(first, millis), move(last, millis)));
        return moved;
    }

    static long move(long deadline, long millis) {
        return Math.min(deadline, Long.MAX_VALUE - millis) + millis;
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(ranges.size());
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            out.writeLong(range.getKey());
            out.writeLong(range.getValue());
        }
    }

    static MovableDeadlines read(DataInput in) throws IOException {
        MovableDeadlines deadlines = new MovableDeadlines();
        for (int left = in.readInt(); left > 0; left--) {
            deadlines.ranges.put(in.readLong(), in.readLong());
        }
        return deadlines;
    }
}
