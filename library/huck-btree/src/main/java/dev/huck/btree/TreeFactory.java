package dev.huck.btree;

/** Creates the trees of one replica, in the heap or on disk. */
@FunctionalInterface
public interface TreeFactory {
    TreeFactory HEAP = CopyOnWriteBTree::new;

    /** Creates an empty tree. An owner that gives it up must {@linkplain WritableTree#clear clear} it. */
    WritableTree create(UndoLog undoLog);

    default boolean isOnDisk() {
        return false;
    }

    /** Whether the references that are being read were saved by this very program, which so need not check their entries again. */
    default boolean hasCheckedEntries() {
        return false;
    }

    /** Throws the error with which a read of the disk has failed, because the code that got it may have caught it. */
    default void requireIntact() {}
}
