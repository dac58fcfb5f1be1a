package dev.huck.example.clone.store;

import dev.huck.btree.BTreeBulkLoader;
import dev.huck.btree.BTreePrefixView;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableBTree;
import dev.huck.btree.UndoLog;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Stores the elements of all collections that are too large to be packed into their key's value. The elements share one
 * tree, in which each key is prefixed with the collection number. So a collection of any size is captured for a
 * snapshot as cheaply as a string, and can be deleted or copied without knowing its type.
 *
 * <p>Collection numbers are local to a node and may change with a restart.
 */
public final class CollectionElementStore {
    private final CopyOnWriteBTree tree;
    private final UndoLog undoLog;
    private final CommandHeapGuard memoryGuard;
    private long collections;

    /** Creates a temporary store that belongs to no database and has no memory limit. */
    public CollectionElementStore() {
        this(CommandHeapGuard.UNLIMITED, new UndoLog());
    }

    CollectionElementStore(CommandHeapGuard memoryGuard, UndoLog undoLog) {
        this.tree = new CopyOnWriteBTree(undoLog);
        this.undoLog = undoLog;
        this.memoryGuard = memoryGuard;
    }

    /** Returns a counter that limits the memory of the elements that a command reads from this store. */
    public CommandHeapGuard.AllocationCounter newCounter() {
        return memoryGuard.newCounter();
    }

    /** Allocates and returns the number of a new collection. */
    public long create() {
        tree.onNewKeysFrom(prefix(++collections));
        return collections;
    }

    /** Removes a collection to which no key refers any longer. Its memory stays in use while that may be undone. */
    void drop(long collection) {
        if (tree.isRecorded(prefix(collection))) {
            undoLog.onCommit(collection(collection)::clear);
        } else {
            collection(collection).clear();
        }
    }

    /**
     * Returns a view of one part of a collection, isolated from all other parts.
     *
     * @param part the part number, from 0 to 254; most collections have only one part
     */
    public BTreePrefixView region(long collection, int part) {
        return new BTreePrefixView(tree, prefix(collection, part));
    }

    /** Returns a view of all parts of a collection. The first byte of each key is the part number. */
    public BTreePrefixView collection(long collection) {
        return collection(tree, collection);
    }

    /** Like {@link #collection(long)}, in the live tree or in a captured view. */
    public static BTreePrefixView collection(ReadableBTree view, long collection) {
        return new BTreePrefixView(view, prefix(collection));
    }

    /**
     * Copies all entries of a collection to a new collection.
     *
     * @param others the store that receives the copy; may be this store
     * @return the collection number of the copy
     */
    long copy(long collection, CollectionElementStore others) {
        long copy = others.create();
        BTreePrefixView target = others.collection(copy);
        CopyOnWriteBTree.CapturedView view = tree.capture();
        visit(view, collection, (key, marked, bytes, offset, length) -> {
            target.put(key, Arrays.copyOfRange(bytes, offset, offset + length));
            return true;
        });
        view.release();
        return copy;
    }

    /** Returns a loader for this store, which must be empty. Its keys begin with the {@link #prefix(long)}. */
    BTreeBulkLoader loader() {
        return new BTreeBulkLoader(tree);
    }

    /** Returns a point-in-time view of all collections. */
    public CopyOnWriteBTree.CapturedView capture() {
        return tree.capture();
    }

    /** Returns the live entries of all collections. */
    public ReadableBTree entries() {
        return tree;
    }

    /** Visits the entries of a collection in the live tree or in a captured view. */
    public static void visit(ReadableBTree view, long collection, CopyOnWriteBTree.EntryVisitor visitor) {
        BTreePrefixView.visit(view, prefix(collection), new byte[0], visitor);
    }

    /** Returns the number of entries of a collection in the live tree or in a captured view. */
    public static long size(ReadableBTree view, long collection) {
        return BTreePrefixView.size(view, prefix(collection));
    }

    long estimatedBytes() {
        return tree.estimatedBytes();
    }

    boolean hasLongValues() {
        return tree.hasLongValues();
    }

    long wastedBytes(long heapBytes, boolean countsRegionEnds) {
        return tree.wastedBytes(heapBytes, countsRegionEnds);
    }

    /** Returns the lower seven bytes of the collection number. The highest byte is always 0. */
    static byte[] prefix(long collection) {
        return Arrays.copyOfRange(
                ByteBuffer.allocate(Long.BYTES).putLong(collection).array(), 1, Long.BYTES);
    }

    static byte[] prefix(long collection, int part) {
        return ByteBuffer.allocate(Long.BYTES).putLong(collection << 8 | part).array();
    }
}
