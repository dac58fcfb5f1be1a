package dev.huck.simulator.search;

import java.util.Arrays;

/**
 * Encodes a state as a sequence of numbers (tokens). Each token has a kind that determines which changes leave the
 * state equivalent: store ids can be permuted, for heartbeat rounds and replication streams only the order matters, and
 * some numbers only matter within one node.
 */
final class ModelCheckStateTokens {
    /** Token kind: a plain value. */
    static final int PLAIN = 0;
    /** Token kind: a store id, encoded as the node's number. */
    static final int ID = 1;
    /** Token kind: a heartbeat round of a term's leader. */
    static final int ROUND = 2;
    /** Token kind: the number of a replication stream to a peer, which includes the term. */
    static final int STREAM = 3;
    /** Token kind: the number of per-node parts that follow, in any order. */
    static final int PARTS = 4;
    /** Token kind: the header of a per-node part, with the node and the part's number of tokens. */
    static final int PART = 5;
    /**
     * Token kind: the sequence number of a disk write. Only the order within a node matters, so the number is replaced
     * by its rank when the row is finished.
     */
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

    /** Returns the node of a part, the term of a round, or the peer of a stream. */
    static int subject(long token) {
        return (int) (token >>> VALUE_BITS) & 0xFFFF;
    }

    static long value(long token) {
        return token & VALUE_MASK;
    }

    private static long token(int kind, long subject, long value) {
        // A value that does not fit into a token is represented by its hash.
        long kept = (value & ~VALUE_MASK) == 0 ? value : mix(value) >>> (64 - VALUE_BITS);
        return ((long) kind << 60) | ((subject & 0xFFFF) << VALUE_BITS) | kept;
    }

    int add(int kind, long subject, long value) {
        if (size == row.length) {
            row = Arrays.copyOf(row, 2 * size);
        }
        row[size] = token(kind, subject, value);
        return size++;
    }

    /** Adds a value that distinguishes states of one node, but not cluster states. */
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

    /** Replaces the sequence numbers of writes by their ranks, and returns the tokens. */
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

    /** Returns a 128-bit hash of the tokens and the node-local values; only valid after {@link #finish}. */
    StateFingerprint identity() {
        return new StateFingerprint(first, second);
    }

    record StateFingerprint(long first, long second) {}

    static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
