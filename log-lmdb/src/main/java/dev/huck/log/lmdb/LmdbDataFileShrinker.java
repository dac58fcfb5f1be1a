package dev.huck.log.lmdb;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.PutFlags;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * Copies a log to a smaller data file, because LMDB never shrinks its files. The copy is written in chunks, between
 * which the log may change, and then replaces the original. A crash leaves either the original or the copy, complete.
 */
final class LmdbDataFileShrinker implements Closeable {
    private static final String FOLDER = "smaller";

    private static final int CHUNK_BYTES = 1 << 20;

    /**
     * Limits the extra chunks for entries appended during the copy: copying a log that grows just as fast would never
     * end.
     */
    private static final long MAX_EXTRA_CHUNKS = 100;

    private final LmdbEnvironment log;
    private final LmdbEnvironment copy;
    private final Path folder;
    private final LmdbEntryCodec entryCodec;
    private final LmdbLogBoundsCodec boundsCodec;

    /** The index of the first entry that has not been copied. */
    private long next;

    private long chunksLeft;

    /** Deletes the leftovers of an earlier attempt and creates the new data file. */
    LmdbDataFileShrinker(LmdbEnvironment log) throws IOException {
        this.log = log;
        this.folder = log.directory().resolve(FOLDER);
        this.entryCodec = new LmdbEntryCodec(log.file());
        this.boundsCodec = new LmdbLogBoundsCodec(log.file());
        this.chunksLeft = 2 * usedBytes(log) / CHUNK_BYTES + MAX_EXTRA_CHUNKS;
        StagingDirectory.createEmpty(folder);
        this.copy = LmdbEnvironment.open(folder, log.disk(), Durability.LOW, LmdbEnvironment.MAP_SIZE);
    }

    /** Whether a new data file would save much space, and the disk has enough free space to write it. */
    static boolean isWorthwhile(LmdbEnvironment log) throws IOException {
        long used = usedBytes(log);
        return log.sizeInBytes() > 2 * used + log.disk().minReclaimableBytes()
                && Files.getFileStore(log.directory()).getUsableSpace() > 2 * used;
    }

    private static long usedBytes(LmdbEnvironment log) throws IOException {
        return log.read(transaction ->
                bytes(log.entries().stat(transaction)) + bytes(log.meta().stat(transaction)));
    }

    private static long bytes(Stat stat) {
        return (stat.branchPages + stat.leafPages + stat.overflowPages) * stat.pageSize;
    }

    /** Deletes an unfinished copy that a crashed process may have left in a log's directory. */
    static void deleteLeftovers(Path directory) throws IOException {
        StagingDirectory.delete(directory.resolve(FOLDER));
    }

    /** Notes that the entries from an index on were truncated, so that their replacements are copied. */
    void onSuffixTruncated(long from) {
        next = Math.min(next, from);
    }

    /**
     * Copies the next chunk of entries.
     *
     * @param stored the current bounds of the log
     * @return whether there is more to copy; if not, the new file equals the log
     * @throws IOException if copying fails, or if the log grows as fast as it is copied
     */
    boolean copyChunk(LmdbLogState stored) throws IOException {
        chunksLeft--;
        if (chunksLeft < 0) {
            throw new IOException("the log grows as fast as it is copied; try again when there are fewer writes");
        }
        long first = Math.max(next, stored.base().index() + 1);
        long copied = log.read(source -> copy.write(target -> {
            try (LmdbEntryCursor records = new LmdbEntryCursor(copy, entryCodec, stored.terms(), target)) {
                // Removes the entries that were truncated or compacted since the previous chunk.
                records.deleteFrom(first);
                records.deleteThrough(
                        stored.base().index(), Long.MAX_VALUE, stored.last().index());
            }
            boundsCodec.put(copy.meta(), target, stored);
            return copyChunk(source, target, first);
        }));
        next = copied;
        return copied <= stored.last().index();
    }

    /**
     * Copies records with intact headers. Returns the next index to copy, or {@code Long.MAX_VALUE} if all are copied.
     */
    private long copyChunk(Txn<ByteBuffer> source, Txn<ByteBuffer> target, long first) {
        long bytes = 0;
        try (Cursor<ByteBuffer> cursor = log.entries().openCursor(source)) {
            for (boolean more = cursor.get(entryCodec.key(first), GetOp.MDB_SET_RANGE);
                    more;
                    more = cursor.seek(SeekOp.MDB_NEXT)) {
                long index = entryCodec.index(cursor.key());
                if (hasIntactHeader(index, cursor.val())) {
                    if (bytes >= CHUNK_BYTES) {
                        return index;
                    }
                    copy.entries().put(target, cursor.key(), cursor.val(), PutFlags.MDB_APPEND);
                    bytes += cursor.val().remaining();
                }
            }
        }
        return Long.MAX_VALUE;
    }

    /** Whether a record's key and header are intact. Copying a damaged key would violate the key order. */
    private boolean hasIntactHeader(long index, ByteBuffer value) {
        try {
            entryCodec.term(index, value);
            return true;
        } catch (CorruptLogException e) {
            return false;
        }
    }

    /** Replaces the log's data file with the copy. The log must not have changed since the last chunk. */
    void replaceOriginal() throws IOException {
        long transaction;
        try {
            copy.sync();
            transaction = copy.lastTransaction();
        } finally {
            copy.close();
        }
        log.replaceFile(folder.resolve(LmdbEnvironment.DATA_FILE), transaction);
        deleteLeftovers(log.directory());
    }

    /** Discards the unfinished copy. */
    @Override
    public void close() throws IOException {
        copy.close();
        deleteLeftovers(log.directory());
    }
}
