package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens the stores of a node, and owns their shared memory and the two threads that measure them and reclaim their space. */
final class RocksFactory implements TableStore.Factory {
    private static final long MEASURE_INTERVAL_MILLIS = 250;

    private final long memoryBytes;
    private final Duration reclaimInterval;
    private final Set<RocksTableStore> stores = ConcurrentHashMap.newKeySet();
    private final List<ScheduledExecutorService> threads = new ArrayList<>();

    /** Null until the first store is opened, because its folder is needed to load the native library. */
    private @Nullable RocksSettings settings;

    private boolean isClosed;

    RocksFactory(long memoryBytes, Duration reclaimInterval) {
        this.memoryBytes = memoryBytes;
        this.reclaimInterval = reclaimInterval;
    }

    @Override
    public synchronized TableStore open(Path folder) throws IOException {
        if (isClosed) {
            throw new IOException("the factory of table stores is closed");
        }
        Path realFolder = folder.toRealPath();
        if (settings == null) {
            RocksLibraryLoader.load(realFolder);
            settings = new RocksSettings(memoryBytes);
            start();
        }
        RocksTableStore store = RocksTableStore.open(realFolder, settings.newOptions(), reclaimInterval, this::remove);
        stores.add(store);
        return store;
    }

    private void start() {
        ReclaimBudget budget = new ReclaimBudget(System.nanoTime());
        repeat("huck-rocksdb-measure", MEASURE_INTERVAL_MILLIS, () -> stores.forEach(RocksTableStore::measure));
        repeat("huck-rocksdb-reclaim", Math.max(1, reclaimInterval.toMillis() / 50), () -> {
            // The stores take turns, so that a large one does not keep the others waiting.
            boolean hasMore = true;
            while (hasMore) {
                hasMore = false;
                for (RocksTableStore store : stores) {
                    hasMore |= store.reclaimSpace(budget);
                }
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The tasks report their failures through their stores.
    private void repeat(String name, long intervalMillis, Runnable task) {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(runnable -> {
            Thread thread = new Thread(runnable, name);
            thread.setDaemon(true);
            return thread;
        });
        threads.add(executor);
        executor.scheduleWithFixedDelay(task, intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
    }

    private synchronized void remove(RocksTableStore store) {
        stores.remove(store);
        releaseIfUnused();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        releaseIfUnused();
    }

    private void releaseIfUnused() {
        if (isClosed && stores.isEmpty() && settings != null) {
            threads.forEach(ScheduledExecutorService::shutdown);
            settings.close();
            settings = null;
        }
    }
}
