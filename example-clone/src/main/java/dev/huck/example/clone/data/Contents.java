package dev.huck.example.clone.data;

import dev.huck.example.clone.tree.KeyTree;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The data of one numbered database. This class keeps the expiry index, the collection elements and the access
 * statistics consistent with the keys, but does not check whether a key has expired.
 */
public final class Contents {
    private static final int HASH_BITS = 16;

    public final KeyTree keys = new KeyTree(this::release);
    public final Deadlines deadlines = new Deadlines();
    final Elements elements;
    public final Uses uses = new Uses();
    /**
     * A filter with the hashes of all keys that have held a stream. Without the filter, every {@code SET} would need an
     * extra lookup.
     */
    private final BitSet streams = new BitSet();

    Contents(Room room) {
        elements = new Elements(room);
    }

    /** Returns the value of a key, even if the key has expired, or null if there is no value. */
    @Nullable
    Value get(byte[] key) {
        byte[] stored = keys.get(key);
        if (stored == null) {
            return null;
        }
        return keys.isMarked() ? Value.decode(stored) : Value.plain(stored);
    }

    /** Returns the expiry time of a key, or {@link Deadlines#NONE} if the key has no TTL or does not exist. */
    long deadline(byte[] key) {
        byte[] stored = keys.get(key);
        return stored != null && keys.isMarked() ? Value.deadline(stored) : Deadlines.NONE;
    }

    /** Whether a key holds a stream, even if the key has expired. */
    boolean hasStream(byte[] key) {
        Value value = !streams.isEmpty() && streams.get((int) KeyHash.of(key, HASH_BITS)) ? get(key) : null;
        return value != null && value.kind() == Value.Kind.STREAM;
    }

    /** Sets the value of a key, replacing any previous value. */
    void put(byte[] key, Value value) {
        if (value.isPlain()) {
            keys.put(key, value.content());
            return;
        }
        byte[] old = keys.get(key);
        long before = Deadlines.NONE;
        if (old != null && keys.isMarked()) {
            before = Value.deadline(old);
            dropElements(Value.decode(old), value);
        }
        if (value.kind() == Value.Kind.STREAM) {
            streams.set((int) KeyHash.of(key, HASH_BITS));
        }
        deadlines.move(key, before, value.deadline());
        keys.putMarked(key, value.encode());
    }

    /** Changes the content of a collection and keeps its expiry time. */
    void update(byte[] key, Value old, byte[] content) {
        if (!Arrays.equals(old.content(), content)) { // If the content is equal, only entries in the collection store have changed.
            keys.putMarked(key, old.withContent(content).encode());
        }
    }

    /** Removes a key together with its expiry time, elements and access statistics. */
    void discard(byte[] key) {
        byte[] old = keys.remove(key);
        if (old != null && keys.isMarked()) {
            release(key, old);
        }
        uses.forget(key);
    }

    /** Removes a key but keeps its collection elements, which another key is about to take over. */
    void detach(byte[] key, Value value) {
        deadlines.move(key, value.deadline(), Deadlines.NONE);
        keys.remove(key);
        uses.forget(key);
    }

    /** Removes the expiry time and the elements of a marked value that has left the tree. */
    private void release(byte[] key, byte[] stored) {
        deadlines.move(key, Value.deadline(stored), Deadlines.NONE);
        dropElements(Value.decode(stored), null);
    }

    /** Removes the elements of the old value's collection, unless the new value uses the same collection. */
    private void dropElements(Value old, @Nullable Value next) {
        long collection = old.collection();
        if (collection != Value.NO_COLLECTION && (next == null || next.collection() != collection)) {
            elements.collection(collection).clear();
        }
    }

    void clear() {
        keys.clear();
        deadlines.clear();
        elements.clear();
        uses.clear();
        streams.clear();
    }

    /** Returns the number of keys that have a TTL. */
    public long expiring() {
        keys.settle(); // A buffered write to the key tree may remove a TTL.
        return deadlines.size();
    }

    /** Estimates the memory usage of this database in bytes. The result is the same on every node. */
    long weight() {
        // The key tree is measured first, because applying its buffered writes may free entries in the other trees.
        return keys.weight() + deadlines.weight() + elements.weight() + uses.weight();
    }

    /** A point-in-time view of one database. The caller must release the view. */
    public record Image(KeyTree.View keys, KeyTree.View elements, KeyTree.View uses) {
        void release() {
            keys.release();
            elements.release();
            uses.release();
        }
    }

    Image capture() {
        return new Image(keys.capture(), elements.capture(), uses.capture());
    }
}
