package dev.huck.example.clone.data;

import dev.huck.raft.api.WriteContext;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records when keys were last changed, for {@code WATCH}. Keys are hashed into buckets, so a change of another key can
 * abort a transaction, but the table takes only half a megabyte however many keys are watched. The recorded times are
 * command timestamps, which are unique.
 */
final class Changes {
    private static final int BITS = 16;
    /** The number of hash buckets. */
    static final int PLACES = 1 << BITS;

    private static final long[] NONE = {};

    private long[] last = NONE;
    /** The time of the most recent change. Any thread may read this field. */
    private final AtomicLong newest = new AtomicLong();

    private long count;

    /** Records that the running command changed a key. */
    void note(WriteContext context, int database, byte[] key) {
        long now = context.nanos();
        places()[place(database, key)] = now;
        newest.lazySet(now);
        count++;
    }

    /** Returns the number of changes since this node started or restored a snapshot. */
    long count() {
        return count;
    }

    /** Records that a key expired at a time in the past. */
    void noteEarlier(long nanos, int database, byte[] key) {
        int place = place(database, key);
        places()[place] = Math.max(last[place], nanos);
    }

    /** Marks all keys as changed, for a command that changes very many keys. */
    void noteAll(WriteContext context) {
        Arrays.fill(places(), context.nanos());
        newest.lazySet(context.nanos());
    }

    private long[] places() {
        if (last.length == 0) {
            last = new long[PLACES];
        }
        return last;
    }

    /** Whether the key, or another key in its hash bucket, has changed after the given time. */
    boolean isAfter(long nanos, int database, byte[] key) {
        return last.length > 0 && last[place(database, key)] > nanos;
    }

    /** Returns the time of the most recent change. Thread-safe. */
    long newest() {
        return newest.get();
    }

    /** Returns a copy of the change time of each bucket. The array is empty if no change was ever recorded. */
    long[] capture() {
        return last.clone();
    }

    void restore(long[] captured) {
        last = captured;
        newest.set(Arrays.stream(captured).max().orElse(0));
    }

    private static int place(int database, byte[] key) {
        return (int) KeyHash.of(key, BITS) ^ (database * (PLACES / Database.COUNT));
    }
}
