package dev.huck.log.lmdb.page;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Walks an LMDB B-tree in key order and checks everything that LMDB trusts: that each page belongs to this tree alone,
 * that nodes are intact, and that keys are in order.
 */
final class LmdbBTreeChecker {
    private static final int MAX_DEPTH = 32;

    private final LmdbPageFile file;
    private final LmdbMetaPage meta;
    private final BitSet usedPages;
    private final LmdbBTreeDescriptor tree;
    private final RecordVisitor visitor;
    private final LmdbPage[] levels;
    private final LmdbPage overflowHeader = new LmdbPage(LmdbPage.HEADER_BYTES);

    private long branches;
    private long leaves;
    private long overflowPages;
    private long records;

    /** Receives each record of the tree. */
    interface RecordVisitor {
        /**
         * Receives one record, in key order.
         *
         * @param leaf the record's page, valid until this method returns
         * @param node the record's offset in that page
         */
        void record(LmdbPage leaf, int node) throws IOException, DamagedPageException;
    }

    /**
     * Prepares the check of one tree.
     *
     * @param usedPages the pages known to be in use; the walk adds this tree's pages
     */
    LmdbBTreeChecker(
            LmdbPageFile file, LmdbMetaPage meta, BitSet usedPages, LmdbBTreeDescriptor tree, RecordVisitor visitor) {
        this.file = file;
        this.meta = meta;
        this.usedPages = usedPages;
        this.tree = tree;
        this.visitor = visitor;
        this.levels = new LmdbPage[Math.min(tree.depth(), MAX_DEPTH)];
        Arrays.setAll(levels, level -> new LmdbPage(meta.pageBytes()));
    }

    void walk() throws IOException, DamagedPageException {
        if (tree.root() != LmdbBTreeDescriptor.NO_PAGE) {
            if (levels.length != tree.depth() || levels.length == 0) {
                throw new DamagedPageException(tree.root(), "can't be the root of " + tree.depth() + " levels");
            }
            walk(tree.root(), 0, null, null);
        }
        if (branches != tree.branches()
                || leaves != tree.leaves()
                || overflowPages != tree.overflowPages()
                || records != tree.records()) {
            throw new DamagedPageException(
                    tree.root(),
                    "is the root of " + records + " records, but should be of " + tree.records()
                            + ", or the number of its pages is wrong");
        }
    }

    /** Checks a subtree whose keys must be at least {@code from} and less than {@code to}. */
    private void walk(long number, int level, @Nullable NodeKey from, @Nullable NodeKey to)
            throws IOException, DamagedPageException {
        boolean isLeaf = level == levels.length - 1;
        markUsed(number, 1);
        LmdbPage page = levels[level];
        file.read(number, page.bytes);
        page.check(number, isLeaf ? LmdbPage.LEAF : LmdbPage.BRANCH);
        if (isLeaf) {
            leaves++;
            checkOrder(page, 0, from, to);
            walkRecords(page);
        } else {
            branches++;
            // LMDB's search ignores the first key of a branch page.
            checkOrder(page, 1, from, to);
            walkChildren(page, level, from, to);
        }
    }

    private void walkChildren(LmdbPage page, int level, @Nullable NodeKey from, @Nullable NodeKey to)
            throws IOException, DamagedPageException {
        int count = page.nodes();
        if (count == 1 && tree.flags() != LmdbBTreeDescriptor.INTEGER_KEYS) {
            throw new DamagedPageException(page.number(), "has only one child page");
        }
        @Nullable NodeKey begin = from;
        for (int i = 0; i < count; i++) {
            @Nullable NodeKey end = i + 1 < count ? new NodeKey(page, page.node(i + 1)) : to;
            walk(page.child(page.node(i)), level + 1, begin, end);
            begin = end;
        }
    }

    private void walkRecords(LmdbPage page) throws IOException, DamagedPageException {
        int count = page.nodes();
        records += count;
        for (int i = 0; i < count; i++) {
            int node = page.node(i);
            if ((page.flags(node) & LmdbPage.IS_OVERFLOW) != 0) {
                checkOverflowValue(page.firstOverflowPage(node), page.dataBytes(node));
            }
            visitor.record(page, node);
        }
    }

    private void checkOverflowValue(long number, long dataBytes) throws IOException, DamagedPageException {
        markUsed(number, 1);
        file.read(number, overflowHeader.bytes);
        overflowHeader.checkOverflowPage(number, dataBytes, meta.pageBytes());
        long count = overflowHeader.pages();
        markUsed(number + 1, count - 1);
        overflowPages += count;
        file.checkReadable(number, count);
    }

    private void markUsed(long number, long count) throws DamagedPageException {
        if (!meta.containsDataPages(number, count)) {
            throw new DamagedPageException(number, "is referenced, but the number of pages is " + meta.pages());
        }
        int first = (int) number;
        int end = (int) (number + count);
        int next = usedPages.nextSetBit(first);
        if (next >= 0 && next < end) {
            throw new DamagedPageException(next, "is used twice, or both free and in use");
        }
        usedPages.set(first, end);
    }

    private void checkOrder(LmdbPage page, int first, @Nullable NodeKey from, @Nullable NodeKey to)
            throws DamagedPageException {
        NodeKey before = from;
        int count = page.nodes();
        for (int i = first; i < count; i++) {
            NodeKey key = new NodeKey(page, page.node(i));
            // The first key may equal the separator key in the parent page.
            int minComparison = i == first ? 0 : 1;
            if (before != null && compare(key, before) < minComparison) {
                throw new DamagedPageException(page.number(), "has keys in the wrong order");
            }
            before = key;
        }
        if (before != null && to != null && compare(before, to) >= 0) {
            throw new DamagedPageException(page.number(), "has keys that belong in another page");
        }
    }

    /** Compares keys as LMDB does: as numbers, or byte by byte. */
    private int compare(NodeKey one, NodeKey other) throws DamagedPageException {
        if (tree.flags() != LmdbBTreeDescriptor.INTEGER_KEYS) {
            return one.compareBytes(other);
        }
        return Long.compareUnsigned(one.number(), other.number());
    }

    private record NodeKey(LmdbPage page, int node) {
        int compareBytes(NodeKey other) {
            return Arrays.compareUnsigned(
                    page.bytes,
                    page.keyBegin(node),
                    page.keyEnd(node),
                    other.page.bytes,
                    other.page.keyBegin(other.node),
                    other.page.keyEnd(other.node));
        }

        long number() throws DamagedPageException {
            if (page.keyEnd(node) - page.keyBegin(node) != Long.BYTES) {
                throw new DamagedPageException(page.number(), "has a key that is not a number");
            }
            return LmdbPage.longAt(page.bytes, page.keyBegin(node));
        }
    }
}
