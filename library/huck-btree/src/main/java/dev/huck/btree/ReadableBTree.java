package dev.huck.btree;

/** The read operations that a live {@link CopyOnWriteBTree} and its captured views have in common. */
public interface ReadableBTree {
    /**
     * Visits entries in ascending order of their keys, compared as unsigned bytes.
     *
     * @param from the key to start from; need not exist
     * @param visitor receives the entries until it returns false; must not modify the tree
     */
    void visit(byte[] from, CopyOnWriteBTree.EntryVisitor visitor);

    /** Returns the number of keys that sort before the given key, which need not exist. */
    long rank(byte[] key);
}
