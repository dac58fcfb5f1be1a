package dev.huck.example.clone.data;

import dev.huck.example.clone.tree.KeyTree;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The last access time and access frequency of the keys of one database. Empty unless the eviction policy is LRU or
 * LFU.
 */
public final class Uses {
    /** The length of an access record: the time in milliseconds (56 bits) and the frequency (8 bits). */
    static final int NOTE = Long.BYTES;

    /**
     * The frequency of a new key, which keeps it from being evicted first. The three LFU constants are the defaults of
     * Redis.
     */
    private static final int FRESH = 5;
    /**
     * Each increment of the frequency counter takes, on average, this many more accesses than the previous increment.
     */
    private static final int FACTOR = 10;
    /** The frequency counter of a key drops by one after this many milliseconds without an access. */
    private static final long DECAY = 60_000;

    private static final int HIGHEST = 255;

    private final KeyTree notes = new KeyTree();

    /**
     * The access statistics of one key.
     *
     * @param millis the time of the last access
     * @param frequency the LFU counter, which grows with the square root of the number of accesses
     */
    public record Use(long millis, int frequency) {
        public static Use first(long millis) {
            return new Use(millis, FRESH);
        }

        public int frequencyAt(long now) {
            return (int) Math.max(0, frequency - Math.max(0, now - millis) / DECAY);
        }

        public Use again(long now, int times, RandomGenerator random) {
            int next = frequencyAt(now);
            for (int i = 0; i < times && next < HIGHEST; i++) {
                next += random.nextInt(Math.max(0, next - FRESH) * FACTOR + 1) == 0 ? 1 : 0;
            }
            return new Use(now, next);
        }
    }

    @Nullable
    Use get(byte[] key) {
        byte[] note = notes.get(key);
        return note == null ? null : decode(note);
    }

    static Use decode(byte[] note) {
        long bits = ByteBuffer.wrap(note).getLong();
        return new Use(bits >>> Byte.SIZE, (int) (bits & HIGHEST));
    }

    public void put(byte[] key, Use use) {
        notes.put(
                key,
                ByteBuffer.allocate(NOTE)
                        .putLong(use.millis << Byte.SIZE | use.frequency)
                        .array());
    }

    void forget(byte[] key) {
        notes.remove(key);
    }

    void clear() {
        notes.clear();
    }

    long weight() {
        return notes.weight();
    }

    KeyTree.View capture() {
        return notes.capture();
    }
}
