package dev.huck.log.lmdb.page;

/**
 * The root page and the size of one LMDB database, which is a B-tree.
 *
 * @param flags the database's flags, which describe its keys and values
 * @param depth the number of page levels; 0 if the database is empty
 * @param branches the number of branch pages
 * @param leaves the number of leaf pages
 * @param overflowPages the number of overflow pages
 * @param records the number of records
 * @param root the number of the root page
 */
record LmdbBTreeDescriptor(
        int flags, int depth, long branches, long leaves, long overflowPages, long records, long root) {
    static final int BYTES = 48;

    /** The root page number of an empty database. */
    static final long NO_PAGE = -1;

    /** The flag of a database whose keys are integers in native byte order. */
    static final int INTEGER_KEYS = 8;

    static LmdbBTreeDescriptor read(byte[] bytes, int at) {
        return new LmdbBTreeDescriptor(
                LmdbPage.shortAt(bytes, at + 4),
                LmdbPage.shortAt(bytes, at + 6),
                LmdbPage.longAt(bytes, at + 8),
                LmdbPage.longAt(bytes, at + 16),
                LmdbPage.longAt(bytes, at + 24),
                LmdbPage.longAt(bytes, at + 32),
                LmdbPage.longAt(bytes, at + 40));
    }
}
