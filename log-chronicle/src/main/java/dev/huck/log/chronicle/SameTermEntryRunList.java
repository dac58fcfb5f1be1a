package dev.huck.log.chronicle;

import java.util.Arrays;

/**
 * An immutable, ordered list of a log's runs of entries. An append shares the array with the shorter list if the next
 * slot is free, and copies the array otherwise.
 */
final class SameTermEntryRunList {
    static final SameTermEntryRunList NONE = new SameTermEntryRunList(new SameTermEntryRun[0], 0, 0);

    private static final int MIN_CAPACITY = 16;

    private final SameTermEntryRun[] array;
    private final int from;
    private final int to;

    private SameTermEntryRunList(SameTermEntryRun[] array, int from, int to) {
        this.array = array;
        this.from = from;
        this.to = to;
    }

    int size() {
        return to - from;
    }

    SameTermEntryRun get(int number) {
        return array[from + number];
    }

    /** Returns a list with one more run. Only the writing thread calls this. */
    SameTermEntryRunList append(SameTermEntryRun run) {
        SameTermEntryRun[] target = array;
        int start = from;
        int end = to;
        if (end == target.length || target[end] != null) {
            // Leaves free slots for later appends.
            target = Arrays.copyOf(Arrays.copyOfRange(array, from, to), Math.max(MIN_CAPACITY, 2 * size()));
            start = 0;
            end = size();
        }
        target[end] = run;
        return new SameTermEntryRunList(target, start, end + 1);
    }

    /** Returns the number of the run that contains a log index. The index must not precede the first run. */
    int find(long index) {
        int low = from;
        int high = to - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (array[middle].firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low - from;
    }

    /** Returns the list without the runs that start after an index. */
    SameTermEntryRunList endingAt(long index) {
        int end = to;
        while (end > from && array[end - 1].firstIndex() > index) {
            end--;
        }
        return end == to ? this : new SameTermEntryRunList(array, from, end);
    }

    /**
     * Returns the list without the runs that end at or before an index. The last run ends at the index {@code last}.
     */
    SameTermEntryRunList beginningAfter(long index, long last) {
        if (last <= index) {
            return NONE;
        }
        int start = from;
        while (start + 1 < to && array[start + 1].firstIndex() <= index + 1) {
            start++;
        }
        return start == from ? this : new SameTermEntryRunList(array, start, to);
    }
}
