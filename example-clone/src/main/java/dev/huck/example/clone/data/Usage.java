package dev.huck.example.clone.data;

import dev.huck.example.clone.data.Uses.Use;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Records key accesses for LRU and LFU eviction: directly for a write, and through a later log entry for a read. */
public final class Usage {
    private final Reads reads = new Reads();
    /**
     * The time, in milliseconds, at which access tracking started. A key without an access record has not been accessed
     * since.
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
    void note(ReadContext context, int database, Uses uses, byte[] key) {
        if (!(context instanceof WriteContext write)) {
            reads.add(context, database, key);
        } else if (write.nanos() != lastNanos || database != lastDatabase || !Arrays.equals(key, lastKey)) {
            lastNanos = write.nanos();
            lastDatabase = database;
            lastKey = key;
            Use before = uses.get(key);
            long now = Deadlines.now(write);
            uses.put(key, before == null ? Use.first(now) : before.again(now, 1, write.random()));
        } else if (uses.get(key) == null) { // The same write command has deleted the key since its first access.
            uses.put(key, Use.first(Deadlines.now(write)));
        }
    }

    /** Returns the access record of an existing key, or a default record if the key has not been accessed. */
    public Use of(Uses uses, byte[] key) {
        Use use = uses.get(key);
        return use == null ? Use.first(since) : use;
    }
}
