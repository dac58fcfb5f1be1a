package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** The disk operations of the segment store. Tests override them to inject failures or to inspect the files. */
interface SegmentDiskOperations {
    /** The implementation that uses the real file system. */
    SegmentDiskOperations REAL = new SegmentDiskOperations() {};

    /**
     * Writes bytes at the file's current position.
     *
     * @param synced whether the file was opened so that each write is on disk when it returns
     */
    default void write(Path path, RandomAccessFile file, byte[] bytes, int length, boolean synced) throws IOException {
        file.write(bytes, 0, length);
        if (synced) {
            LogDirectory.flushDriveCache(path);
        }
    }

    /** Makes a file's content and length survive a power failure. Not affected by interrupts. */
    default void sync(Path path, RandomAccessFile file) throws IOException {
        file.getFD().sync();
        LogDirectory.flushDriveCache(path);
    }

    /** Syncs a directory, so that its file names survive a power failure. */
    default void syncDirectory(Path directory) throws IOException {
        LogDirectory.sync(directory);
    }

    /** Creates an empty file. */
    default void create(Path file) throws IOException {
        Files.createFile(file);
    }

    /** Renames a file atomically. */
    default void rename(Path from, Path to) throws IOException {
        Files.move(from, to);
    }

    /** Truncates a file. */
    default void truncate(Path path, RandomAccessFile file, long length) throws IOException {
        file.setLength(length);
    }

    /** Deletes a file if it exists. */
    default void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }
}
