package dev.huck.btree;

import java.util.Arrays;

/** A leaf or branch node of a {@link CopyOnWriteBTree}. */
abstract sealed class BTreeNode permits BTreeLeafNode, BTreeBranchNode {
    final long epoch;
    BTreeNodeKeys keys;

    BTreeNode(long epoch, BTreeNodeKeys keys) {
        this.epoch = epoch;
        this.keys = keys;
    }

    /** Returns the number of entries of a leaf, or the number of children of a branch. */
    abstract int size();

    /** Returns the number of entries in the subtree of this node. */
    abstract long entries();

    /** Computes the total length of all keys and values in the subtree of this node. */
    abstract long bytes();

    boolean isFull() {
        return size() == CopyOnWriteBTree.CAPACITY;
    }

    /**
     * Returns the index at which to split this node: the middle, or the end if the new key is the largest, so that
     * ascending inserts leave full nodes.
     */
    int splitIndex(byte[] key) {
        boolean beyond = Arrays.compareUnsigned(key, keys.get(keys.count() - 1)) > 0;
        return beyond ? size() - 1 : size() / 2;
    }

    /** Returns the smallest possible key of the right half if this node is split at the given index. */
    abstract byte[] separatorKey(int from);

    abstract BTreeNode copy(CopyOnWriteTracker captures);

    /** Truncates this node at the given index, and returns a new node with the removed part. */
    abstract BTreeNode splitOff(int from);

    /** Appends the content of the right neighbour, whose first key is at least {@code bound}. */
    abstract void append(BTreeNode right, byte[] bound);
}
