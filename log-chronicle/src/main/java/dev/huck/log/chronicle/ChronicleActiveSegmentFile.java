package dev.huck.log.chronicle;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Direct access to the newest segment's file, beside Chronicle's memory map. It syncs the file, because Chronicle's own
 * sync does not report failures. It also allocates disk space before Chronicle writes, so that a full disk causes an
 * exception here and not a delayed JVM error in the memory map.
 */
final class ChronicleActiveSegmentFile implements Closeable {
    private static final int CHUNK_BYTES = 1 << 20;

    // Linux may cache each write as one page of that size, and syncs a mapped page as a whole.
    private static final byte[] ZEROS = new byte[32 << 10];

    // Extra space for the index pages that Chronicle may write beside a record.
    private static final int INDEX_PAGE_RESERVE_BYTES = 256 << 10;

    private final Path path;
    private final ChronicleDiskOperations disk;

    // Opened before anything is synced, because a descriptor only reports errors that occur after it was opened.
    private final RandomAccessFile file;
    private FileChannel channel;
    private long allocatedBytes;

    ChronicleActiveSegmentFile(Path path, ChronicleDiskOperations disk) throws IOException {
        this.path = path;
        this.disk = disk;
        this.file = new RandomAccessFile(path.toFile(), "rw");
        this.channel = open();
    }

    private FileChannel open() throws IOException {
        return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /**
     * Allocates disk space for the next record by writing zeros.
     *
     * @param end the offset at which the written data ends
     * @param bytes the size of the record
     */
    void preallocate(long end, int bytes) throws IOException {
        allocatedBytes = Math.max(allocatedBytes, end);
        while (allocatedBytes < end + bytes + INDEX_PAGE_RESERVE_BYTES) {
            file.seek(allocatedBytes);
            for (int written = 0; written < CHUNK_BYTES; written += ZEROS.length) {
                file.write(ZEROS);
            }
            allocatedBytes += CHUNK_BYTES;
            disk.afterWrite();
        }
    }

    /** Truncates the file at an offset, which removes preallocated space and any torn write. */
    void truncate(long end) throws IOException {
        file.setLength(Math.min(end, file.length()));
        disk.afterWrite();
    }

    /** Syncs the file's content, even if the calling thread is interrupted. */
    void sync(boolean metadata) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            if (!channel.isOpen()) {
                channel = open();
            }
            disk.force(path, channel, metadata);
        } catch (ClosedByInterruptException e) {
            // The interrupt may have hidden a disk error. The second file descriptor still reports that error.
            interrupted = true;
            disk.forceUninterruptibly(path, file);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            file.close();
        }
    }
}
