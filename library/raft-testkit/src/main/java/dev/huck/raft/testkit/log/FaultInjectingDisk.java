package dev.huck.raft.testkit.log;

import dev.huck.raft.testkit.log.disk.DirectoryCrashModel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * Tracks the directory of a store that reports its disk operations. It knows which files a crash would leave at any
 * moment, and can make one operation fail.
 */
final class FaultInjectingDisk implements DiskSteps {
    /** The message of injected failures. */
    static final String FAILURE = "Input/output error (of the test)";

    private static final int NEVER = Integer.MAX_VALUE;

    private final Path directory;
    private final DirectoryCrashModel state;
    private final DiskOperationListener listener;
    private int startedOperations;
    private int failing = NEVER;

    /** Is called after each disk operation, from within the store's code. */
    interface DiskOperationListener {
        /** A listener that ignores all operations. */
        DiskOperationListener NONE = (state, written) -> {};

        /**
         * Called when a disk operation is complete.
         *
         * @param state computes the files that a crash would leave now
         * @param written true if the operation was a change, false if it was a sync
         */
        void step(DirectoryCrashModel state, boolean written);
    }

    /**
     * @param directory the store's directory
     * @param state the directory's contents
     */
    FaultInjectingDisk(Path directory, DirectoryCrashModel state, DiskOperationListener listener) {
        this.directory = directory;
        this.state = state;
        this.listener = listener;
    }

    /**
     * Makes one disk operation fail, but no later one, because an operating system may report success after a failed
     * write.
     */
    void fail(int step) {
        failing = step;
    }

    /** How many operations the store has started, including failed ones. */
    int startedOperations() {
        return startedOperations;
    }

    /** Whether the chosen operation has failed. */
    boolean hasFailed() {
        return failing < startedOperations;
    }

    DirectoryCrashModel state() {
        return state;
    }

    private boolean fails() {
        return startedOperations++ == failing;
    }

    @Override
    public void beforeChange() throws IOException {
        if (fails()) {
            throw new IOException(FAILURE);
        }
    }

    @Override
    public void afterChange() {
        if (rescan()) {
            listener.step(state, true);
        }
    }

    /**
     * Rereads the directory and returns whether it has changed, which also detects changes that the store did not
     * report.
     */
    private boolean rescan() {
        try {
            return state.rescan(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void written(Path file, long from, long to) {
        boolean changed;
        try {
            changed = state.rescan(directory, file, from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (changed) {
            listener.step(state, true);
        }
    }

    @Override
    public void beforeSync(Path path) throws IOException {
        if (rescan()) {
            listener.step(state, true);
        }
        if (fails()) {
            state.failSync(directory, path);
            throw new IOException(FAILURE);
        }
    }

    @Override
    public void afterSync(Path path) {
        state.sync(directory, path);
        listener.step(state, false);
    }
}
