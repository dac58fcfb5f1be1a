package dev.huck.tables.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Records RocksDB's sequence number after each synced batch. RocksDB's recovery ends silently at the first bad record of its log. If it
 * ends before this number, the cause is damage, and not a torn write.
 *
 * <p>The file is never synced. It is written after the batch is durable, so after a power failure its number can only be too low.
 */
final class SyncedSequenceFile implements Closeable {
    static final String NAME = "SYNCED";

    private static final int LENGTH = Long.BYTES + Integer.BYTES;

    /** Not a channel, which an interrupt of the writing thread would close. */
    private final RandomAccessFile file;

    SyncedSequenceFile(Path folder) throws IOException {
        file = new RandomAccessFile(folder.resolve(NAME).toFile(), "rw");
    }

    /** Returns the recorded number, or 0 if the file is missing or torn. */
    static long read(Path folder) throws IOException {
        Path path = folder.resolve(NAME);
        if (!Files.exists(path) || Files.size(path) != LENGTH) {
            return 0;
        }
        byte[] content = Files.readAllBytes(path);
        long sequence = ByteBuffer.wrap(content).getLong();
        return Arrays.equals(content, encode(sequence)) ? sequence : 0;
    }

    void write(long sequence) throws IOException {
        file.seek(0);
        file.write(encode(sequence));
    }

    private static byte[] encode(long sequence) {
        ByteBuffer content = ByteBuffer.allocate(LENGTH).putLong(sequence);
        CRC32C checksum = new CRC32C();
        checksum.update(content.array(), 0, Long.BYTES);
        return content.putInt((int) checksum.getValue()).array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
