package dev.huck.example.clone.data;

import dev.huck.example.clone.tree.KeyTree;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** What one database holds. It keeps deadlines, elements and notes of use in step with the keys, and knows nothing of time. */
public final class Contents {
    private static final int HASH_BITS = 16;

    public final KeyTree keys = new KeyTree(this::release);
    public final Deadlines deadlines = new Deadlines();
    final Elements elements;
    public final Uses uses = new Uses();
    /** The hashes of the keys that have had a stream. To look each key up would slow down every {@code SET}. */
    private final BitSet streams = new BitSet();

    Contents(Room room) {
        elements = new Elements(room);
    }

    /** What is at a key, even if its time is over; null for nothing. */
    @Nullable
    Value get(byte[] key) {
        byte[] stored = keys.get(key);
        if (stored == null) {
            return null;
        }
        return keys.isMarked() ? Value.decode(stored) : Value.plain(stored);
    }

    /** The deadline of a key; none if it has none, or is not there. */
    long deadline(byte[] key) {
        byte[] stored = keys.get(key);
        return stored != null && keys.isMarked() ? Value.deadline(stored) : Deadlines.NONE;
    }

    /** Whether a key has a stream, even if its time is over. */
    boolean hasStream(byte[] key) {
        Value value = !streams.isEmpty() && streams.get((int) KeyHash.of(key, HASH_BITS)) ? get(key) : null;
        return value != null && value.kind() == Value.Kind.STREAM;
    }

    /** Sets a value, whatever was there. */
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

    /** Changes the content of a collection, whose deadline stays the same. */
    void update(byte[] key, Value old, byte[] content) {
        if (!Arrays.equals(old.content(), content)) { // Else what has changed is elsewhere.
            keys.putMarked(key, old.withContent(content).encode());
        }
    }

    /** Removes a key with all that belongs to it. */
    void discard(byte[] key) {
        byte[] old = keys.remove(key);
        if (old != null && keys.isMarked()) {
            release(key, old);
        }
        uses.forget(key);
    }

    /** Removes a key whose elements another one is about to get. */
    void detach(byte[] key, Value value) {
        deadlines.move(key, value.deadline(), Deadlines.NONE);
        keys.remove(key);
        uses.forget(key);
    }

    /** A marked value is not in the tree any more. */
    private void release(byte[] key, byte[] stored) {
        deadlines.move(key, Value.deadline(stored), Deadlines.NONE);
        dropElements(Value.decode(stored), null);
    }

    /** Removes the elements of a collection, unless the new value has them. */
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

    /** How many keys have a deadline. */
    public long expiring() {
        keys.settle(); // A write that waits there may take a deadline away.
        return deadlines.size();
    }

    /** Roughly the memory that it takes, in bytes; the same on every node. */
    long weight() {
        // The keys come first, as writes that wait there may release the rest.
        return keys.weight() + deadlines.weight() + elements.weight() + uses.weight();
    }

    /** The contents at one moment. Must be released. */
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
