package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The disk operations of the LMDB store. Tests override them to inject failures or to inspect the files. */
interface LmdbDiskOperations {
    /** The implementation that uses the real file system. */
    LmdbDiskOperations REAL = new LmdbDiskOperations() {};

    /** The minimum number of unused bytes in the data file for which the file is rewritten to shrink it. */
    default long minReclaimableBytes() {
        return 1 << 20;
    }

    /** Called after LMDB has opened its data file, and has initialised the file if it was new. */
    default void afterOpen(Path file) throws IOException {}

    /** Runs an action that ends in a commit to LMDB's file. */
    default <T> T commit(Path file, Supplier<T> work) throws IOException {
        T result = work.get();
        LogDirectory.flushDriveCache(file); // LMDB 0.9 syncs with a plain fsync on macOS.
        return result;
    }

    /** An action that syncs a file. */
    interface SyncAction {
        void run() throws IOException;
    }

    /** Syncs a file by running the given action. */
    default void sync(Path file, SyncAction sync) throws IOException {
        sync.run();
        LogDirectory.flushDriveCache(file);
    }

    /** Syncs a directory, so that its file names survive a power failure. */
    default void syncDirectory(Path directory) throws IOException {
        LogDirectory.sync(directory);
    }
}
