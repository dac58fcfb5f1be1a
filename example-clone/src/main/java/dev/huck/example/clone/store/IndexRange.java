package dev.huck.example.clone.store;

/**
 * A range of a string or list, resolved from a client's start and end index. The client's indexes are inclusive, and
 * negative indexes count from the end.
 *
 * @param from the zero-based first index
 * @param count the length of the range; may be 0
 */
public record IndexRange(long from, long count) {

    public static final IndexRange ALL = new IndexRange(0, Long.MAX_VALUE);

    /** Resolves a range of a string as Redis does: an end index before the first byte means the first byte. */
    public static IndexRange ofString(long start, long end, long length) {
        boolean isBackwards = start < 0 && end < 0 && start > end;
        return isBackwards ? new IndexRange(0, 0) : of(start, end < 0 ? Math.max(0, end + length) : end, length);
    }

    /** Returns the range of a single index, or an empty range if the index is out of bounds. */
    public static IndexRange at(long index, long length) {
        long from = index < 0 ? index + length : index;
        return from < 0 || from >= length ? new IndexRange(0, 0) : new IndexRange(from, 1);
    }

    public static IndexRange of(long start, long end, long length) {
        long from = start < 0 ? Math.max(0, start + length) : start;
        long to = Math.min(end < 0 ? end + length : end, length - 1);
        return from > to ? new IndexRange(0, 0) : new IndexRange(from, to - from + 1);
    }
}
