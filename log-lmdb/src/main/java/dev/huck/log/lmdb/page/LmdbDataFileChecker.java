package dev.huck.log.lmdb.page;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Checks all structures of a data file that LMDB trusts without checking. The log's own records are not checked here:
 * they have checksums, and LMDB does not interpret them.
 */
public final class LmdbDataFileChecker {
    private LmdbDataFileChecker() {}

    /**
     * Checks a data file that is not open in LMDB.
     *
     * @param path a data file that is not empty
     * @param lastCommit the id of a transaction that was certainly on disk; 0 if unknown
     * @throws DamagedPageException if LMDB must not open the file; the message names the page
     * @throws IOException if the file can't be read
     */
    public static void check(Path path, long lastCommit) throws IOException, DamagedPageException {
        try (LmdbPageFile file = new LmdbPageFile(path)) {
            LmdbMetaPage meta = LmdbMetaPage.newest(file, lastCommit);
            BitSet usedPages = LmdbFreeListReader.walk(file, meta);
            for (LmdbBTreeDescriptor tree : trees(file, meta, usedPages)) {
                new LmdbBTreeChecker(file, meta, usedPages, tree, new RecordChecker()).walk();
            }
            if (usedPages.cardinality() + LmdbMetaPage.META_PAGE_COUNT != meta.pages()) {
                throw new DamagedPageException(
                        meta.number(),
                        "claims " + meta.pages() + " pages, but "
                                + (usedPages.cardinality() + LmdbMetaPage.META_PAGE_COUNT) + " are free or in use");
            }
        }
    }

    private static List<LmdbBTreeDescriptor> trees(LmdbPageFile file, LmdbMetaPage meta, BitSet usedPages)
            throws IOException, DamagedPageException {
        List<LmdbBTreeDescriptor> trees = new ArrayList<>();
        new LmdbBTreeChecker(file, meta, usedPages, meta.mainDatabase(), (leaf, node) -> {
                    boolean isTree = leaf.flags(node) == LmdbPage.IS_DATABASE
                            && leaf.dataBytes(node) == LmdbBTreeDescriptor.BYTES;
                    LmdbBTreeDescriptor tree = isTree ? LmdbBTreeDescriptor.read(leaf.bytes, leaf.keyEnd(node)) : null;
                    if (tree == null || tree.flags() != 0) {
                        throw new DamagedPageException(leaf.number(), "has a damaged database record");
                    }
                    trees.add(tree);
                })
                .walk();
        return trees;
    }

    /** Checks the flags of each record in a database, and that all keys have the same length. */
    private static final class RecordChecker implements LmdbBTreeChecker.RecordVisitor {
        private int keyBytes;

        @Override
        public void record(LmdbPage leaf, int node) throws DamagedPageException {
            int found = leaf.keyEnd(node) - leaf.keyBegin(node);
            if ((leaf.flags(node) & ~LmdbPage.IS_OVERFLOW) != 0 || found == 0 || (keyBytes != 0 && keyBytes != found)) {
                throw new DamagedPageException(leaf.number(), "has a damaged record");
            }
            keyBytes = found;
        }
    }
}
