package dev.huck.example.clone.tree;

/** The read operations that a live {@link KeyTree} and its captured views have in common. */
public interface SortedEntries {
    /**
     * Visits entries in ascending order of their keys, compared as unsigned bytes.
     *
     * @param from the key to start from; need not exist
     * @param visitor receives the entries until it returns false; must not modify the tree
     */
    void visit(byte[] from, KeyTree.Visitor visitor);

    /** Returns the number of keys that sort before the given key, which need not exist. */
    long rank(byte[] key);
}
