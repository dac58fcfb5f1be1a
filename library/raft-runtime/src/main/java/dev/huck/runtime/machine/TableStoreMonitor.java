package dev.huck.runtime.machine;

import dev.huck.raft.api.Metric;
import dev.huck.raft.api.spi.TableStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** What an operator sees of a table store. Thread-safe, because the state machine thread waits while the store stalls. */
public final class TableStoreMonitor {
    /** The health reports stalls that add up to this much within {@link #WINDOW_NANOS}, and does so for as long. */
    private static final long REPORTED_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<TableStore.Statistics> statistics;
    private final LongSupplier nanoTime;
    private long windowStart;
    private long stalledBeforeWindow;
    private boolean hasStalled;

    TableStoreMonitor(Supplier<TableStore.Statistics> statistics, LongSupplier nanoTime) {
        this.statistics = statistics;
        this.nanoTime = nanoTime;
        windowStart = nanoTime.getAsLong();
    }

    /** Whether the store has made writes wait lately. */
    public synchronized boolean hasStalled() {
        long stalled = statistics.get().stalledNanos();
        boolean isStalling = stalled - stalledBeforeWindow >= REPORTED_STALL_NANOS;
        if (isStalling || nanoTime.getAsLong() - windowStart >= WINDOW_NANOS) {
            hasStalled = isStalling;
            windowStart = nanoTime.getAsLong();
            stalledBeforeWindow = stalled;
        }
        return hasStalled;
    }

    /** See {@link TableStore.Statistics#spareBytes}. */
    public long spareBytes() {
        return statistics.get().spareBytes();
    }

    public List<Metric> measurements() {
        TableStore.Statistics now = statistics.get();
        return List.of(
                Metric.gauge("huck_table_store_bytes", "Size of the table store's files.", (double) now.diskBytes()),
                counter("huck_table_store_cache_hits_total", "Reads that the table store's cache has served.", (double)
                        now.cacheHits()),
                counter(
                        "huck_table_store_cache_misses_total",
                        "Reads of the table store that had to go to a file.",
                        (double) now.cacheMisses()),
                counter(
                        "huck_table_store_stalled_seconds_total",
                        "Time for which the table store has made writes wait for its background work.",
                        now.stalledNanos() / 1e9));
    }

    private static Metric counter(String name, String help, double value) {
        return new Metric(name, Metric.Type.COUNTER, help, List.of(new Metric.Sample(Map.of(), value, List.of())));
    }
}
