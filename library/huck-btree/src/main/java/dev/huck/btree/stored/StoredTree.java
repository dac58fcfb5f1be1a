package dev.huck.btree.stored;

import dev.huck.btree.CapturedTree;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.UndoLog;
import dev.huck.btree.WritableTree;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A live tree in a store. Its changes stay in the heap until {@link StoredTrees} writes them. */
final class StoredTree extends MergedTree implements WritableTree {
    private static final int RECENT_READS = 16;
    private static final int MAX_RECENT_VALUE_BYTES = 4 << 10;
    private static final byte[] NO_VALUE = {};

    /** @param value null if the view lacks the key */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Read(StoreView view, byte[] key, byte @Nullable [] value) {}

    private final StoredTrees trees;
    private final int generation;
    private final UndoLog undoLog;

    /** A write usually reads a key once or twice before it changes that key. */
    private final @Nullable Read[] recentReads = new Read[RECENT_READS];

    private int id;
    private long size;
    private long estimatedBytes;
    private long changeCount;
    private CopyOnWriteBTree changes;
    private EmptyRanges emptyRanges = new EmptyRanges();

    /** Whether the running transaction has changed this tree. */
    private boolean isInTransaction;

    // The lowest and the highest key that the running transaction has removed.
    private byte @Nullable [] firstRemoved;
    private byte @Nullable [] lastRemoved;

    StoredTree(StoredTrees trees, UndoLog undoLog) {
        this.trees = trees;
        this.undoLog = undoLog;
        generation = trees.generation();
        id = trees.newId();
        changes = new CopyOnWriteBTree(undoLog);
    }

    @Override
    int id() {
        return id;
    }

    @Override
    CopyOnWriteBTree changes() {
        return changes;
    }

    @Override
    StoreView view() {
        return trees.view();
    }

    @Override
    EmptyRanges emptyRanges() {
        return emptyRanges;
    }

    @Override
    long changeCount() {
        return changeCount;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public long estimatedBytes() {
        return estimatedBytes;
    }

    @Override
    byte @Nullable [] getStored(byte[] key) {
        int slot = Math.floorMod(Arrays.hashCode(key), RECENT_READS);
        Read recent = recentReads[slot];
        if (recent != null && recent.view.equals(view()) && Arrays.equals(recent.key, key)) {
            return recent.value;
        }
        byte[] value = view().get(key);
        if (key.length + (value == null ? 0 : value.length) <= MAX_RECENT_VALUE_BYTES) {
            recentReads[slot] = new Read(view(), key, value);
        }
        return value;
    }

    @Override
    public byte @Nullable [] getAndPut(byte[] key, byte[] value) {
        return put(key, value, size == 0);
    }

    @Override
    public void add(byte[] key, byte[] value) {
        put(key, value, true);
    }

    private byte @Nullable [] put(byte[] key, byte[] value, boolean isNew) {
        beforeChange((long) key.length + value.length);
        byte[] stored = Keys.of(id, key);
        byte[] change = changes.get(stored);
        byte[] old = change != null ? Change.newValue(change) : isNew ? null : getStored(stored);
        boolean isInStore = change == null ? old != null : Change.of(change) != Change.ADDED;
        changes.getAndPut(stored, (isInStore ? Change.REPLACED : Change.ADDED).encode(value));
        if (old == null) {
            size++;
            estimatedBytes += bytesOf(key, value);
            emptyRanges.remove(stored, stored);
        } else {
            estimatedBytes += value.length - old.length;
        }
        return old;
    }

    private static long bytesOf(byte[] key, byte[] value) {
        return (long) CopyOnWriteBTree.ENTRY_OVERHEAD_BYTES + key.length + value.length;
    }

    @Override
    public byte @Nullable [] remove(byte[] key) {
        byte[] old = get(key);
        if (old == null) {
            return null;
        }
        beforeChange(key.length);
        byte[] stored = Keys.of(id, key);
        byte[] change = changes.getAndPut(stored, Change.REMOVED.encode(NO_VALUE));
        if (change != null && Change.of(change) == Change.ADDED) {
            changes.remove(stored);
        }
        size--;
        estimatedBytes -= bytesOf(key, old);
        if (isInTransaction) {
            firstRemoved = firstRemoved == null || Keys.isLess(stored, firstRemoved) ? stored : firstRemoved;
            lastRemoved = lastRemoved == null || Keys.isLess(lastRemoved, stored) ? stored : lastRemoved;
        }
        return old;
    }

    private void beforeChange(long bytes) {
        requireCurrent();
        trees.beforeChange(this, bytes);
        changeCount++;
        if (undoLog.isRecording() && !isInTransaction) {
            beginTransaction();
        }
    }

    private void requireCurrent() {
        if (generation != trees.generation()) {
            throw new IllegalStateException("this tree belongs to a state that has been replaced");
        }
    }

    /** The undo log restores {@link #changes} by itself. */
    private void beginTransaction() {
        long sizeBefore = size;
        long bytesBefore = estimatedBytes;
        isInTransaction = true;
        trees.onTransaction(1);
        undoLog.onCommit(this::endTransaction);
        undoLog.onRollBack(
                () -> {
                    size = sizeBefore;
                    estimatedBytes = bytesBefore;
                    changeCount++;
                    if (firstRemoved != null && lastRemoved != null) {
                        emptyRanges.remove(firstRemoved, lastRemoved);
                    }
                    endTransaction();
                },
                0);
    }

    private void endTransaction() {
        isInTransaction = false;
        firstRemoved = null;
        lastRemoved = null;
        trees.onTransaction(-1);
    }

    /** Forgets the changes, because the store has them now, or because they are given up. */
    void forgetChanges() {
        changes = new CopyOnWriteBTree(undoLog);
        emptyRanges = new EmptyRanges();
        changeCount++;
    }

    @Override
    public void clear() {
        requireCurrent();
        if (undoLog.isRecording()) {
            throw new IllegalStateException("a transaction can't clear a tree on disk");
        }
        trees.drop(this);
        replace(trees.newId(), 0, 0);
    }

    private void replace(int otherId, long entries, long bytes) {
        id = otherId;
        size = entries;
        estimatedBytes = bytes;
        forgetChanges();
    }

    @Override
    public CapturedTree capture() {
        return new CapturedStoredTree(this, trees.isSavingReferences());
    }

    @Override
    public void readReference(DataInput in) throws IOException {
        clear();
        replace(in.readInt(), in.readLong(), in.readLong());
        trees.attach(this);
    }

    /** A new id lets the entries go straight to the store: until the next commit, a crash only has to delete them. */
    @Override
    public Loader loader() {
        clear();
        BatchWriter batches = trees.beginLoad(this);
        return new Loader() {
            private byte @Nullable [] last;
            private long entries;
            private long bytes;

            @Override
            public boolean append(byte[] key, byte[] value) {
                if (last != null && !Keys.isLess(last, key)) {
                    return false;
                }
                last = key;
                entries++;
                bytes += bytesOf(key, value);
                trees.run(() -> batches.put(Keys.of(id, key), value));
                return true;
            }

            @Override
            public void finish() {
                trees.endLoad(batches);
                replace(id, entries, bytes);
            }
        };
    }
}
