package dev.huck.btree;

/**
 * Counts the memory that long values waste. G1 gives an array of more than half a region whole regions of its own, so such a value may
 * take twice its length. Shorter values leave the end of each region unused. The launchers' regions have 1 MB in a heap below a gigabyte, and otherwise 4 MB.
 */
final class HumongousWaste {
    private static final int SMALL_REGION_BYTES = 1 << 20;
    private static final int LARGE_REGION_BYTES = 4 << 20;
    private static final long SMALL_HEAP_BYTES = 1_000L << 20;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int MAX_UNCOUNTED_BYTES = SMALL_REGION_BYTES / 16;

    private long inSmallRegions;
    private long inLargeRegions;
    private long longValues;
    private long atEndsOfSmallRegions;
    private long atEndsOfLargeRegions;
    private long countedValues;

    void add(int length) {
        count(length, 1);
    }

    void remove(int length) {
        count(length, -1);
    }

    private void count(int length, int sign) {
        if (length <= MAX_UNCOUNTED_BYTES) {
            return;
        }
        countedValues += sign;
        atEndsOfSmallRegions += sign * shareOfRegionEnd(length, SMALL_REGION_BYTES);
        atEndsOfLargeRegions += sign * shareOfRegionEnd(length, LARGE_REGION_BYTES);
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

    private static long shareOfRegionEnd(int length, int regionBytes) {
        long bytes = (long) length + ARRAY_HEADER_BYTES;
        return bytes > regionBytes / 2 ? 0 : regionBytes % bytes / (regionBytes / bytes);
    }

    boolean hasLongValues() {
        return longValues > 0;
    }

    void removeAll(BTreeNode node) {
        if (countedValues == 0) {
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
        atEndsOfSmallRegions = 0;
        atEndsOfLargeRegions = 0;
        countedValues = 0;
    }

    long bytes(long heapBytes, boolean countsRegionEnds) {
        return heapBytes < SMALL_HEAP_BYTES
                ? inSmallRegions + (countsRegionEnds ? atEndsOfSmallRegions : 0)
                : inLargeRegions + (countsRegionEnds ? atEndsOfLargeRegions : 0);
    }
}
