package dev.huck.example.clone.store;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.UndoLog;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The data of one numbered database. This class keeps the expiry index, the collection elements and the access
 * statistics consistent with the keys, but does not check whether a key has expired.
 */
public final class DatabaseContents {
    private static final int HASH_BITS = 16;

    public final CopyOnWriteBTree keys;
    public final ExpiryIndex deadlines;

    /** The hashes that have a field with a TTL, ordered by the earliest deadline of their fields. */
    final ExpiryIndex fieldDeadlines;

    private final ExpiryIndex streamDeadlines;

    final CollectionElementStore elements;
    public final KeyAccessStats accessStats;
    /**
     * A filter with the hashes of all keys that have held a stream. Without the filter, every {@code SET} would need an
     * extra lookup.
     */
    private final BitSet streams = new BitSet();

    DatabaseContents(CommandHeapGuard memoryGuard, UndoLog undoLog) {
        keys = new CopyOnWriteBTree(undoLog, this::release);
        deadlines = new ExpiryIndex(undoLog);
        fieldDeadlines = new ExpiryIndex(undoLog);
        streamDeadlines = new ExpiryIndex(undoLog);
        elements = new CollectionElementStore(memoryGuard, undoLog);
        accessStats = new KeyAccessStats(undoLog);
    }

    /** Returns the value of a key, even if the key has expired, or null if there is no value. */
    @Nullable
    public StoredValue get(byte[] key) {
        byte[] stored = keys.get(key);
        if (stored == null) {
            return null;
        }
        return keys.isMarked() ? StoredValue.decode(stored) : StoredValue.plain(stored);
    }

    /** Returns the expiry time of a key, or {@link ExpiryIndex#NONE} if the key has no TTL or does not exist. */
    public long deadline(byte[] key) {
        byte[] stored = keys.get(key);
        return stored != null && keys.isMarked() ? StoredValue.deadline(stored) : ExpiryIndex.NONE;
    }

    /** Whether a key holds a stream, even if the key has expired. */
    boolean hasStream(byte[] key) {
        StoredValue value = !streams.isEmpty() && streams.get((int) KeyHash.of(key, HASH_BITS)) ? get(key) : null;
        return value != null && value.kind() == StoredValue.DataType.STREAM;
    }

    /** Sets the value of a key, replacing any previous value. */
    void put(byte[] key, StoredValue value) {
        if (value.isPlain()) {
            keys.put(key, value.content());
            return;
        }
        byte[] old = keys.get(key);
        long before = ExpiryIndex.NONE;
        long fieldsBefore = ExpiryIndex.NONE;
        if (old != null && keys.isMarked()) {
            StoredValue replaced = StoredValue.decode(old);
            before = replaced.deadline();
            fieldsBefore = replaced.firstFieldDeadline();
            streamDeadlines.move(key, replaced.streamDeadline(), ExpiryIndex.NONE);
            dropElements(replaced, value);
        }
        index(key, value, before, fieldsBefore);
        keys.putMarked(key, value.encode());
    }

    /** Adds a new key to the indexes, but not to {@link #keys}. */
    void index(byte[] key, StoredValue value) {
        index(key, value, ExpiryIndex.NONE, ExpiryIndex.NONE);
    }

    private void index(byte[] key, StoredValue value, long deadlineBefore, long fieldDeadlineBefore) {
        if (value.kind() == StoredValue.DataType.STREAM) {
            streams.set((int) KeyHash.of(key, HASH_BITS));
            streamDeadlines.move(key, ExpiryIndex.NONE, value.streamDeadline());
        }
        deadlines.move(key, deadlineBefore, value.deadline());
        fieldDeadlines.move(key, fieldDeadlineBefore, value.firstFieldDeadline());
    }

    /** Changes the content of a collection and keeps its expiry time. */
    public void update(byte[] key, StoredValue old, byte[] content) {
        // If the content is equal, only entries in the collection store have changed.
        if (!Arrays.equals(old.content(), content)) {
            StoredValue value = old.withContent(content);
            fieldDeadlines.move(key, old.firstFieldDeadline(), value.firstFieldDeadline());
            streamDeadlines.move(key, old.streamDeadline(), value.streamDeadline());
            keys.putMarked(key, value.encode());
        }
    }

    /** Removes a key together with its expiry time, elements and access statistics. */
    void discard(byte[] key) {
        byte[] old = keys.remove(key);
        if (old != null && keys.isMarked()) {
            release(key, old);
        }
        accessStats.remove(key);
    }

    /** Removes a key but keeps its collection elements, which another key is about to take over. */
    void detach(byte[] key, StoredValue value) {
        deadlines.move(key, value.deadline(), ExpiryIndex.NONE);
        fieldDeadlines.move(key, value.firstFieldDeadline(), ExpiryIndex.NONE);
        streamDeadlines.move(key, value.streamDeadline(), ExpiryIndex.NONE);
        keys.remove(key);
        accessStats.remove(key);
    }

    /** Removes the expiry time and the elements of a marked value that has left the tree. */
    private void release(byte[] key, byte[] stored) {
        StoredValue value = StoredValue.decode(stored);
        deadlines.move(key, value.deadline(), ExpiryIndex.NONE);
        fieldDeadlines.move(key, value.firstFieldDeadline(), ExpiryIndex.NONE);
        streamDeadlines.move(key, value.streamDeadline(), ExpiryIndex.NONE);
        dropElements(value, null);
    }

    /** Removes the elements of the old value's collection, unless the new value uses the same collection. */
    private void dropElements(StoredValue old, @Nullable StoredValue next) {
        long collection = old.collection();
        if (collection != StoredValue.NO_COLLECTION && (next == null || next.collection() != collection)) {
            elements.drop(collection);
        }
    }

    void onRolledBack() {
        deadlines.onRolledBack();
        fieldDeadlines.onRolledBack();
        streamDeadlines.onRolledBack();
    }

    /** Returns the number of keys that have a TTL. */
    public long countKeysWithDeadline() {
        keys.flushWrites(); // A buffered write to the key tree may remove a TTL.
        return deadlines.size();
    }

    /** Returns the number of hashes that have a field with a TTL. */
    public long countHashesWithDeadline() {
        if (fieldDeadlines.size() > 0) {
            keys.flushWrites(); // A buffered write to the key tree may replace a hash.
        }
        return fieldDeadlines.size();
    }

    /** Returns the streams for which a tick will have work, ordered by their {@link StoredValue#streamDeadline}. */
    public ExpiryIndex streamDeadlines() {
        if (streamDeadlines.size() > 0) {
            keys.flushWrites(); // A buffered write to the key tree may replace a stream.
        }
        return streamDeadlines;
    }

    /** Estimates the memory usage of this database in bytes. The result is the same on every node. */
    long estimatedBytes() {
        // The key tree is measured first, because applying its buffered writes may free entries in the other trees.
        return keys.estimatedBytes()
                + deadlines.estimatedBytes()
                + fieldDeadlines.estimatedBytes()
                + streamDeadlines.estimatedBytes()
                + elements.estimatedBytes()
                + accessStats.estimatedBytes();
    }

    long wastedBytes(long heapBytes, boolean countsRegionEnds) {
        return keys.wastedBytes(heapBytes, countsRegionEnds) + elements.wastedBytes(heapBytes, countsRegionEnds);
    }

    /** A point-in-time view of one database. The caller must release the view. */
    public record CapturedContents(
            CopyOnWriteBTree.CapturedView keys,
            CopyOnWriteBTree.CapturedView elements,
            CopyOnWriteBTree.CapturedView accessStats,
            boolean hasFieldDeadlines,
            boolean mayHaveStreams) {
        void release() {
            keys.release();
            elements.release();
            accessStats.release();
        }
    }

    CapturedContents capture() {
        return new CapturedContents(
                keys.capture(),
                elements.capture(),
                accessStats.capture(),
                countHashesWithDeadline() > 0,
                !streams.isEmpty());
    }
}
