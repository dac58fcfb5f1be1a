package dev.huck.log.lmdb.page;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Finds the intact records in an LMDB data file with damaged pages.
 *
 * <p>Every page that is not free is in use. With an intact free list, leaf pages can be found without following branch
 * pages, so a damaged page loses only its own records. Free pages are skipped, because they are full of stale records.
 */
public final class Rescue implements Closeable {
    private final PageFile file;
    private final Meta meta;
    private final Page page;
    private final BitSet leaves = new BitSet();

    /** Receives the salvaged records. */
    public interface Sink {
        /**
         * Receives a record, which may belong to any database in the file.
         *
         * @param key a copy of the record's key
         * @param value a copy of the record's value; only a checksum can tell whether it is intact
         * @throws IOException to stop the salvage
         */
        void record(byte[] key, byte[] value) throws IOException;
    }

    private Rescue(PageFile file, Meta meta) {
        this.file = file;
        this.meta = meta;
        this.page = new Page(meta.pageBytes());
    }

    /**
     * Opens a data file and finds the leaf pages that are in use.
     *
     * @param path the data file, which must not be open in LMDB
     * @param lastCommit as for {@link FileCheck#check}
     * @throws DamagedPageException if it is uncertain which pages are in use
     * @throws IOException if the file can't be read
     */
    public static Rescue open(Path path, long lastCommit) throws IOException, DamagedPageException {
        PageFile file = new PageFile(path);
        boolean opened = false;
        try {
            Meta meta = Meta.newest(file, lastCommit);
            Rescue rescue = new Rescue(file, meta);
            rescue.findLeaves(FreePages.walk(file, meta));
            opened = true;
            return rescue;
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    /** Returns the id of the file's last transaction. */
    public long transaction() {
        return meta.transaction();
    }

    /**
     * Passes all intact records to a sink, in no particular order. If a page write was lost, stale records may be among
     * them.
     *
     * @throws IOException if the file can't be read, or if the sink throws it
     */
    public void records(Sink sink) throws IOException {
        for (int number = leaves.nextSetBit(0); number >= 0; number = leaves.nextSetBit(number + 1)) {
            if (isPage(number, Page.LEAF)) {
                for (int i = 0; i < page.nodes(); i++) {
                    record(page.node(i), sink);
                }
            }
        }
    }

    private void record(int node, Sink sink) throws IOException {
        if ((page.flags(node) & ~Page.IS_LONG) == 0) {
            byte[] value;
            try {
                value = file.value(page, node);
            } catch (DamagedPageException e) {
                return; // The record is lost, because its overflow pages are damaged.
            }
            sink.record(Arrays.copyOfRange(page.bytes, page.keyBegin(node), page.keyEnd(node)), value);
        }
    }

    /**
     * Finds the leaf pages in use. Overflow pages are excluded, because clients control their content and could make
     * them look like leaves.
     */
    private void findLeaves(BitSet free) throws IOException {
        BitSet longValues = new BitSet();
        for (int number = free.nextClearBit(Meta.PAGES);
                number < meta.pages();
                number = free.nextClearBit(number + 1)) {
            if (isPage(number, Page.LEAF)) {
                leaves.set(number);
                for (int i = 0; i < page.nodes(); i++) {
                    int node = page.node(i);
                    if (page.flags(node) == Page.IS_LONG) {
                        long bytes = Page.HEADER_BYTES + page.dataBytes(node);
                        add(longValues, page.longValue(node), (bytes - 1) / meta.pageBytes() + 1);
                    }
                }
            } else if (page.number() == number && page.kind() == Page.LONG_VALUE) {
                add(longValues, number, page.pages());
            }
        }
        leaves.andNot(longValues);
    }

    private void add(BitSet longValues, long first, long count) {
        if (meta.has(first, count)) {
            longValues.set((int) first, (int) (first + count));
        }
    }

    private boolean isPage(int number, int kind) throws IOException {
        try {
            file.read(number, page.bytes);
            page.check(number, kind);
            return true;
        } catch (DamagedPageException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
