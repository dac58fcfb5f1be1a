package dev.huck.btree.stored;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableBTree;
import dev.huck.btree.ReadableTree.Entry;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ranges in which earlier scans have found only removed keys, so that later scans can skip them. A scan has to step over each key that was
 * removed since the last commit. Without these ranges, taking the first entry of a queue would cost as much as all entries taken since then.
 */
final class EmptyRanges {
    /** The ranges are forgotten at this size. Each then costs one slow scan again. */
    private static final int MAX_BYTES = 256 << 10;

    /** The exclusive end of each range, by its lowest key. No two ranges touch. */
    private final ReadableBTree ranges;

    /** The same tree; null in a capture, which learns nothing. */
    private final @Nullable CopyOnWriteBTree live;

    EmptyRanges() {
        live = new CopyOnWriteBTree();
        ranges = live;
    }

    EmptyRanges(CopyOnWriteBTree.CapturedView captured) {
        live = null;
        ranges = captured;
    }

    synchronized CopyOnWriteBTree.CapturedView capture() {
        return Objects.requireNonNull(live).capture();
    }

    /** Returns the last range that begins below a key. */
    private @Nullable Entry lastBelow(byte[] key) {
        @Nullable Entry[] found = {null};
        ranges.visitDescending(key, (from, marked, bytes, offset, length) -> {
            found[0] = new Entry(from, Arrays.copyOfRange(bytes, offset, offset + length));
            return false;
        });
        return found[0];
    }

    /** Returns the bound at which a scan can continue in place of the given one. */
    synchronized byte[] skip(byte[] bound, Direction direction) {
        boolean isAscending = direction == Direction.ASCENDING;
        Entry range = lastBelow(isAscending ? Keys.after(bound) : bound);
        if (range == null || Keys.isLess(range.value(), bound)) {
            return bound;
        }
        return isAscending ? range.value() : range.key();
    }

    /** Returns where the next range begins for a scan that has {@linkplain #skip skipped} to a bound, but at most the scan's end. */
    synchronized byte[] next(byte[] bound, byte[] end, Direction direction) {
        byte[][] found = {end};
        if (direction == Direction.ASCENDING) {
            ranges.visit(bound, (from, marked, bytes, offset, length) -> {
                found[0] = from;
                return false;
            });
        } else {
            Entry range = lastBelow(bound);
            found[0] = range == null ? end : range.value();
        }
        return direction.precedes(found[0], end) ? found[0] : end;
    }

    /** Notes that a range has no entry. */
    synchronized void add(byte[] from, byte[] to) {
        if (live == null || !Keys.isLess(from, to)) {
            return;
        } else if (live.estimatedBytes() > MAX_BYTES) {
            live.clear();
        }
        byte[] low = from;
        byte[] high = to;
        for (Entry range; (range = lastBelow(Keys.after(high))) != null && !Keys.isLess(range.value(), low); ) {
            if (!Keys.isLess(low, range.key()) && !Keys.isLess(range.value(), high)) {
                return;
            }
            low = Keys.isLess(range.key(), low) ? range.key() : low;
            high = Keys.isLess(high, range.value()) ? range.value() : high;
            live.remove(range.key());
        }
        live.getAndPut(low, high);
    }

    /** Notes that the keys from one to another, inclusive, may exist now. */
    synchronized void remove(byte[] first, byte[] last) {
        if (live == null || live.size() == 0) {
            return;
        }
        byte[] to = Keys.after(last);
        for (Entry range; (range = lastBelow(to)) != null && Keys.isLess(first, range.value()); ) {
            live.remove(range.key());
            if (Keys.isLess(to, range.value())) {
                live.getAndPut(to, range.value());
            }
            if (Keys.isLess(range.key(), first)) {
                live.getAndPut(range.key(), first);
            }
        }
    }
}
