package dev.huck.btree;

import java.util.Arrays;

/**
 * An inner node of the B+ tree. Child {@code i} holds the keys from {@code keys[i - 1]} (inclusive) to {@code keys[i]}
 * (exclusive).
 */
final class BTreeBranchNode extends BTreeNode {
    BTreeNode[] children;
    final BTreeSubtreeCounts counts;

    BTreeBranchNode(long epoch, BTreeNodeKeys keys, BTreeNode[] children, BTreeSubtreeCounts counts) {
        super(epoch, keys);
        this.children = children;
        this.counts = counts;
    }

    @Override
    int size() {
        return children.length;
    }

    @Override
    long entries() {
        return counts.total();
    }

    @Override
    long bytes() {
        return Arrays.stream(children).mapToLong(BTreeNode::bytes).sum();
    }

    @Override
    byte[] separatorKey(int from) {
        return keys.get(from - 1);
    }

    BTreeNode child(byte[] key) {
        return children[childFor(key)];
    }

    int childFor(byte[] key) {
        int at = keys.find(key);
        return at >= 0 ? at + 1 : -at - 1;
    }

    BTreeNode writableChild(int at, CopyOnWriteTracker captures) {
        BTreeNode child = children[at];
        if (captures.isCaptured(child.epoch)) {
            child = child.copy(captures);
            children[at] = child;
        }
        return child;
    }

    /** Splits a full, writable child before a key is inserted. */
    void split(int at, byte[] key) {
        BTreeNode child = children[at];
        int middle = child.splitIndex(key);
        byte[] bound = child.separatorKey(middle);
        BTreeNode right = child.splitOff(middle);
        keys = keys.with(at, bound);
        children = ArrayCopies.inserted(children, at + 1, right);
        counts.split(at, right.entries());
    }

    /** Drops all children strictly between the two given indexes. */
    void dropBetween(int first, int last) {
        if (first + 1 < last) {
            keys = first == 0
                    ? keys.slice(last - 1, keys.count())
                    : keys.slice(0, first).concat(keys.slice(last - 1, keys.count()));
            children = ArrayCopies.joined(Arrays.copyOf(children, first + 1), ArrayCopies.tail(children, last));
            counts.remove(first + 1, last);
        }
    }

    /** Removes a child that has become empty, or merges the child with a neighbour if both are small. */
    void dropOrMergeChild(int at, CopyOnWriteTracker captures) {
        if (at >= children.length) {
            return; // The child has already been merged into a neighbour.
        }
        if (children[at].size() == 0) {
            drop(at);
        } else if (at + 1 < children.length && fitTogether(at)) {
            join(at, captures);
        } else if (at > 0 && fitTogether(at - 1)) {
            join(at - 1, captures);
        }
    }

    private boolean fitTogether(int left) {
        if (children[left].size() == 0) {
            // The empty child is dropped next. Merging an empty branch would leave a separator key without a child.
            return false;
        }
        // The merged node is at most half full, so that the next few writes do not split it again.
        return children[left].size() + children[left + 1].size() <= CopyOnWriteBTree.CAPACITY / 2;
    }

    private void join(int left, CopyOnWriteTracker captures) {
        writableChild(left, captures).append(children[left + 1], keys.get(left));
        counts.add(left, counts.get(left + 1));
        drop(left + 1);
    }

    private void drop(int at) {
        // The left neighbour takes over the key range of the dropped child, or the right neighbour if the first child
        // is dropped.
        keys = keys.count() == 0 ? keys : keys.without(Math.max(0, at - 1));
        children = ArrayCopies.removed(children, at);
        counts.remove(at, at + 1);
    }

    @Override
    BTreeBranchNode copy(CopyOnWriteTracker captures) {
        return new BTreeBranchNode(captures.epoch(), keys.markShared(), children.clone(), counts.copy());
    }

    @Override
    BTreeBranchNode splitOff(int from) {
        BTreeBranchNode rest = new BTreeBranchNode(
                epoch, keys.slice(from, keys.count()), ArrayCopies.tail(children, from), counts.splitOff(from));
        keys = keys.slice(0, from - 1);
        children = Arrays.copyOf(children, from);
        return rest;
    }

    @Override
    void append(BTreeNode right, byte[] bound) {
        keys = keys.with(keys.count(), bound).concat(right.keys);
        children = ArrayCopies.joined(children, ((BTreeBranchNode) right).children);
        counts.append(((BTreeBranchNode) right).counts);
    }
}
