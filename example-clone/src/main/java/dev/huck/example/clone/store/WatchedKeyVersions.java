package dev.huck.example.clone.store;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.WriteContext;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Records when keys were last changed, for {@code WATCH}. Keys are hashed into buckets, which take half a megabyte however
 * many keys are watched. If a watched key's bucket has changed, the {@link RecentKeyChanges} tell whether the key itself has. The
 * recorded times are command timestamps, which are unique.
 */
final class WatchedKeyVersions {
    private static final int BITS = 16;
    /** The number of hash buckets. */
    static final int BUCKETS = 1 << BITS;

    private static final long[] NONE = {};

    /** The recent changes may take the group's part of the heap divided by this number. */
    private static final int HEAP_DIVISOR = 128;

    private static final int MIN_RECENT_CHANGES = 1 << 13;

    private long[] changeTimes = NONE;
    private RecentKeyChanges recent = new RecentKeyChanges();
    private int maxRecent = MIN_RECENT_CHANGES;

    /** How many changes this instance has added to {@link #recent}. */
    private long listed;
    /** The time of the most recent change. Any thread may read this field. */
    private final AtomicLong newest = new AtomicLong();

    private long count;

    /** Records that the running command changed a key. */
    void recordChange(WriteContext context, int database, byte[] key) {
        long now = context.nanos();
        buckets()[bucket(database, key)] = now;
        newest.lazySet(now);
        count++;
        list(context, database, key, now);
    }

    private void list(WriteContext context, int database, byte[] key, long time) {
        if (context.version() >= CommandVersionGate.HUCK_2_VERSION) {
            if (!recent.isInUse()) {
                recent.omitUpTo(context.nanos() - 1);
            }
            recent.add(KeyHash.fingerprint(database, key), time, maxRecent);
            listed++;
        }
    }

    /** @param heapBytes the group's part of the replicated heap size */
    void setMemory(long heapBytes) {
        long fitting = heapBytes / HEAP_DIVISOR / RecentKeyChanges.BYTES_PER_CHANGE;
        maxRecent = (int) Math.max(MIN_RECENT_CHANGES, Math.min(RecentKeyChanges.MAX_CHANGES, fitting));
    }

    /** Returns a task that forgets the changes from now on. Their buckets stay changed. */
    Runnable savepoint() {
        long listedBefore = listed;
        return () -> recent.removeNewest(listed - listedBefore);
    }

    /** Returns the number of changes since this node started or restored a snapshot. */
    long count() {
        return count;
    }

    /** Records that a key expired at a time in the past. */
    void recordExpiry(WriteContext context, long nanos, int database, byte[] key) {
        int bucket = bucket(database, key);
        buckets()[bucket] = Math.max(changeTimes[bucket], nanos);
        list(context, database, key, -nanos);
    }

    /** Marks all keys as changed, for a command that changes very many keys. */
    void recordChangeOfAllKeys(WriteContext context) {
        Arrays.fill(buckets(), context.nanos());
        newest.lazySet(context.nanos());
        count++;
        if (recent.isInUse()) {
            recent.omitUpTo(context.nanos());
        }
    }

    private long[] buckets() {
        if (changeTimes.length == 0) {
            changeTimes = new long[BUCKETS];
        }
        return changeTimes;
    }

    /** Whether the key, or another key in its hash bucket, has changed since its {@code WATCH}. */
    boolean isBucketChanged(WatchedKey watched) {
        return changeTimes.length > 0 && changeTimes[bucket(watched.database(), watched.key())] > watched.since();
    }

    /** Whether {@link #isAnyListed} knows all changes after a time. */
    boolean listsChangesAfter(long nanos) {
        return recent.isCompleteAfter(nanos);
    }

    /** Whether the recent changes include one of the keys since its {@code WATCH}. */
    boolean isAnyListed(List<WatchedKey> watched) {
        return !watched.isEmpty()
                && recent.hasAny(watched.stream()
                        .collect(Collectors.toMap(
                                each -> KeyHash.fingerprint(each.database(), each.key()),
                                WatchedKey::since,
                                Math::min)));
    }

    RecentKeyChanges captureList() {
        return recent.copy();
    }

    void restoreList(RecentKeyChanges saved) {
        recent = saved;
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
