package dev.huck.example.clone.store;

import dev.huck.btree.BTreeBulkLoader;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.UndoLog;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The last access time and access frequency of the keys of one database. Empty unless the eviction policy is LRU or
 * LFU.
 */
public final class KeyAccessStats {
    /** The length of an access record: the time in milliseconds (56 bits) and the frequency (8 bits). */
    static final int RECORD_BYTES = Long.BYTES;

    /**
     * The frequency of a new key, which keeps it from being evicted first. The three LFU constants are the defaults of
     * Redis.
     */
    private static final int LFU_INITIAL_VALUE = 5;
    /**
     * Each increment of the frequency counter takes, on average, this many more accesses than the previous increment.
     */
    private static final int LFU_LOG_FACTOR = 10;
    /** The frequency counter of a key drops by one after this many milliseconds without an access. */
    private static final long LFU_DECAY_MILLIS = 60_000;

    private static final int MAX_FREQUENCY = 255;

    private final CopyOnWriteBTree records;

    /**
     * The access statistics of one key.
     *
     * @param millis the time of the last access
     * @param frequency the LFU counter, which grows with the square root of the number of accesses
     */
    public record AccessRecord(long millis, int frequency) {
        public static AccessRecord first(long millis) {
            return new AccessRecord(millis, LFU_INITIAL_VALUE);
        }

        public int frequencyAt(long now) {
            return (int) Math.max(0, frequency - Math.max(0, now - millis) / LFU_DECAY_MILLIS);
        }

        public AccessRecord afterAccesses(long now, int times, RandomGenerator random) {
            int next = frequencyAt(now);
            for (int i = 0; i < times && next < MAX_FREQUENCY; i++) {
                next += random.nextInt(Math.max(0, next - LFU_INITIAL_VALUE) * LFU_LOG_FACTOR + 1) == 0 ? 1 : 0;
            }
            return new AccessRecord(now, next);
        }
    }

    KeyAccessStats(UndoLog undoLog) {
        records = new CopyOnWriteBTree(undoLog);
    }

    @Nullable
    AccessRecord get(byte[] key) {
        byte[] encoded = records.get(key);
        return encoded == null ? null : decode(encoded);
    }

    private static AccessRecord decode(byte[] encoded) {
        long bits = ByteBuffer.wrap(encoded).getLong();
        return new AccessRecord(bits >>> Byte.SIZE, (int) (bits & MAX_FREQUENCY));
    }

    public void put(byte[] key, AccessRecord use) {
        records.put(
                key,
                ByteBuffer.allocate(RECORD_BYTES)
                        .putLong(use.millis << Byte.SIZE | use.frequency)
                        .array());
    }

    /** Returns a loader of encoded records. There must be no records yet. */
    BTreeBulkLoader loader() {
        return new BTreeBulkLoader(records);
    }

    void remove(byte[] key) {
        records.remove(key);
    }

    void clear() {
        records.clear();
    }

    long estimatedBytes() {
        return records.estimatedBytes();
    }

    CopyOnWriteBTree.CapturedView capture() {
        return records.capture();
    }
}
