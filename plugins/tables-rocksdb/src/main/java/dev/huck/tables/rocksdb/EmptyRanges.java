package dev.huck.tables.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers ranges in which a scan has found many tombstones and no entry, so that later scans begin beyond them. Otherwise each look at
 * the front of a queue would step over all entries that were taken since the last compaction.
 *
 * <p>The ranges are disjoint, and each is empty in every state from its sequence number to the latest one.
 */
final class EmptyRanges {
    private static final int MAX_RANGES = 1024;
    private static final int MAX_KEY_BYTES = 1024;

    /** By their lowest key. Readers take no lock, so a published map never changes. */
    private volatile NavigableMap<byte[], Range> ranges = new TreeMap<>(Arrays::compareUnsigned);

    /** The sequence number of the latest state, or -1 while a batch is written. */
    private long latestSequence;

    EmptyRanges(long latestSequence) {
        this.latestSequence = latestSequence;
    }

    /** Returns the key at which a view may begin an ascending scan. */
    byte[] skipForward(byte[] from, long sequence) {
        Range range = containing(from);
        return range != null && range.sequence <= sequence ? range.to : from;
    }

    /** Returns the exclusive bound at which a view may begin a descending scan. */
    byte[] skipBackward(byte[] to, long sequence) {
        Map.Entry<byte[], Range> lower = ranges.lowerEntry(to);
        return lower != null && lower.getValue().sequence <= sequence && !isLess(lower.getValue().to, to)
                ? lower.getKey()
                : to;
    }

    /** Remembers a range that is empty in a view, unless that view is outdated. */
    synchronized void add(byte[] from, byte[] to, long sequence) {
        if (sequence != latestSequence || !isLess(from, to) || Math.max(from.length, to.length) > MAX_KEY_BYTES) {
            return;
        }
        NavigableMap<byte[], Range> next = new TreeMap<>(ranges);
        Range first = containing(from);
        Range last = containing(to);
        Range union =
                new Range(first == null ? from.clone() : first.from, last == null ? to.clone() : last.to, sequence);
        next.subMap(union.from, union.to).clear();
        next.put(union.from, union);
        publish(next);
    }

    /** Cuts the keys that a batch will put out of the ranges. Only the two ends of a range are kept, because scans begin there. */
    synchronized void beforeWrite(List<byte[]> putKeys) {
        latestSequence = -1;
        if (ranges.isEmpty()) {
            return;
        }
        Map<Range, List<byte[]>> hits = new HashMap<>();
        for (byte[] key : putKeys) {
            Range range = containing(key);
            if (range != null) {
                hits.computeIfAbsent(range, unused -> new ArrayList<>()).add(key);
            }
        }
        NavigableMap<byte[], Range> next = new TreeMap<>(ranges);
        hits.forEach((range, keys) -> {
            next.remove(range.from);
            byte[] lowest = Collections.min(keys, Arrays::compareUnsigned);
            byte[] afterHighest = successor(Collections.max(keys, Arrays::compareUnsigned));
            if (isLess(range.from, lowest) && lowest.length <= MAX_KEY_BYTES) {
                next.put(range.from, new Range(range.from, lowest, range.sequence));
            }
            if (isLess(afterHighest, range.to) && afterHighest.length <= MAX_KEY_BYTES) {
                next.put(afterHighest, new Range(afterHighest, range.to, range.sequence));
            }
        });
        publish(next);
    }

    synchronized void afterWrite(long sequence) {
        latestSequence = sequence;
    }

    private void publish(NavigableMap<byte[], Range> next) {
        while (next.size() > MAX_RANGES) {
            next.remove(Collections.min(next.values(), Comparator.comparingLong(range -> range.sequence)).from);
        }
        ranges = next;
    }

    private @Nullable Range containing(byte[] key) {
        Map.Entry<byte[], Range> floor = ranges.floorEntry(key);
        return floor != null && isLess(key, floor.getValue().to) ? floor.getValue() : null;
    }

    static boolean isLess(byte[] first, byte[] second) {
        return Arrays.compareUnsigned(first, second) < 0;
    }

    /** Returns the lowest key that is greater than the given one. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static final class Range {
        final byte[] from;
        final byte[] to;
        final long sequence;

        Range(byte[] from, byte[] to, long sequence) {
            this.from = from;
            this.to = to;
            this.sequence = sequence;
        }
    }
}
