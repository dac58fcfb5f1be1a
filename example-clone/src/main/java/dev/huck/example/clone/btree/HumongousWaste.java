package dev.huck.example.clone.btree;

/**
 * Counts the memory that long values waste. G1 gives an array of more than half a region whole regions of its own, so such a value may
 * take twice its length. The launchers' regions have 1 MB in a heap below a gigabyte, and otherwise 4 MB.
 */
final class HumongousWaste {
    private static final int SMALL_REGION_BYTES = 1 << 20;
    private static final int LARGE_REGION_BYTES = 4 << 20;
    private static final long SMALL_HEAP_BYTES = 1_000L << 20;
    private static final int ARRAY_HEADER_BYTES = 16;

    private long inSmallRegions;
    private long inLargeRegions;
    private long longValues;

    void add(int length) {
        count(length, 1);
    }

    void remove(int length) {
        count(length, -1);
    }

    private void count(int length, int sign) {
        if (length > SMALL_REGION_BYTES / 2 - ARRAY_HEADER_BYTES) {
            longValues += sign;
            inSmallRegions += sign * waste(length, SMALL_REGION_BYTES);
            inLargeRegions += sign * waste(length, LARGE_REGION_BYTES);
        }
    }

    private static long waste(int length, int regionBytes) {
        long bytes = (long) length + ARRAY_HEADER_BYTES;
        return bytes > regionBytes / 2 ? Math.floorMod(-bytes, regionBytes) : 0;
    }

    boolean hasLongValues() {
        return longValues > 0;
    }

    void removeAll(BTreeNode node) {
        if (!hasLongValues()) {
            return;
        }
        for (int at = 0; at < node.size(); at++) {
            if (node instanceof BTreeBranchNode branch) {
                removeAll(branch.children[at]);
            } else {
                remove(((BTreeLeafNode) node).values.length(at));
            }
        }
    }

    void clear() {
        inSmallRegions = 0;
        inLargeRegions = 0;
        longValues = 0;
    }

    long bytes(long heapBytes) {
        return heapBytes < SMALL_HEAP_BYTES ? inSmallRegions : inLargeRegions;
    }
}
