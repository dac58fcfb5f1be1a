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
public final class FileCheck {
    private FileCheck() {}

    /**
     * Checks a data file that is not open in LMDB.
     *
     * @param path a data file that is not empty
     * @param lastCommit the id of a transaction that was certainly on disk; 0 if unknown
     * @throws DamagedPageException if LMDB must not open the file; the message names the page
     * @throws IOException if the file can't be read
     */
    public static void check(Path path, long lastCommit) throws IOException, DamagedPageException {
        try (PageFile file = new PageFile(path)) {
            Meta meta = Meta.newest(file, lastCommit);
            BitSet taken = FreePages.walk(file, meta);
            for (Tree tree : trees(file, meta, taken)) {
                new TreeWalk(file, meta, taken, tree, new Records()).walk();
            }
            if (taken.cardinality() + Meta.PAGES != meta.pages()) {
                throw new DamagedPageException(
                        meta.number(),
                        "claims " + meta.pages() + " pages, but " + (taken.cardinality() + Meta.PAGES)
                                + " are free or in use");
            }
        }
    }

    private static List<Tree> trees(PageFile file, Meta meta, BitSet taken) throws IOException, DamagedPageException {
        List<Tree> trees = new ArrayList<>();
        new TreeWalk(file, meta, taken, meta.names(), (leaf, node) -> {
                    boolean isTree = leaf.flags(node) == Page.IS_TREE && leaf.dataBytes(node) == Tree.BYTES;
                    Tree tree = isTree ? Tree.read(leaf.bytes, leaf.keyEnd(node)) : null;
                    if (tree == null || tree.flags() != 0) {
                        throw new DamagedPageException(leaf.number(), "has a damaged database record");
                    }
                    trees.add(tree);
                })
                .walk();
        return trees;
    }

    /** Checks the flags of each record in a database, and that all keys have the same length. */
    private static final class Records implements TreeWalk.Visitor {
        private int keyBytes;

        @Override
        public void record(Page leaf, int node) throws DamagedPageException {
            int found = leaf.keyEnd(node) - leaf.keyBegin(node);
            if ((leaf.flags(node) & ~Page.IS_LONG) != 0 || found == 0 || (keyBytes != 0 && keyBytes != found)) {
                throw new DamagedPageException(leaf.number(), "has a damaged record");
            }
            keyBytes = found;
        }
    }
}
