package dev.huck.example.clone.store;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.UndoLog;
import dev.huck.raft.api.ReadContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * An index of the keys that have a TTL, ordered by deadline. A deadline is the last millisecond in which a key exists,
 * as a Unix time on the replicated clock.
 */
public final class ExpiryIndex {
    /** The deadline value of a key that never expires. */
    public static final long NONE = -1;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int TTL_SAMPLES = 32;
    private static final byte[] NOTHING = {};

    /** Each tree key is a deadline followed by a database key. The tree values are empty. */
    private final CopyOnWriteBTree order;
    /** The earliest deadline, valid only while {@code isEarliestKnown} is true. */
    private long earliest = Long.MAX_VALUE;

    private boolean isEarliestKnown = true;

    ExpiryIndex(UndoLog undoLog) {
        order = new CopyOnWriteBTree(undoLog);
    }

    /** Returns the current time in milliseconds. Deadlines are times of day, as in Redis, so they follow corrected clocks. */
    public static long now(ReadContext context) {
        return (context.clock() - context.leadNanos()) / NANOS_PER_MILLI;
    }

    /** Returns the replicated time at which a key with this deadline has expired. */
    static long expiryNanos(ReadContext context, long deadline) {
        return withLead(expiryNanos(deadline), context.leadNanos());
    }

    /** Converts a time of day to replicated time. {@link Long#MAX_VALUE} stands for never. */
    public static long withLead(long nanos, long leadNanos) {
        return nanos > Long.MAX_VALUE - leadNanos ? Long.MAX_VALUE : nanos + leadNanos;
    }

    private static long expiryNanos(long deadline) {
        return deadline >= Long.MAX_VALUE / NANOS_PER_MILLI ? Long.MAX_VALUE : (deadline + 1) * NANOS_PER_MILLI;
    }

    /** Whether a key with this deadline has expired. */
    static boolean isExpired(ReadContext context, long deadline) {
        return deadline != NONE && context.isPast(expiryNanos(context, deadline));
    }

    /**
     * Whether a key that is given this deadline is deleted immediately. Redis does not keep a key whose new deadline is
     * the current millisecond.
     */
    public static boolean expiresImmediately(ReadContext context, long deadline) {
        return deadline <= 0 || isExpired(context, deadline - 1);
    }

    long size() {
        return order.size();
    }

    long estimatedBytes() {
        return order.estimatedBytes();
    }

    /** Returns the key at a zero-based position in deadline order. */
    public byte[] nth(long rank) {
        byte[] entry = order.nth(rank);
        return Arrays.copyOfRange(entry, Long.BYTES, entry.length);
    }

    /** Updates the index when the deadline of a key is set, changed or removed. */
    void move(byte[] key, long from, long to) {
        if (from == to) {
            return;
        }
        if (from != NONE) {
            order.remove(entry(from, key));
            isEarliestKnown &= from != earliest;
        }
        if (to != NONE) {
            order.put(entry(to, key), NOTHING);
            earliest = Math.min(earliest, to);
        }
    }

    void onRolledBack() {
        isEarliestKnown = false;
    }

    /** Returns the time of day at which the next key expires, in nanoseconds. */
    public long next() {
        if (!isEarliestKnown) {
            earliest = Long.MAX_VALUE;
            isEarliestKnown = true;
            order.visit(NOTHING, (entry, marked, bytes, offset, length) -> {
                earliest = deadline(entry);
                return false;
            });
        }
        return expiryNanos(earliest);
    }

    /** Returns expired keys in deadline order, up to the given number. */
    public List<byte[]> expiredKeys(ReadContext context, int limit) {
        List<byte[]> due = new ArrayList<>();
        order.visit(NOTHING, (entry, marked, bytes, offset, length) -> {
            if (due.size() == limit || !isExpired(context, deadline(entry))) {
                return false;
            }
            due.add(Arrays.copyOfRange(entry, Long.BYTES, entry.length));
            return true;
        });
        return due;
    }

    /** Returns the keys whose deadlines lie in a range, both ends included. */
    List<byte[]> keysBetween(long first, long last) {
        List<byte[]> keys = new ArrayList<>();
        order.visit(
                entry(first, NOTHING),
                (entry, marked, bytes, offset, length) ->
                        deadline(entry) <= last && keys.add(Arrays.copyOfRange(entry, Long.BYTES, entry.length)));
        return keys;
    }

    /** Estimates the mean TTL in milliseconds from evenly spaced keys; 0 if no key has a TTL. */
    public long averageTtl(long nowMillis) {
        long samples = Math.min(order.size(), TTL_SAMPLES);
        return (long) LongStream.range(0, samples)
                .map(sample -> deadline(order.nth((2 * sample + 1) * order.size() / (2 * samples))))
                .mapToDouble(deadline -> Math.max(0, deadline - nowMillis))
                .average()
                .orElse(0);
    }

    private static long deadline(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong();
    }

    static byte[] entry(long deadline, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(deadline)
                .put(key)
                .array();
    }
}
