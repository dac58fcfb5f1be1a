package dev.huck.example.clone.store;

import dev.huck.raft.api.WriteContext;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records when keys were last changed, for {@code WATCH}. Keys are hashed into buckets, so a change of another key can
 * abort a transaction, but the table takes only half a megabyte however many keys are watched. The recorded times are
 * command timestamps, which are unique.
 */
final class WatchedKeyVersions {
    private static final int BITS = 16;
    /** The number of hash buckets. */
    static final int BUCKETS = 1 << BITS;

    private static final long[] NONE = {};

    private long[] changeTimes = NONE;
    /** The time of the most recent change. Any thread may read this field. */
    private final AtomicLong newest = new AtomicLong();

    private long count;

    /** Records that the running command changed a key. */
    void recordChange(WriteContext context, int database, byte[] key) {
        long now = context.nanos();
        buckets()[bucket(database, key)] = now;
        newest.lazySet(now);
        count++;
    }

    /** Returns the number of changes since this node started or restored a snapshot. */
    long count() {
        return count;
    }

    /** Records that a key expired at a time in the past. */
    void recordExpiry(long nanos, int database, byte[] key) {
        int bucket = bucket(database, key);
        buckets()[bucket] = Math.max(changeTimes[bucket], nanos);
    }

    /** Marks all keys as changed, for a command that changes very many keys. */
    void recordChangeOfAllKeys(WriteContext context) {
        Arrays.fill(buckets(), context.nanos());
        newest.lazySet(context.nanos());
    }

    private long[] buckets() {
        if (changeTimes.length == 0) {
            changeTimes = new long[BUCKETS];
        }
        return changeTimes;
    }

    /** Whether the key, or another key in its hash bucket, has changed after the given time. */
    boolean isChangedAfter(long nanos, int database, byte[] key) {
        return changeTimes.length > 0 && changeTimes[bucket(database, key)] > nanos;
    }

    /** Returns the time of the most recent change. Thread-safe. */
    long newest() {
        return newest.get();
    }

    /** Returns a copy of the change time of each bucket. The array is empty if no change was ever recorded. */
    long[] capture() {
        return changeTimes.clone();
    }

    void restore(long[] captured) {
        changeTimes = captured;
        newest.set(Arrays.stream(captured).max().orElse(0));
    }

    private static int bucket(int database, byte[] key) {
        return (int) KeyHash.of(key, BITS) ^ (database * (BUCKETS / Database.COUNT));
    }
}
