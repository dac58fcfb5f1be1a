package dev.huck.example.timeseries;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * A block of consecutive points of a series, in order of time. The arrays are never modified: a change copies them,
 * which is fast because they are short, and a snapshot can still be written from the old arrays.
 */
record PointBlock(long[] times, double[] values) {
    /** The maximum size of a block. Larger blocks have less memory overhead, but take longer to copy. */
    static final int MAX_POINTS = 128;

    static final PointBlock EMPTY = new PointBlock(new long[0], new double[0]);

    int size() {
        return times.length;
    }

    long first() {
        return times[0];
    }

    long last() {
        return times[times.length - 1];
    }

    /** Returns a copy with a point added, or with the point of the same time replaced. */
    PointBlock with(long time, double value) {
        int at = firstIndexWhere(each -> each >= time);
        int rest = at < size() && times[at] == time ? at + 1 : at;
        long[] newTimes = Arrays.copyOf(times, at + 1 + size() - rest);
        double[] newValues = Arrays.copyOf(values, newTimes.length);
        newTimes[at] = time;
        newValues[at] = value;
        System.arraycopy(times, rest, newTimes, at + 1, size() - rest);
        System.arraycopy(values, rest, newValues, at + 1, size() - rest);
        return new PointBlock(newTimes, newValues);
    }

    /** Returns the points from index {@code from}, inclusive, to index {@code to}, exclusive. */
    PointBlock slice(int from, int to) {
        return from == 0 && to == size()
                ? this
                : new PointBlock(Arrays.copyOfRange(times, from, to), Arrays.copyOfRange(values, from, to));
    }

    /** Returns the index of the first point whose time satisfies the predicate; {@link #size} if there is none. */
    int firstIndexWhere(LongPredicate isLate) {
        return first(size(), each -> isLate.test(times[each]));
    }

    /**
     * Finds by binary search the first index at which a predicate holds. The predicate must hold for all later indexes
     * too.
     */
    static int first(int count, IntPredicate isTrue) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) / 2;
            if (isTrue.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
