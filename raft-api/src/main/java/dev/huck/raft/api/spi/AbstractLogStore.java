package dev.huck.raft.api.spi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An optional base class for a log store that keeps its files in a directory. It checks arguments, holds the directory lock, and refuses changes to a
 * store that is closed or has failed.
 *
 * <p>The abstract methods are called with the write lock held. All but {@link #closeFiles} are called only while the
 * store is open and has not failed.
 */
public abstract class AbstractLogStore implements LogStore {
    private final Path path;
    private final LogDirectory directoryLock;
    // One thread makes all changes. The lock is for close(), which another thread may call.
    private final ReentrantLock writeLock = new ReentrantLock();
    private volatile boolean closed;
    private volatile @Nullable Throwable failure;

    /**
     * Takes ownership of the directory lock, which {@link #close} releases.
     *
     * @param path the name of the log in error messages
     */
    protected AbstractLogStore(Path path, LogDirectory directoryLock) {
        this.path = path;
        this.directoryLock = directoryLock;
    }

    /** Opens a store in a directory that is already locked. */
    public interface StoreOpener<T> {
        /** Returns the store, which owns the lock from then on. */
        T open(LogDirectory directoryLock) throws IOException;
    }

    /** Locks a directory and opens a store in it. Releases the lock if opening fails. */
    protected static <T> T lockAndOpen(Path directory, StoreOpener<T> opener) throws IOException {
        LogDirectory lock = LogDirectory.lock(directory);
        try {
            return opener.open(lock);
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    /** Appends entries that directly follow the last entry. */
    protected abstract void doAppend(List<LogEntry> entries) throws IOException;

    /** Removes the entries from the index {@code from} on. The log contains an entry with that index. */
    protected abstract void doTruncateSuffix(long from) throws IOException;

    /** Removes the entries up to and including the index {@code through}. The log contains an entry with that index. */
    protected abstract void doTruncatePrefix(long through) throws IOException;

    /** Implements {@link #reset}. */
    protected abstract void doReset(LogPosition base) throws IOException;

    /** Implements {@link #sync}. */
    protected abstract void doSync() throws IOException;

    /** Implements {@link #shrink}. */
    protected abstract boolean doShrink() throws IOException;

    /** Closes the store's files. Called once, before the directory is unlocked. */
    protected abstract void closeFiles() throws IOException;

    @Override
    public final void append(List<LogEntry> entries) throws IOException {
        write(() -> {
            last().checkFollowedBy(entries);
            doAppend(entries);
        });
    }

    @Override
    public final void truncateSuffix(long from) throws IOException {
        write(() -> {
            if (from <= base().index()) {
                throw new IllegalArgumentException("can't drop entry " + from + ": the base is " + base().index());
            }
            if (from <= last().index()) {
                doTruncateSuffix(from);
            }
        });
    }

    @Override
    public final void truncatePrefix(long through) throws IOException {
        write(() -> {
            if (through > last().index()) {
                throw new IllegalArgumentException("can't drop entry " + through + ": the last is " + last().index());
            }
            if (through > base().index()) {
                doTruncatePrefix(through);
            }
        });
    }

    @Override
    public final void reset(LogPosition base) throws IOException {
        write(() -> doReset(base));
    }

    @Override
    public final void sync() throws IOException {
        write(this::doSync);
    }

    @Override
    public final boolean shrink() throws IOException {
        writeLock.lock();
        try {
            checkWritable();
            return doShrink();
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public final void close() throws IOException {
        writeLock.lock();
        try {
            if (!closed) {
                closed = true;
                try (directoryLock) {
                    closeFiles();
                }
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Records a failed write or sync, after which the store refuses every change. A retry would be unsafe, because the
     * operating system may report success for data that it has dropped.
     */
    protected final void markFailed(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    /** Whether {@link #markFailed} has been called. */
    protected final boolean hasFailed() {
        return failure != null;
    }

    /** Throws an {@code IOException} if the store is closed. */
    protected final void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the log " + path + " is closed");
        }
    }

    /** An operation that changes the log's files. */
    public interface WriteOperation {
        /** Performs the operation. */
        void run() throws IOException;
    }

    private void write(WriteOperation operation) throws IOException {
        writeLock.lock();
        try {
            checkWritable();
            operation.run();
        } finally {
            writeLock.unlock();
        }
    }

    private void checkWritable() throws IOException {
        checkOpen();
        Throwable first = failure;
        if (first != null) {
            throw new IOException("the log has failed and accepts no more changes: " + first.getMessage(), first);
        }
    }
}
