package dev.huck.raft.core.consensus;

import java.util.Arrays;

/**
 * The term of every log index, run-length encoded. Terms never decrease along the log, so even a log of a million
 * entries has few runs.
 */
final class LogTermIndex {
    private long[] starts = new long[8];
    private long[] terms = new long[8];
    private int size;

    /** Records that the entries from this index on have this term. */
    void append(long index, long term) {
        if (size > 0 && terms[size - 1] == term) {
            return;
        }
        if (size > 0 && terms[size - 1] > term) {
            throw new AssertionError("term " + term + " at index " + index + " follows term " + terms[size - 1]);
        }
        if (size == starts.length) {
            starts = Arrays.copyOf(starts, size * 2);
            terms = Arrays.copyOf(terms, size * 2);
        }
        starts[size] = index;
        terms[size++] = term;
    }

    /** The term at an index, which must not be before the start of the first run. */
    long at(long index) {
        if (starts[size - 1] <= index) {
            return terms[size - 1]; // Nearly all lookups are for the newest entries.
        }
        int low = 0;
        int high = size - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (starts[middle] <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return terms[low];
    }

    /**
     * Returns the last index, at most {@code index}, whose term is at most {@code term}; the index before the first
     * known entry if there is none.
     */
    long lastWithTermAtMost(long index, long term) {
        long end = index;
        for (int i = size - 1; i >= 0; i--) {
            if (starts[i] <= end) {
                if (terms[i] <= term) {
                    return end;
                }
                end = starts[i] - 1;
            }
        }
        return end;
    }

    void truncateSuffix(long from) {
        while (size > 0 && starts[size - 1] >= from) {
            size--;
        }
    }

    /** Forgets the terms of all entries before an index; the term of the index itself stays known. */
    void truncatePrefix(long through) {
        int keep = 0;
        while (keep + 1 < size && starts[keep + 1] <= through) {
            keep++;
        }
        System.arraycopy(starts, keep, starts, 0, size - keep);
        System.arraycopy(terms, keep, terms, 0, size - keep);
        size -= keep;
    }

    void clear() {
        size = 0;
    }
}
