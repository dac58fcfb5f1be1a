package dev.huck.log.chronicle;

/**
 * Packs the position of a record in the queue into a long: the segment number, and the record's sequence number in that
 * segment. The value equals Chronicle's own index.
 */
final class ChronicleQueuePosition {
    /** A position before the first record. */
    static final long NONE = -1;

    private static final int SHIFT = 32;

    private ChronicleQueuePosition() {}

    static long of(int segment, int sequence) {
        return ((long) segment << SHIFT) | sequence;
    }

    static int segment(long position) {
        return (int) (position >> SHIFT);
    }

    static int sequence(long position) {
        return (int) position;
    }
}
