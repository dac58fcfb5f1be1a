package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The disk operations of the segment store. Tests override them to inject failures or to inspect the files. */
interface SegmentDiskOperations {
    /** The implementation that uses the real file system. */
    SegmentDiskOperations REAL = new SegmentDiskOperations() {};

    /** Writes bytes at an offset. */
    default void write(SegmentFile file, long offset, byte[] bytes, int length) throws IOException {
        file.write(offset, bytes, length);
        if (file.syncsEachWrite()) {
            LogDirectory.flushDriveCache(file.path());
        }
    }

    /** Makes a file's content and length survive a power failure. Not affected by interrupts. */
    default void sync(SegmentFile file) throws IOException {
        file.sync();
        LogDirectory.flushDriveCache(file.path());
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
    default void truncate(SegmentFile file, long length) throws IOException {
        file.truncate(length);
    }

    /** Deletes a file if it exists. */
    default void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }
}
