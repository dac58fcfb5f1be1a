package dev.huck.log.lmdb.page;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Walks an LMDB B-tree in key order and checks everything that LMDB trusts: that each page belongs to this tree alone,
 * that nodes are intact, and that keys are in order.
 */
final class TreeWalk {
    private static final int MAX_DEPTH = 32;

    private final PageFile file;
    private final Meta meta;
    private final BitSet taken;
    private final Tree tree;
    private final Visitor visitor;
    private final Page[] levels;
    private final Page longValue = new Page(Page.HEADER_BYTES);

    private long branches;
    private long leaves;
    private long longPages;
    private long records;

    /** Receives each record of the tree. */
    interface Visitor {
        /**
         * Receives one record, in key order.
         *
         * @param leaf the record's page, valid until this method returns
         * @param node the record's offset in that page
         */
        void record(Page leaf, int node) throws IOException, DamagedPageException;
    }

    /**
     * Prepares the check of one tree.
     *
     * @param taken the pages known to be in use; the walk adds this tree's pages
     */
    TreeWalk(PageFile file, Meta meta, BitSet taken, Tree tree, Visitor visitor) {
        this.file = file;
        this.meta = meta;
        this.taken = taken;
        this.tree = tree;
        this.visitor = visitor;
        this.levels = new Page[Math.min(tree.depth(), MAX_DEPTH)];
        Arrays.setAll(levels, level -> new Page(meta.pageBytes()));
    }

    void walk() throws IOException, DamagedPageException {
        if (tree.root() != Tree.NO_PAGE) {
            if (levels.length != tree.depth() || levels.length == 0) {
                throw new DamagedPageException(tree.root(), "can't be the root of " + tree.depth() + " levels");
            }
            walk(tree.root(), 0, null, null);
        }
        if (branches != tree.branches()
                || leaves != tree.leaves()
                || longPages != tree.longPages()
                || records != tree.records()) {
            throw new DamagedPageException(
                    tree.root(),
                    "is the root of " + records + " records, but should be of " + tree.records()
                            + ", or the number of its pages is wrong");
        }
    }

    /** Checks a subtree whose keys must be at least {@code from} and less than {@code to}. */
    private void walk(long number, int level, @Nullable Key from, @Nullable Key to)
            throws IOException, DamagedPageException {
        boolean isLeaf = level == levels.length - 1;
        take(number, 1);
        Page page = levels[level];
        file.read(number, page.bytes);
        page.check(number, isLeaf ? Page.LEAF : Page.BRANCH);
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

    private void walkChildren(Page page, int level, @Nullable Key from, @Nullable Key to)
            throws IOException, DamagedPageException {
        int count = page.nodes();
        if (count == 1 && tree.flags() != Tree.NUMBERED) {
            throw new DamagedPageException(page.number(), "has only one child page");
        }
        @Nullable Key begin = from;
        for (int i = 0; i < count; i++) {
            @Nullable Key end = i + 1 < count ? new Key(page, page.node(i + 1)) : to;
            walk(page.child(page.node(i)), level + 1, begin, end);
            begin = end;
        }
    }

    private void walkRecords(Page page) throws IOException, DamagedPageException {
        int count = page.nodes();
        records += count;
        for (int i = 0; i < count; i++) {
            int node = page.node(i);
            if ((page.flags(node) & Page.IS_LONG) != 0) {
                checkLongValue(page.longValue(node), page.dataBytes(node));
            }
            visitor.record(page, node);
        }
    }

    private void checkLongValue(long number, long dataBytes) throws IOException, DamagedPageException {
        take(number, 1);
        file.read(number, longValue.bytes);
        longValue.checkLongValue(number, dataBytes, meta.pageBytes());
        long count = longValue.pages();
        take(number + 1, count - 1);
        longPages += count;
        file.look(number, count);
    }

    private void take(long number, long count) throws DamagedPageException {
        if (!meta.has(number, count)) {
            throw new DamagedPageException(number, "is referenced, but the number of pages is " + meta.pages());
        }
        int first = (int) number;
        int end = (int) (number + count);
        int next = taken.nextSetBit(first);
        if (next >= 0 && next < end) {
            throw new DamagedPageException(next, "is used twice, or both free and in use");
        }
        taken.set(first, end);
    }

    private void checkOrder(Page page, int first, @Nullable Key from, @Nullable Key to) throws DamagedPageException {
        Key before = from;
        int count = page.nodes();
        for (int i = first; i < count; i++) {
            Key key = new Key(page, page.node(i));
            // The first key may equal the separator key in the parent page.
            int least = i == first ? 0 : 1;
            if (before != null && compare(key, before) < least) {
                throw new DamagedPageException(page.number(), "has keys in the wrong order");
            }
            before = key;
        }
        if (before != null && to != null && compare(before, to) >= 0) {
            throw new DamagedPageException(page.number(), "has keys that belong in another page");
        }
    }

    /** Compares keys as LMDB does: as numbers, or byte by byte. */
    private int compare(Key one, Key other) throws DamagedPageException {
        if (tree.flags() != Tree.NUMBERED) {
            return one.compareBytes(other);
        }
        return Long.compareUnsigned(one.number(), other.number());
    }

    private record Key(Page page, int node) {
        int compareBytes(Key other) {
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
            return Page.longAt(page.bytes, page.keyBegin(node));
        }
    }
}
