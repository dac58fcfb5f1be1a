package dev.huck.btree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fills an empty {@link CopyOnWriteBTree} with entries in ascending order of their keys. Each node is built once, from the
 * leaves upwards, so no key is searched or moved. The tree stays empty until {@link #finish}.
 */
public final class BTreeBulkLoader implements WritableTree.Loader {
    /** Branches are not quite full, because an insert splits every full node on its path. */
    static final int BRANCH_SIZE = CopyOnWriteBTree.CAPACITY - 1;

    private final CopyOnWriteBTree tree;
    private final List<BTreeNode> leaves = new ArrayList<>();
    private final HumongousWaste waste = new HumongousWaste();
    private long bytes;
    private byte @Nullable [] lastKey;

    // The entries of the next leaf.
    private byte[][] keys = new byte[leafSize(0)][];
    private byte[][] values = new byte[keys.length][];
    private long marks;
    private int count;

    public BTreeBulkLoader(CopyOnWriteBTree tree) {
        this.tree = tree;
    }

    @Override
    public boolean append(byte[] key, byte[] value) {
        return append(key, value, false);
    }

    /**
     * Adds an entry. The caller must not modify the arrays afterwards.
     *
     * @return false, and adds nothing, unless the key is greater than the previous key
     */
    public boolean append(byte[] key, byte[] value, boolean marked) {
        if (lastKey != null && Arrays.compareUnsigned(lastKey, key) >= 0) {
            return false;
        }
        lastKey = key;
        keys[count] = key;
        values[count] = value;
        marks = BTreeLeafMarkBits.set(marks, count, marked);
        bytes += (long) key.length + value.length;
        waste.add(value.length);
        if (++count == keys.length) {
            addLeaf(keys, values);
        }
        return true;
    }

    /**
     * Returns the number of entries for the leaf at a position. Leaves are between half full and nearly full, with the
     * distribution that random inserts produce. Leaves of one size would all split or outgrow their arrays at the same time,
     * and no leaf could reuse another's array ({@link ByteArrayPool}).
     */
    static int leafSize(int position) {
        int half = CopyOnWriteBTree.CAPACITY / 2;
        return CopyOnWriteBTree.CAPACITY * half / (half + 1 + position % half);
    }

    private void addLeaf(byte[][] leafKeys, byte[][] leafValues) {
        leaves.add(new BTreeLeafNode(
                tree.epoch(), BTreeNodeKeys.of(leafKeys), PackedByteStrings.packIfShort(leafValues), marks));
        // A leaf with long strings keeps the arrays.
        keys = new byte[leafSize(leaves.size())][];
        values = new byte[keys.length][];
        marks = 0;
        count = 0;
    }

    /**
     * Puts the entries into the tree. The loader must not be used afterwards.
     *
     * @throws IllegalStateException if the tree is not empty
     */
    @Override
    public void finish() {
        if (tree.size() > 0) {
            throw new IllegalStateException("only an empty tree can be loaded");
        }
        if (count > 0) {
            addLeaf(Arrays.copyOf(keys, count), Arrays.copyOf(values, count));
        }
        List<BTreeNode> level = leaves;
        while (level.size() > 1) {
            level = parentsOf(level);
        }
        if (!level.isEmpty()) {
            tree.setContents(level.get(0), bytes, waste);
        }
    }

    private List<BTreeNode> parentsOf(List<BTreeNode> level) {
        List<BTreeNode> parents = new ArrayList<>();
        for (int from = 0; from < level.size(); from += BRANCH_SIZE) {
            BTreeNode[] children = level.subList(from, Math.min(from + BRANCH_SIZE, level.size()))
                    .toArray(new BTreeNode[0]);
            byte[][] separators = new byte[children.length - 1][];
            Arrays.setAll(separators, at -> firstKey(children[at + 1]));
            parents.add(new BTreeBranchNode(
                    tree.epoch(), BTreeNodeKeys.of(separators), children, BTreeSubtreeCounts.of(children)));
        }
        return parents;
    }

    private static byte[] firstKey(BTreeNode node) {
        return node instanceof BTreeBranchNode branch ? firstKey(branch.children[0]) : node.keys.get(0);
    }
}
