package dev.huck.log.lmdb;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A small file that records the id of a transaction that is certainly on disk. It reveals losses that LMDB hides: LMDB
 * treats an empty data file as new, and falls back to the previous transaction if the latest meta page is damaged or
 * was never written.
 *
 * <p>The file is written after each commit but not synced. A power failure may leave an earlier id, which detects fewer
 * losses, but never a later id.
 *
 * <p>Content: format version (1 byte), CRC32C of the id (4), transaction id (8).
 */
final class LmdbLastTransactionFile implements Closeable {
    /** The name of the file in the log's directory. */
    static final String FILE = "last-commit";

    private static final byte FORMAT = 1;
    private static final int BYTES = 1 + Integer.BYTES + Long.BYTES;

    // The file is not opened as a FileChannel, because interrupting the writing thread would close a channel.
    private final RandomAccessFile file;
    private final Path directory;
    private final LmdbDiskOperations disk;
    private long transaction;

    private LmdbLastTransactionFile(Path directory, LmdbDiskOperations disk, RandomAccessFile file, long transaction) {
        this.disk = disk;
        this.directory = directory;
        this.file = file;
        this.transaction = transaction;
    }

    /**
     * Creates the file if it is missing. Its existence identifies a directory as a log, so it is created before any
     * other file.
     */
    static void create(Path directory) throws IOException {
        open(directory, LmdbDiskOperations.REAL).close();
    }

    /**
     * Returns the recorded transaction id, or 0 if there is none or the file is damaged. With 0, no loss is detected.
     */
    static long read(Path directory) throws IOException {
        try (LmdbLastTransactionFile last = open(directory, LmdbDiskOperations.REAL)) {
            return last.transaction;
        }
    }

    static LmdbLastTransactionFile open(Path directory, LmdbDiskOperations disk) throws IOException {
        RandomAccessFile file = new RandomAccessFile(directory.resolve(FILE).toFile(), "rw");
        boolean opened = false;
        try {
            byte[] record = new byte[(int) Math.min(BYTES, file.length())];
            file.readFully(record);
            LmdbLastTransactionFile last = new LmdbLastTransactionFile(directory, disk, file, decode(record));
            opened = true;
            return last;
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    /**
     * Makes the name of LMDB's data file durable before the first transaction id is recorded; otherwise the id could
     * claim after a crash that the data file was lost. Call this before the first change, because a failure after a
     * commit would come too late.
     */
    void beforeFirstCommit() throws IOException {
        if (transaction == 0) {
            disk.syncDirectory(directory);
        }
    }

    /** Records the id of a transaction that is on disk, unless a later id is already recorded. */
    void advanceTo(long newTransaction) throws IOException {
        if (newTransaction > transaction) {
            write(newTransaction);
        }
    }

    /**
     * Records and syncs the transaction id of a new data file, before that file replaces the old data file. With the
     * old id, the new file would seem to have lost transactions.
     */
    void resetTo(long newTransaction) throws IOException {
        write(newTransaction);
        disk.sync(directory.resolve(FILE), file.getFD()::sync);
    }

    private void write(long newTransaction) throws IOException {
        file.seek(0);
        file.write(encode(newTransaction));
        transaction = newTransaction;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static byte[] encode(long transaction) {
        return ByteBuffer.allocate(BYTES)
                .put(FORMAT)
                .putInt(checksum(transaction))
                .putLong(transaction)
                .array();
    }

    private static long decode(byte[] record) {
        if (record.length < BYTES || record[0] != FORMAT) {
            return 0;
        }
        ByteBuffer buffer = ByteBuffer.wrap(record, 1, BYTES - 1);
        int stored = buffer.getInt();
        long transaction = buffer.getLong();
        return stored == checksum(transaction) ? transaction : 0;
    }

    private static int checksum(long transaction) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, transaction));
        return (int) crc.getValue();
    }
}
