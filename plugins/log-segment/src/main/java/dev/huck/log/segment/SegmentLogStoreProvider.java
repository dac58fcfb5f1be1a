package dev.huck.log.segment;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Opens logs that are stored in segment files. This is the default store; it needs no JVM flags and no native code. */
public final class SegmentLogStoreProvider implements LogStoreProvider {
    private static final String SEGMENT_BYTES = "huck.log.segment.bytes";
    private static final int DEFAULT_SEGMENT_BYTES = 16 << 20;
    private static final int MAX_PREALLOCATIONS = 4;

    /** Fills the spare files of all logs in the process. It has threads only while it has work. */
    private static final Executor PREALLOCATOR = newPreallocator();

    /** Called by {@link java.util.ServiceLoader}. */
    public SegmentLogStoreProvider() {}

    @Override
    public String name() {
        return "segment";
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    /**
     * The sync marker alone counts as a log: missing segments must be reported as damage, not replaced by an empty log.
     */
    @Override
    public boolean existsIn(Path directory) {
        try {
            return Files.exists(directory.resolve(SegmentSyncMarker.FILE))
                    || !SegmentFilePool.list(directory).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public LogStore open(Path directory, Durability durability) throws IOException {
        int segmentBytes = Math.max(1, Integer.getInteger(SEGMENT_BYTES, DEFAULT_SEGMENT_BYTES));
        return SegmentLogStore.open(directory, durability, segmentBytes, SegmentDiskOperations.REAL, PREALLOCATOR);
    }

    private static Executor newPreallocator() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                MAX_PREALLOCATIONS, MAX_PREALLOCATIONS, 1, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "huck-log-spare");
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
