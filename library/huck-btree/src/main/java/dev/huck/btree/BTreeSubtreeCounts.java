package dev.huck.btree;

import java.util.Arrays;

/**
 * The number of entries below each child of a branch node, so that the n-th entry is found without visiting earlier
 * entries.
 */
final class BTreeSubtreeCounts {
    private long[] all;

    private BTreeSubtreeCounts(long[] all) {
        this.all = all;
    }

    static BTreeSubtreeCounts of(long only) {
        return new BTreeSubtreeCounts(new long[] {only});
    }

    static BTreeSubtreeCounts of(BTreeNode[] children) {
        return new BTreeSubtreeCounts(
                Arrays.stream(children).mapToLong(BTreeNode::entries).toArray());
    }

    long get(int at) {
        return all[at];
    }

    void add(int at, long more) {
        all[at] += more;
    }

    /** Returns the total number of entries below all children before the given child. */
    long before(int child) {
        long sum = 0;
        for (int i = 0; i < child; i++) {
            sum += all[i];
        }
        return sum;
    }

    long total() {
        return before(all.length);
    }

    /** Records that a child was split, and that the given number of its entries moved to a new right sibling. */
    void split(int at, long given) {
        long[] more = new long[all.length + 1];
        System.arraycopy(all, 0, more, 0, at + 1);
        System.arraycopy(all, at + 1, more, at + 2, all.length - at - 1);
        more[at] -= given;
        more[at + 1] = given;
        all = more;
    }

    /** Removes the counts of the children from index {@code from} (inclusive) to index {@code to} (exclusive). */
    void remove(int from, int to) {
        long[] rest = Arrays.copyOf(all, all.length - (to - from));
        System.arraycopy(all, to, rest, from, all.length - to);
        all = rest;
    }

    /** Keeps the counts before the given index, and returns the remaining counts. */
    BTreeSubtreeCounts splitOff(int from) {
        BTreeSubtreeCounts rest = new BTreeSubtreeCounts(Arrays.copyOfRange(all, from, all.length));
        all = Arrays.copyOf(all, from);
        return rest;
    }

    void append(BTreeSubtreeCounts right) {
        int count = all.length;
        all = Arrays.copyOf(all, count + right.all.length);
        System.arraycopy(right.all, 0, all, count, right.all.length);
    }

    BTreeSubtreeCounts copy() {
        return new BTreeSubtreeCounts(all.clone());
    }
}
