package dev.huck.log.lmdb.page;

/**
 * The root page and the size of one LMDB database, which is a B-tree.
 *
 * @param flags the database's flags, which describe its keys and values
 * @param depth the number of page levels; 0 if the database is empty
 * @param branches the number of branch pages
 * @param leaves the number of leaf pages
 * @param longPages the number of overflow pages
 * @param records the number of records
 * @param root the number of the root page
 */
record Tree(int flags, int depth, long branches, long leaves, long longPages, long records, long root) {
    static final int BYTES = 48;

    /** The root page number of an empty database. */
    static final long NO_PAGE = -1;

    /** The flag of a database whose keys are integers in native byte order. */
    static final int NUMBERED = 8;

    static Tree read(byte[] bytes, int at) {
        return new Tree(
                Page.shortAt(bytes, at + 4),
                Page.shortAt(bytes, at + 6),
                Page.longAt(bytes, at + 8),
                Page.longAt(bytes, at + 16),
                Page.longAt(bytes, at + 24),
                Page.longAt(bytes, at + 32),
                Page.longAt(bytes, at + 40));
    }
}
