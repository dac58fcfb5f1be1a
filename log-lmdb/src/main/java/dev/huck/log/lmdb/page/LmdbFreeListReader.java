package dev.huck.log.lmdb.page;

import java.io.IOException;
import java.util.BitSet;

/**
 * Reads LMDB's list of free pages, which is a B-tree. Each key is the id of the transaction that freed pages. Each
 * value is the count of those pages and their numbers, the highest first.
 */
final class LmdbFreeListReader implements LmdbBTreeChecker.RecordVisitor {
    private final LmdbPageFile file;
    private final LmdbMetaPage meta;
    private final BitSet free = new BitSet();

    private LmdbFreeListReader(LmdbPageFile file, LmdbMetaPage meta) {
        this.file = file;
        this.meta = meta;
    }

    /** Returns the numbers of the free pages, and of the pages that store the free list. */
    static BitSet walk(LmdbPageFile file, LmdbMetaPage meta) throws IOException, DamagedPageException {
        BitSet taken = new BitSet();
        LmdbFreeListReader pages = new LmdbFreeListReader(file, meta);
        new LmdbBTreeChecker(file, meta, taken, meta.freeList(), pages).walk();
        if (taken.intersects(pages.free)) {
            throw new DamagedPageException(meta.freeList().root(), "or one below it is both free and in use");
        }
        taken.or(pages.free);
        return taken;
    }

    @Override
    public void record(LmdbPage leaf, int node) throws IOException, DamagedPageException {
        checkKey(leaf, node);
        byte[] value = file.value(leaf, node);
        long count = value.length < Long.BYTES ? -1 : LmdbPage.longAt(value, 0);
        if (count < 0 || count > value.length / Long.BYTES - 1) {
            throw new DamagedPageException(
                    leaf.number(), "lists " + count + " free pages in " + value.length + " bytes");
        }
        long before = meta.pages();
        for (int i = 1; i <= count; i++) {
            long page = LmdbPage.longAt(value, i * Long.BYTES);
            if (page < LmdbMetaPage.META_PAGE_COUNT || page >= before || free.get((int) page)) {
                throw new DamagedPageException(leaf.number(), "lists page " + page + " as free, which is impossible");
            }
            free.set((int) page);
            before = page;
        }
    }

    private void checkKey(LmdbPage leaf, int node) throws DamagedPageException {
        int key = leaf.keyBegin(node);
        long transaction = leaf.keyEnd(node) - key == Long.BYTES ? LmdbPage.longAt(leaf.bytes, key) : 0;
        if (transaction < 1 || transaction > meta.transaction()) {
            throw new DamagedPageException(leaf.number(), "lists pages that no transaction can have freed");
        }
    }
}
