package dev.huck.raft.testkit.log;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Must be notified of every disk operation of a store, so that the tests can simulate a crash after each of them, or
 * let one fail. The store gets it from {@link WatchedStores}.
 *
 * <p>It reads the files itself, so it also sees writes through memory maps. Changes that a store does not report, such
 * as creating its lock file, count as part of the next operation.
 *
 * <p><b>Threading.</b> Call it on the thread that does the operation, while nothing else changes the directory.
 */
public interface DiskSteps {

    /**
     * Call this before something is written, created, renamed or deleted.
     *
     * @throws IOException if the operation should fail: do not execute it, but handle this exception as if it had
     *     failed
     */
    void beforeChange() throws IOException;

    /** Call this after the change. Everything that differs counts as written by it. */
    void afterChange();

    /**
     * Call this after part of a file was written. For stores that see only the result of several writes, for example by
     * a library: report the parts one by one afterwards, in the order in which they were written.
     *
     * @param file in the store's directory
     * @param from offset of the first byte
     * @param to offset after the last byte
     */
    void written(Path file, long from, long to);

    /**
     * Call this before a file or directory is synced.
     *
     * @param path a path in the store's directory, or the directory itself
     * @throws IOException if the operation should fail: do not execute it, but handle this exception as if it had
     *     failed
     */
    void beforeSync(Path path) throws IOException;

    /**
     * Call this after the sync of a file's content and length, or of the names in a directory.
     *
     * @param path the same path
     */
    void afterSync(Path path);
}
