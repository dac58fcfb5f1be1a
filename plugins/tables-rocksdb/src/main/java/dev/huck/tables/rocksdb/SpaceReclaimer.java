package dev.huck.tables.rocksdb;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.TableProperties;

/**
 * Gives the space of deleted entries back. RocksDB compacts only when a level is full, so without further writes a tombstone would never
 * meet the entry that it deletes. This class moves one file with tombstones down by one level at a time, which needs little free space.
 */
final class SpaceReclaimer {
    /** How long tombstones may stay in the write buffer. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A file that deletes this share of the entries in its range is compacted whatever the budget says. */
    private static final double DENSE_SHARE = 0.125;

    private final RocksDB db;
    private final long intervalNanos;
    private final AtomicBoolean hasBufferedTombstones = new AtomicBoolean();
    private Map<String, Counts> counts = Map.of();
    private long versionWithoutTombstones = -1;
    private long flushedAtNanos = System.nanoTime();
    private long nextSearchNanos = flushedAtNanos;

    SpaceReclaimer(RocksDB db, Duration interval) {
        this.db = db;
        intervalNanos = interval.toNanos();
    }

    /**
     * Runs at most one compaction, and returns whether it has.
     *
     * @param oldestSequence the sequence number of the oldest view; later tombstones can't free anything yet
     */
    boolean step(long oldestSequence, ReclaimBudget budget) throws RocksDBException {
        long now = System.nanoTime();
        if (now - flushedAtNanos >= intervalNanos) {
            flushedAtNanos = now;
            flushTombstones();
        }
        if (now - nextSearchNanos < 0) {
            return false;
        }
        nextSearchNanos = now + intervalNanos / 4;
        Candidate best = bestCandidate(oldestSequence, budget.isAvailable(now));
        if (best == null || !compact(best.file())) {
            return false;
        }
        if (!best.isDense()) {
            budget.spend(System.nanoTime() - now);
        }
        nextSearchNanos = now;
        return true;
    }

    private void flushTombstones() throws RocksDBException {
        if (hasBufferedTombstones.getAndSet(false)) {
            try (FlushOptions options = new FlushOptions()) {
                db.flush(options.setWaitForFlush(false).setAllowWriteStall(true));
            }
        }
    }

    /** Called by the writing thread after a batch that deletes. */
    void onTombstonesWritten() {
        hasBufferedTombstones.set(true);
    }

    private @Nullable Candidate bestCandidate(long oldestSequence, boolean hasBudget) throws RocksDBException {
        long version = db.getLongProperty("rocksdb.current-super-version-number");
        if (version == versionWithoutTombstones) {
            return null;
        }
        List<TableFile> files = liveFiles();
        if (files.stream().allMatch(file -> file.counts().tombstones() == 0)) {
            versionWithoutTombstones = version;
        }
        Candidate best = null;
        for (TableFile file : files) {
            if (file.counts().tombstones() == 0
                    || file.metadata().beingCompacted()
                    || file.metadata().largestSeqno() > oldestSequence) {
                continue;
            }
            long entries = file.counts().entries();
            for (TableFile other : files) {
                entries += other.level() > file.level() && other.overlaps(file)
                        ? other.counts().entries()
                        : 0;
            }
            Candidate candidate = new Candidate(file, (double) file.counts().tombstones() / entries);
            if ((hasBudget || candidate.isDense()) && (best == null || candidate.priority() > best.priority())) {
                best = candidate;
            }
        }
        return best;
    }

    private List<TableFile> liveFiles() throws RocksDBException {
        List<LiveFileMetaData> live = db.getLiveFilesMetaData();
        // The metadata has counts for only some of the files. The properties may have to be read from disk, so they are
        // kept.
        Map<String, Counts> known = counts;
        if (!live.stream().allMatch(file -> known.containsKey(nameOf(file.fileName())))) {
            counts = new HashMap<>();
            db.getPropertiesOfAllTables().forEach((path, table) -> counts.put(nameOf(path), Counts.of(table)));
        }
        List<TableFile> files = new ArrayList<>();
        for (LiveFileMetaData file : live) {
            Counts count = counts.get(nameOf(file.fileName()));
            if (count != null) {
                files.add(new TableFile(file, count));
            }
        }
        return files;
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private boolean compact(TableFile file) throws RocksDBException {
        int outputLevel = file.level() == 0
                ? (int) db.getLongProperty("rocksdb.base-level")
                : Math.min(file.level() + 1, RocksSettings.LEVELS - 1);
        try (CompactionOptions options = new CompactionOptions()) {
            options.setCompression(CompressionType.LZ4_COMPRESSION).setOutputFileSizeLimit(RocksSettings.FILE_BYTES);
            db.compactFiles(options, List.of(file.metadata().fileName()), outputLevel, 0, null);
            return true;
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status != null
                    && (status.getCode() == Status.Code.Aborted || status.getCode() == Status.Code.InvalidArgument)) {
                // One of RocksDB's own compactions has taken the file, or one that it overlaps.
                return false;
            }
            throw e;
        }
    }

    private record Counts(long entries, long tombstones, boolean deletesRange) {
        static Counts of(TableProperties table) {
            return new Counts(table.getNumEntries(), table.getNumDeletions(), table.getNumRangeDeletions() > 0);
        }
    }

    private record TableFile(LiveFileMetaData metadata, Counts counts) {
        int level() {
            return metadata.level();
        }

        boolean overlaps(TableFile other) {
            return Arrays.compareUnsigned(metadata.smallestKey(), other.metadata.largestKey()) <= 0
                    && Arrays.compareUnsigned(other.metadata.smallestKey(), metadata.largestKey()) <= 0;
        }
    }

    /** A file with tombstones, and their share of the entries that it and the files below it have. */
    private record Candidate(TableFile file, double deletedShare) {
        boolean isDense() {
            return deletedShare >= DENSE_SHARE;
        }

        /** One tombstone of a range may delete any number of entries, so such a file comes first. */
        double priority() {
            return file.counts().deletesRange() ? 1 + deletedShare : deletedShare;
        }
    }
}
