package dev.huck.btree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the changed keys of one tree held when an {@link UndoLog} began. The first changes are only listed, which is fast. Later they
 * move into trees, which have each key once and are as compact as the data, so that deleting takes no further memory.
 */
final class BTreeJournal {
    private static final int MAX_LISTED_BYTES = 16 << 10;
    private static final int LISTED_OVERHEAD_BYTES = 64;
    private static final byte[] EMPTY = {};

    /** @param value null if the key did not exist */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Change(byte[] key, byte @Nullable [] value, boolean isMarked, boolean isRemoval) {}

    private final CopyOnWriteBTree tree;
    private final List<Change> listed = new ArrayList<>();
    private long listedBytes;
    private @Nullable CopyOnWriteBTree added;
    private @Nullable CopyOnWriteBTree replaced;

    /** No key from this one on existed at the beginning; null if there is no such key. */
    private byte @Nullable [] firstNewKey;

    BTreeJournal(CopyOnWriteBTree tree) {
        this.tree = tree;
    }

    void onNewKeysFrom(byte[] key) {
        firstNewKey = firstNewKey == null ? key : firstNewKey;
    }

    /** Whether a key lies in the range that {@link #undo} removes as a whole. */
    boolean isNew(byte[] key) {
        return firstNewKey != null && Arrays.compareUnsigned(key, firstNewKey) >= 0;
    }

    /** @param value what the key holds before a change; null if it does not exist */
    void beforeWrite(byte[] key, byte @Nullable [] value, boolean isMarked) {
        add(new Change(key, value, isMarked, false));
    }

    void beforeRemove(byte[] key, byte[] value, boolean isMarked) {
        add(new Change(key, value, isMarked, true));
    }

    private void add(Change change) {
        listed.add(change);
        listedBytes +=
                LISTED_OVERHEAD_BYTES + (long) change.key.length + (change.value == null ? 0 : change.value.length);
        if (listedBytes > MAX_LISTED_BYTES) {
            moveToTrees();
        }
    }

    private void moveToTrees() {
        added = added == null ? new CopyOnWriteBTree() : added;
        replaced = replaced == null ? new CopyOnWriteBTree() : replaced;
        for (Change change : listed) {
            // A key that was added and is removed again needs no record.
            boolean wasAdded = (change.isRemoval ? added.remove(change.key) : added.get(change.key)) != null;
            if (wasAdded || replaced.contains(change.key)) {
                continue;
            }
            if (change.value == null) {
                added.put(change.key, EMPTY);
            } else {
                replaced.put(change.key, change.value, change.isMarked);
            }
        }
        listed.clear();
        listedBytes = 0;
    }

    long bytes(long heapBytes) {
        return added == null || replaced == null
                ? listedBytes
                : listedBytes
                        + added.estimatedBytes()
                        + replaced.estimatedBytes()
                        + replaced.wastedBytes(heapBytes, true);
    }

    /** Empties the journal while it fills the tree, because the heap may not hold both. */
    void undo() {
        moveToTrees();
        if (firstNewKey != null) {
            tree.drain(firstNewKey, null, (key, value, isMarked) -> {});
        }
        Objects.requireNonNull(added).drain(EMPTY, null, (key, value, isMarked) -> tree.remove(key));
        Objects.requireNonNull(replaced).drain(EMPTY, null, (key, value, isMarked) -> {
            tree.remove(key); // Otherwise the tree's owner would hear of an overwritten value.
            tree.put(key, value, isMarked);
        });
    }

    void detach() {
        tree.endJournal();
    }
}
