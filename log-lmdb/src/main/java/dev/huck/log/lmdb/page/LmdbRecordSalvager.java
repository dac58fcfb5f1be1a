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
public final class LmdbRecordSalvager implements Closeable {
    private final LmdbPageFile file;
    private final LmdbMetaPage meta;
    private final LmdbPage page;
    private final BitSet leaves = new BitSet();

    /** Receives the salvaged records. */
    public interface RecordSink {
        /**
         * Receives a record, which may belong to any database in the file.
         *
         * @param key a copy of the record's key
         * @param value a copy of the record's value; only a checksum can tell whether it is intact
         * @throws IOException to stop the salvage
         */
        void record(byte[] key, byte[] value) throws IOException;
    }

    private LmdbRecordSalvager(LmdbPageFile file, LmdbMetaPage meta) {
        this.file = file;
        this.meta = meta;
        this.page = new LmdbPage(meta.pageBytes());
    }

    /**
     * Opens a data file and finds the leaf pages that are in use.
     *
     * @param path the data file, which must not be open in LMDB
     * @param lastCommit as for {@link LmdbDataFileChecker#check}
     * @throws DamagedPageException if it is uncertain which pages are in use
     * @throws IOException if the file can't be read
     */
    public static LmdbRecordSalvager open(Path path, long lastCommit) throws IOException, DamagedPageException {
        LmdbPageFile file = new LmdbPageFile(path);
        boolean opened = false;
        try {
            LmdbMetaPage meta = LmdbMetaPage.newest(file, lastCommit);
            LmdbRecordSalvager rescue = new LmdbRecordSalvager(file, meta);
            rescue.findLeaves(LmdbFreeListReader.walk(file, meta));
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
    public void forEachRecord(RecordSink sink) throws IOException {
        for (int number = leaves.nextSetBit(0); number >= 0; number = leaves.nextSetBit(number + 1)) {
            if (isPage(number, LmdbPage.LEAF)) {
                for (int i = 0; i < page.nodes(); i++) {
                    record(page.node(i), sink);
                }
            }
        }
    }

    private void record(int node, RecordSink sink) throws IOException {
        if ((page.flags(node) & ~LmdbPage.IS_OVERFLOW) == 0) {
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
        BitSet overflowPages = new BitSet();
        for (int number = free.nextClearBit(LmdbMetaPage.META_PAGE_COUNT);
                number < meta.pages();
                number = free.nextClearBit(number + 1)) {
            if (isPage(number, LmdbPage.LEAF)) {
                leaves.set(number);
                for (int i = 0; i < page.nodes(); i++) {
                    int node = page.node(i);
                    if (page.flags(node) == LmdbPage.IS_OVERFLOW) {
                        long bytes = LmdbPage.HEADER_BYTES + page.dataBytes(node);
                        add(overflowPages, page.firstOverflowPage(node), (bytes - 1) / meta.pageBytes() + 1);
                    }
                }
            } else if (page.number() == number && page.kind() == LmdbPage.OVERFLOW) {
                add(overflowPages, number, page.pages());
            }
        }
        leaves.andNot(overflowPages);
    }

    private void add(BitSet overflowPages, long first, long count) {
        if (meta.containsDataPages(first, count)) {
            overflowPages.set((int) first, (int) (first + count));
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
