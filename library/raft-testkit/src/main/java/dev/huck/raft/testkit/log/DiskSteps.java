package dev.huck.raft.testkit.log;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A listener that a log store under test must notify of every disk operation, so that the tests can simulate a crash
 * after each operation, or make one fail. The store gets the listener from {@link WatchedStores}.
 *
 * <p>The listener reads the files itself, so it also sees writes through memory maps. Changes that a store does not
 * report, such as creating its lock file, count as part of the next operation.
 *
 * <p><b>Threading.</b> Call the listener on the thread that does the operation, while no other thread changes the
 * directory.
 */
public interface DiskSteps {

    /**
     * Call this before a file is written, created, renamed or deleted.
     *
     * @throws IOException if the operation should fail: do not execute it, but handle this exception as if it had
     *     failed
     */
    void beforeChange() throws IOException;

    /** Call this after the change. Every difference in the directory counts as written by that change. */
    void afterChange();

    /**
     * Call this after part of a file was written. For stores that see only the result of several writes, for example by
     * a library: report the parts one by one afterwards, in the order in which they were written.
     *
     * @param file a file in the store's directory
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
     * @param path the path that was passed to {@link #beforeSync}
     */
    void afterSync(Path path);
}
