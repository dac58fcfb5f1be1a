package dev.huck.example.clone.store;

import dev.huck.example.clone.store.KeyAccessStats.AccessRecord;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisReadContext;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Records key accesses for LRU and LFU eviction: directly for a write, and through a later log entry for a read. */
public final class KeyAccessTracker {
    private final RecentlyReadKeys reads = new RecentlyReadKeys();
    /**
     * The time, in milliseconds, at which access tracking started. A key without an access record has not been accessed
     * since tracking started.
     */
    private long since;
    /** The most recently accessed key. A write looks a key up and then changes it, which counts as a single access. */
    private byte @Nullable [] lastKey;

    private long lastNanos;
    private int lastDatabase;

    long since() {
        return since;
    }

    void since(long millis) {
        since = millis;
    }

    /** Records that a key is accessed or is about to be created. */
    void recordAccess(ReadContext context, int database, KeyAccessStats stats, byte[] key) {
        if (!(context instanceof WriteContext write)) {
            if (!RedisReadContext.of(context).isNoTouch()) {
                reads.add(context, database, key);
            }
        } else if (write.nanos() != lastNanos || database != lastDatabase || !Arrays.equals(key, lastKey)) {
            lastNanos = write.nanos();
            lastDatabase = database;
            lastKey = key;
            AccessRecord before = stats.get(key);
            long now = ExpiryIndex.now(write);
            stats.put(key, before == null ? AccessRecord.first(now) : before.afterAccesses(now, 1, write.random()));
        } else if (stats.get(key) == null) { // The current write command accessed the key earlier, and then deleted it.
            stats.put(key, AccessRecord.first(ExpiryIndex.now(write)));
        }
    }

    /** Records the access by a {@code TOUCH} outside the log, which counts even under {@code CLIENT NO-TOUCH}. */
    void recordTouch(ReadContext context, int database, byte[] key) {
        reads.add(context, database, key);
    }

    /** Returns the access record of an existing key, or a default record if the key has not been accessed. */
    public AccessRecord of(KeyAccessStats stats, byte[] key) {
        AccessRecord use = stats.get(key);
        return use == null ? AccessRecord.first(since) : use;
    }
}
