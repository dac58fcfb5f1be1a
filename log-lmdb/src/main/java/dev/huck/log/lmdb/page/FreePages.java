package dev.huck.log.lmdb.page;

import java.io.IOException;
import java.util.BitSet;

/**
 * Reads LMDB's list of free pages, which is a B-tree. Each key is the id of the transaction that freed pages. Each
 * value is the count of those pages and their numbers, the highest first.
 */
final class FreePages implements TreeWalk.Visitor {
    private final PageFile file;
    private final Meta meta;
    private final BitSet free = new BitSet();

    private FreePages(PageFile file, Meta meta) {
        this.file = file;
        this.meta = meta;
    }

    /** Returns the numbers of the free pages, and of the pages that store the free list. */
    static BitSet walk(PageFile file, Meta meta) throws IOException, DamagedPageException {
        BitSet taken = new BitSet();
        FreePages pages = new FreePages(file, meta);
        new TreeWalk(file, meta, taken, meta.free(), pages).walk();
        if (taken.intersects(pages.free)) {
            throw new DamagedPageException(meta.free().root(), "or one below it is both free and in use");
        }
        taken.or(pages.free);
        return taken;
    }

    @Override
    public void record(Page leaf, int node) throws IOException, DamagedPageException {
        checkKey(leaf, node);
        byte[] value = file.value(leaf, node);
        long count = value.length < Long.BYTES ? -1 : Page.longAt(value, 0);
        if (count < 0 || count > value.length / Long.BYTES - 1) {
            throw new DamagedPageException(
                    leaf.number(), "lists " + count + " free pages in " + value.length + " bytes");
        }
        long before = meta.pages();
        for (int i = 1; i <= count; i++) {
            long page = Page.longAt(value, i * Long.BYTES);
            if (page < Meta.PAGES || page >= before || free.get((int) page)) {
                throw new DamagedPageException(leaf.number(), "lists page " + page + " as free, which is impossible");
            }
            free.set((int) page);
            before = page;
        }
    }

    private void checkKey(Page leaf, int node) throws DamagedPageException {
        int key = leaf.keyBegin(node);
        long transaction = leaf.keyEnd(node) - key == Long.BYTES ? Page.longAt(leaf.bytes, key) : 0;
        if (transaction < 1 || transaction > meta.transaction()) {
            throw new DamagedPageException(leaf.number(), "lists pages that no transaction can have freed");
        }
    }
}
