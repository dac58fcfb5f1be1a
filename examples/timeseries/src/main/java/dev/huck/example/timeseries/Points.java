package dev.huck.example.timeseries;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * Some points of a series, in order of time. Nobody changes the arrays: a change copies them, which is quick as they are
 * short, and a snapshot can be written from the old ones meanwhile.
 */
record Points(long[] times, double[] values) {
    /** A longer array wastes less memory, and takes longer to copy. */
    static final int MOST = 128;

    static final Points NONE = new Points(new long[0], new double[0]);

    int size() {
        return times.length;
    }

    long first() {
        return times[0];
    }

    long last() {
        return times[times.length - 1];
    }

    /** Adds a point, or replaces the one of the same time. */
    Points with(long time, double value) {
        int at = place(each -> each >= time);
        int rest = at < size() && times[at] == time ? at + 1 : at;
        long[] newTimes = Arrays.copyOf(times, at + 1 + size() - rest);
        double[] newValues = Arrays.copyOf(values, newTimes.length);
        newTimes[at] = time;
        newValues[at] = value;
        System.arraycopy(times, rest, newTimes, at + 1, size() - rest);
        System.arraycopy(values, rest, newValues, at + 1, size() - rest);
        return new Points(newTimes, newValues);
    }

    /** The points from one place up to another, which is not included. */
    Points part(int from, int to) {
        return from == 0 && to == size()
                ? this
                : new Points(Arrays.copyOfRange(times, from, to), Arrays.copyOfRange(values, from, to));
    }

    /** The first point whose time is late enough; {@link #size} if none is. */
    int place(LongPredicate isLate) {
        return first(size(), each -> isLate.test(times[each]));
    }

    /** Binary search: the first of this many places where something is true that is also true of all later ones. */
    static int first(int places, IntPredicate isTrue) {
        int low = 0;
        int high = places;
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
