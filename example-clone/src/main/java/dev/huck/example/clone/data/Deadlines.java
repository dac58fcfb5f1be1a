package dev.huck.example.clone.data;

import dev.huck.example.clone.tree.KeyTree;
import dev.huck.raft.api.ReadContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An index of the keys that have a TTL, ordered by deadline. A deadline is the last millisecond in which a key exists,
 * as a Unix time on the replicated clock.
 */
public final class Deadlines {
    /** The deadline value of a key that never expires. */
    public static final long NONE = -1;

    private static final long NANOS = 1_000_000;
    private static final byte[] NOTHING = {};

    /** Each tree key is a deadline followed by a database key. The tree values are empty. */
    private final KeyTree order = new KeyTree();
    /** The earliest deadline, valid only while {@code isEarliestKnown} is true. */
    private long earliest = Long.MAX_VALUE;

    private boolean isKnown = true;

    /** Returns the current time in milliseconds, on the clock that expiry uses. */
    public static long now(ReadContext context) {
        return context.clock() / NANOS;
    }

    /** Returns the first nanosecond at which a key with this deadline has expired. */
    static long end(long deadline) {
        return deadline >= Long.MAX_VALUE / NANOS ? Long.MAX_VALUE : (deadline + 1) * NANOS;
    }

    /** Whether a key with this deadline has expired. */
    static boolean isOver(ReadContext context, long deadline) {
        return deadline != NONE && context.isPast(end(deadline));
    }

    /**
     * Whether a key that is given this deadline is deleted immediately. Redis does not keep a key whose new deadline is
     * the current millisecond.
     */
    public static boolean hasCome(ReadContext context, long deadline) {
        return deadline <= 0 || isOver(context, deadline - 1);
    }

    long size() {
        return order.size();
    }

    long weight() {
        return order.weight();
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
            isKnown &= from != earliest;
        }
        if (to != NONE) {
            order.put(entry(to, key), NOTHING);
            earliest = Math.min(earliest, to);
        }
    }

    void clear() {
        order.clear();
        earliest = Long.MAX_VALUE;
        isKnown = true;
    }

    /** Returns the time at which the next key expires, in nanoseconds. */
    public long next() {
        if (!isKnown) {
            earliest = Long.MAX_VALUE;
            isKnown = true;
            order.visit(NOTHING, (entry, marked, bytes, offset, length) -> {
                earliest = deadline(entry);
                return false;
            });
        }
        return end(earliest);
    }

    /** Returns expired keys in deadline order, up to the given number. */
    List<byte[]> due(ReadContext context, int most) {
        List<byte[]> due = new ArrayList<>();
        order.visit(NOTHING, (entry, marked, bytes, offset, length) -> {
            if (due.size() == most || !isOver(context, deadline(entry))) {
                return false;
            }
            due.add(Arrays.copyOfRange(entry, Long.BYTES, entry.length));
            return true;
        });
        return due;
    }

    private static long deadline(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong();
    }

    private static byte[] entry(long deadline, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(deadline)
                .put(key)
                .array();
    }
}
