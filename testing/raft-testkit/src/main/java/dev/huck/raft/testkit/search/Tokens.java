package dev.huck.raft.testkit.search;

import java.util.Arrays;

/**
 * A state as a sequence of numbers. Each has a kind that determines which changes leave the state equivalent: store ids
 * can be exchanged, for rounds and streams only the order matters, and some numbers only matter locally.
 */
final class Tokens {
    /** A plain value. */
    static final int PLAIN = 0;
    /** A store id, as the node's number. */
    static final int ID = 1;
    /** A round of a term's leader. */
    static final int ROUND = 2;
    /** A stream to a peer; includes the term. */
    static final int STREAM = 3;
    /** The number of following parts, one per store, in any order. */
    static final int PARTS = 4;
    /** The beginning of a part: its store, and its number of tokens. */
    static final int PART = 5;
    /** The number of a write: only the order within a node matters. Replaced when a row is finished. */
    static final int WRITE = 6;

    private static final int VALUE_BITS = 44;
    private static final long VALUE_MASK = (1L << VALUE_BITS) - 1;

    private long[] row = new long[256];
    private int size;
    private final long[] writes = new long[64];
    private int writeCount;
    private long first = 0x9E3779B97F4A7C15L;
    private long second = 0xC2B2AE3D27D4EB4FL;

    static int kind(long token) {
        return (int) (token >>> 60);
    }

    /** The store of a part, the term of a round, or the peer of a stream. */
    static int about(long token) {
        return (int) (token >>> VALUE_BITS) & 0xFFFF;
    }

    static long value(long token) {
        return token & VALUE_MASK;
    }

    private static long token(int kind, long about, long value) {
        // Longer values are represented by a hash.
        long kept = (value & ~VALUE_MASK) == 0 ? value : mix(value) >>> (64 - VALUE_BITS);
        return ((long) kind << 60) | ((about & 0xFFFF) << VALUE_BITS) | kept;
    }

    int add(int kind, long about, long value) {
        if (size == row.length) {
            row = Arrays.copyOf(row, 2 * size);
        }
        row[size] = token(kind, about, value);
        return size++;
    }

    /** Distinguishes states of the node, but not worlds. */
    void local(long value) {
        first = mix(first ^ value);
        second = mix(second + 31 * value);
    }

    void write(long sequence) {
        writes[writeCount++] = sequence;
        add(WRITE, 0, sequence);
    }

    int size() {
        return size;
    }

    void setLength(int part, int length) {
        row[part] = (row[part] & ~VALUE_MASK) | length;
    }

    /** Finishes the row. */
    long[] finish() {
        Arrays.sort(writes, 0, writeCount);
        int distinct = 0;
        for (int i = 0; i < writeCount; i++) {
            if (i == 0 || writes[i] != writes[i - 1]) {
                writes[distinct++] = writes[i];
            }
        }
        for (int i = 0; i < size; i++) {
            if (kind(row[i]) == WRITE) {
                row[i] = token(PLAIN, 0, Arrays.binarySearch(writes, 0, distinct, value(row[i])));
            }
            local(row[i]);
        }
        return Arrays.copyOf(row, size);
    }

    /** Identifies this row, including local values; only valid after {@link #finish}. */
    Identity identity() {
        return new Identity(first, second);
    }

    record Identity(long first, long second) {}

    static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
