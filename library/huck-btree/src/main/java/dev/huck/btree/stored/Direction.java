package dev.huck.btree.stored;

import java.util.Arrays;

/** The direction of a scan. A bound lies between two keys: as in a range, it is named by the lowest key above it. */
enum Direction {
    ASCENDING,
    DESCENDING;

    /** Whether the scan meets one key before another, or one bound before another. */
    boolean precedes(byte[] one, byte[] other) {
        int order = Arrays.compareUnsigned(one, other);
        return this == ASCENDING ? order < 0 : order > 0;
    }

    /** Whether the scan meets a key before a bound. */
    boolean isBefore(byte[] key, byte[] bound) {
        return Keys.isLess(key, bound) == (this == ASCENDING);
    }

    byte[] boundBefore(byte[] key) {
        return this == ASCENDING ? key : Keys.after(key);
    }

    byte[] boundAfter(byte[] key) {
        return this == ASCENDING ? Keys.after(key) : key;
    }

    /** Returns the lower one of the bounds at which a scan begins and ends. */
    byte[] lower(byte[] begin, byte[] end) {
        return this == ASCENDING ? begin : end;
    }

    byte[] upper(byte[] begin, byte[] end) {
        return this == ASCENDING ? end : begin;
    }
}
