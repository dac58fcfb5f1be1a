package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.TableStore;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.StatsLevel;
import org.rocksdb.TickerType;

/** Measures a store in the background, so that asking for its figures waits neither for the disk nor for RocksDB's mutex. */
final class RocksMeter implements AutoCloseable {
    /** Room for the next batch and its flush. */
    private static final long MIN_SPARE_BYTES = 8L << 20;

    private final Path folder;
    private final org.rocksdb.Statistics counters = new org.rocksdb.Statistics();
    private volatile TableStore.Statistics latest = new TableStore.Statistics(0, 0, 0, 0, 0);
    private volatile boolean isWriting;
    private volatile long writeStartNanos;

    RocksMeter(Path folder, Options options) {
        this.folder = folder;
        counters.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
        options.setStatistics(counters);
    }

    TableStore.Statistics latest() {
        return latest;
    }

    void beginWrite() {
        writeStartNanos = System.nanoTime();
        isWriting = true;
    }

    void endWrite() {
        isWriting = false;
    }

    void measure(RocksDB db) throws RocksDBException {
        long stalledNanos = counters.getTickerCount(TickerType.STALL_MICROS) * 1000;
        // RocksDB counts a stall only when it ends.
        if (isWriting
                && (db.getLongProperty("rocksdb.is-write-stopped") != 0
                        || db.getLongProperty("rocksdb.actual-delayed-write-rate") != 0)) {
            stalledNanos += System.nanoTime() - writeStartNanos;
        }
        long diskBytes = diskBytes();
        latest = new TableStore.Statistics(
                diskBytes,
                MIN_SPARE_BYTES + Math.min(diskBytes, RocksSettings.MAX_COMPACTION_OUTPUT_BYTES),
                counters.getTickerCount(TickerType.BLOCK_CACHE_DATA_HIT),
                counters.getTickerCount(TickerType.BLOCK_CACHE_DATA_MISS),
                Math.max(stalledNanos, latest.stalledNanos()));
    }

    private long diskBytes() {
        // File.length is 0 for a file that a compaction has just deleted.
        File[] files = folder.toFile().listFiles();
        return files == null
                ? latest.diskBytes()
                : Arrays.stream(files).mapToLong(File::length).sum();
    }

    @Override
    public void close() {
        counters.close();
    }
}
