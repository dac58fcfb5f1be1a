package dev.huck.tables.rocksdb;

import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.HyperClockCache;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteBufferManagerFlushPolicy;

/** RocksDB's options, and the native objects that all stores of a factory share. */
final class RocksSettings implements AutoCloseable {
    /** About the most that one compaction writes before it deletes its input. */
    static final long MAX_COMPACTION_OUTPUT_BYTES = 256L << 20;

    static final long FILE_BYTES = 16L << 20;
    static final int LEVELS = 7;

    private final long writeBufferBytes;
    private final HyperClockCache cache;
    private final WriteBufferManager writeBuffers;
    private final BloomFilter filter = new BloomFilter(10);

    RocksSettings(long memoryBytes) {
        // The last quarter is for what RocksDB does not charge to the cache: batches, the buffers of compactions, and
        // above all the freed memory that malloc keeps in the arenas of other threads.
        long cacheBytes = memoryBytes / 4 * 3;
        // A larger write buffer would take too long to replay after a crash.
        writeBufferBytes = Math.min(32L << 20, memoryBytes / 8);
        // This cache takes no lock for a hit. It sizes its table and its shards by itself.
        cache = new HyperClockCache(cacheBytes, 0, -1, false);
        writeBuffers = new WriteBufferManager(
                cacheBytes / 2, cache, false, WriteBufferManagerFlushPolicy.FLUSH_LARGEST_ACROSS_DBS);
    }

    /** Returns the options of one store, which the caller must close. */
    Options newOptions() {
        // The Java API has no setter for this option. With it, recovery stops at a missing log file.
        Properties unlisted = new Properties();
        unlisted.setProperty("track_and_verify_wals", "true");
        try (DBOptions database = Objects.requireNonNull(DBOptions.getDBOptionsFromProps(unlisted));
                ColumnFamilyOptions family = new ColumnFamilyOptions()) {
            Options options = new Options(database, family);
            limitMemory(options);
            limitFiles(options);
            configureCompaction(options);
            // A power failure may tear the log anywhere after the last sync. SyncMarker tells that from damage.
            return options.setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
        }
    }

    private void limitMemory(Options options) {
        // Indexes and filters are cut into small blocks, so that they are cached and evicted like data.
        // Those of the newest files stay, because each read needs them.
        options.setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setFilterPolicy(filter)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true)
                        .setPinL0FilterAndIndexBlocksInCache(true)
                        .setPinTopLevelIndexAndFilter(true))
                .setWriteBufferManager(writeBuffers)
                .setWriteBufferSize(writeBufferBytes)
                .setMaxWriteBufferNumber(3)
                .setArenaBlockSize(Math.min(256 << 10, writeBufferBytes / 64))
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(0.01)
                .setAllowConcurrentMemtableWrite(false)
                .setWritableFileMaxBufferSize(128 << 10)
                .setMaxFileOpeningThreads(1);
    }

    private static void limitFiles(Options options) {
        // Preallocation would take 40 MB of the disk for each store, however small.
        options.setAllowFAllocate(false)
                .setMaxOpenFiles(512)
                .setMaxManifestFileSize(4 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                // Many dirty pages would delay the syncs of the Raft log on the same disk.
                .setBytesPerSync(1 << 20)
                .setWalBytesPerSync(4 << 20);
    }

    private static void configureCompaction(Options options) {
        // All stores of the process share these threads. They keep their normal priority: RocksDB can only lower it to
        // that of idle work, and a busy node would then stall its own writes.
        options.setMaxBackgroundJobs(
                        Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors() / 2)))
                // With one compression for all levels, the files of a restore move down without being written again.
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setNumLevels(LEVELS)
                .setTargetFileSizeBase(FILE_BYTES)
                .setMaxBytesForLevelBase(MAX_COMPACTION_OUTPUT_BYTES / 4)
                .setMaxCompactionBytes(MAX_COMPACTION_OUTPUT_BYTES / 2)
                .setLevel0SlowdownWritesTrigger(40)
                .setLevel0StopWritesTrigger(80);
    }

    @Override
    public void close() {
        writeBuffers.close();
        filter.close();
        cache.close();
    }
}
