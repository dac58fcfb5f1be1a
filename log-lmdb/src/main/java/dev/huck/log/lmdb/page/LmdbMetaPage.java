package dev.huck.log.lmdb.page;

import java.io.IOException;

/**
 * The content of one of LMDB's two meta pages. A commit overwrites the older meta page, so the two pages' transaction
 * ids differ by one.
 *
 * @param number the page number, 0 or 1
 * @param pageBytes the size of a page
 * @param pages the number of pages in the file, used or free
 * @param transaction the id of the transaction that wrote this meta page
 * @param freeList the database that lists the free pages
 * @param mainDatabase the main database, which lists the named databases
 */
record LmdbMetaPage(
        long number,
        int pageBytes,
        long pages,
        long transaction,
        LmdbBTreeDescriptor freeList,
        LmdbBTreeDescriptor mainDatabase) {
    /** The number of meta pages. */
    static final int META_PAGE_COUNT = 2;

    private static final int MAGIC = 0xBEEFC0DE;
    private static final int VERSION = 1;

    // After the page's header: magic (4), version (4), address (8), size of the map (8), two database records, of which
    // the first begins with the page size; last page (8), transaction id (8).
    private static final int AT = LmdbPage.HEADER_BYTES;
    private static final int FREE = AT + 24;
    private static final int NAMES = FREE + LmdbBTreeDescriptor.BYTES;
    private static final int LAST_PAGE = NAMES + LmdbBTreeDescriptor.BYTES;
    private static final int BYTES = LAST_PAGE + 16;

    // Limits how far the page count may exceed the file's length. Pages that a transaction allocated and freed again
    // are counted but never written.
    private static final int MAX_UNWRITTEN_PAGES = 1 << 17;

    private static final int MIN_PAGE_BYTES = 512;
    private static final int MAX_PAGE_BYTES = 32 << 10;

    /** Whether a range of pages lies after the meta pages and within the file's page count. */
    boolean containsDataPages(long first, long count) {
        return first >= META_PAGE_COUNT && count >= 0 && first <= pages - count;
    }

    /**
     * Reads both meta pages and returns the newer one.
     *
     * @param lastCommit the id of a transaction that was certainly on disk, or 0 if unknown; the newer meta page must
     *     not be older
     */
    static LmdbMetaPage newest(LmdbPageFile file, long lastCommit) throws IOException, DamagedPageException {
        LmdbMetaPage first = read(file, 0);
        file.setPageBytes(first.pageBytes);
        LmdbMetaPage second = read(file, 1);
        LmdbMetaPage newest = first.transaction < second.transaction ? second : first;
        long difference = Math.abs(first.transaction - second.transaction);
        boolean unused = first.transaction == 0 && second.transaction == 0;
        // The older meta page may be stale, as long as it is certain which meta page is newer.
        boolean consecutive = difference == 1 || (difference % 2 == 1 && newest.transaction == lastCommit);
        if (second.pageBytes != first.pageBytes || !(unused || (first.transaction % 2 == 0 && consecutive))) {
            throw new DamagedPageException(
                    0,
                    "says transaction " + first.transaction + ", but page 1 says transaction " + second.transaction
                            + ": one of the two is damaged");
        }
        if (newest.transaction < lastCommit) {
            throw new DamagedPageException(
                    newest.number,
                    "is from transaction " + newest.transaction + ", older than transaction " + lastCommit);
        }
        return newest;
    }

    private static LmdbMetaPage read(LmdbPageFile file, long number) throws IOException, DamagedPageException {
        LmdbPage page = new LmdbPage(BYTES);
        file.read(number, page.bytes);
        byte[] bytes = page.bytes;
        int pageBytes = LmdbPage.intAt(bytes, FREE);
        if (page.number() != number
                || page.kind() != LmdbPage.META
                || LmdbPage.intAt(bytes, AT) != MAGIC
                || LmdbPage.intAt(bytes, AT + 4) != VERSION
                || Integer.bitCount(pageBytes) != 1
                || pageBytes < MIN_PAGE_BYTES
                || pageBytes > MAX_PAGE_BYTES) {
            throw new DamagedPageException(number, "does not contain what LMDB writes there");
        }
        LmdbBTreeDescriptor freeList = LmdbBTreeDescriptor.read(bytes, FREE);
        LmdbBTreeDescriptor mainDatabase = LmdbBTreeDescriptor.read(bytes, NAMES);
        if (freeList.flags() != LmdbBTreeDescriptor.INTEGER_KEYS || mainDatabase.flags() != 0) {
            throw new DamagedPageException(number, "has the flags of another kind of database");
        }
        long pages = LmdbPage.longAt(bytes, LAST_PAGE) + 1;
        if (pages < META_PAGE_COUNT || pages > file.bytes() / pageBytes + MAX_UNWRITTEN_PAGES) {
            throw new DamagedPageException(number, "claims " + pages + " pages");
        }
        return new LmdbMetaPage(
                number, pageBytes, pages, LmdbPage.longAt(bytes, LAST_PAGE + 8), freeList, mainDatabase);
    }
}
