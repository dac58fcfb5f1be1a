package dev.huck.example.clone.command.dump;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The permit to send one dump. A dump keeps the old version of all data that changes meanwhile, so a process sends few dumps at a time,
 * and aborts them when its memory is short. Thread-safe.
 */
public final class RunningDump implements AutoCloseable {
    public static final int MAX_CONCURRENT = 2;

    /** A client that has read nothing for this long loses its permit to a client that waits. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    private static final long RETRY_INTERVAL_MILLIS = 500;

    // Static because a node replaces its state machine when it installs a snapshot,
    // and because its shards share the heap.
    private static final Semaphore PERMITS = new Semaphore(MAX_CONCURRENT, true);
    private static final Set<RunningDump> ALL = ConcurrentHashMap.newKeySet();

    private final RdbDownloadStream download;
    private volatile LongSupplier retainedBytes = () -> 0;

    private RunningDump(RdbDownloadStream download) {
        this.download = download;
        ALL.add(this);
    }

    /** Returns null if all permits are in use. */
    static @Nullable RunningDump tryAcquire(RdbDownloadStream download) throws InterruptedIOException {
        return tryAcquire(download, 0);
    }

    /** Waits for a permit, and keeps the client from timing out. */
    static RunningDump acquire(RdbDownloadStream download) throws IOException {
        while (true) {
            RunningDump permit = tryAcquire(download, RETRY_INTERVAL_MILLIS);
            if (permit != null) {
                return permit;
            }
            download.keepAlive();
        }
    }

    private static @Nullable RunningDump tryAcquire(RdbDownloadStream download, long timeoutMillis)
            throws InterruptedIOException {
        boolean isFreed = PERMITS.availablePermits() == 0 && abortStalledDump();
        try {
            return PERMITS.tryAcquire(isFreed ? RETRY_INTERVAL_MILLIS : timeoutMillis, TimeUnit.MILLISECONDS)
                    ? new RunningDump(download)
                    : null;
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    private static boolean abortStalledDump() {
        for (RunningDump each : ALL) {
            if (each.download.isStalledFor(STALL_TIMEOUT)) {
                each.download.abort("it does not read its dump, and another client waits for one");
                return true;
            }
        }
        return false;
    }

    /** Sets the most memory that the captured data may keep from being freed. */
    void setRetainedBytes(LongSupplier bytes) {
        retainedBytes = bytes;
    }

    /** Returns the most memory that the dumps keep. Each has at least its buffer, so the node watches its heap before any data changes. */
    static long reclaimableBytes() {
        long sum = 0;
        if (!ALL.isEmpty()) {
            for (RunningDump each : ALL) {
                sum += RdbDownloadStream.CHUNK_BYTES + each.retainedBytes.getAsLong();
            }
        }
        return sum;
    }

    static void reclaimAll() {
        for (RunningDump each : ALL) {
            if (each.retainedBytes.getAsLong() > 0) {
                each.download.abort("this node needs the memory that its dump has kept");
            }
        }
    }

    @Override
    public void close() {
        if (ALL.remove(this)) {
            PERMITS.release();
        }
    }
}
