package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.LogDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** The disk operations of the log writer. Tests override them to inject failures or to inspect the files. */
interface ChronicleDiskOperations {
    /** The implementation that uses the real file system. */
    ChronicleDiskOperations REAL = new ChronicleDiskOperations() {};

    /** Called after each write. The write itself can't be intercepted, because the files are memory-mapped. */
    default void afterWrite() throws IOException {}

    /** Makes a file's content survive a power failure. */
    default void force(Path path, FileChannel file, boolean metadata) throws IOException {
        file.force(metadata);
    }

    /**
     * Repeats an interrupted sync through a file descriptor that was already open and is not affected by interrupts.
     */
    default void forceUninterruptibly(Path path, RandomAccessFile file) throws IOException {
        file.getFD().sync();
        LogDirectory.flushDriveCache(path);
    }

    /** Syncs a directory, so that its file names survive a power failure. */
    default void syncDirectory(Path directory) throws IOException {
        LogDirectory.sync(directory);
    }

    /** Deletes a file if it exists. */
    default void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    /** Returns the number of free bytes on the directory's file system. */
    default long usableSpace(Path directory) throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }
}
