package dev.huck.runtime.disk;

import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotWriteListener;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks the space that one replica's log and snapshots take, for the node's {@link DiskBudget}. Thread-safe. */
public final class ReplicaDiskUsage implements SnapshotWriteListener {
    private final DiskBudget budget;
    private final AtomicLong logBytes = new AtomicLong();
    private volatile @Nullable CompactableLog log;
    private volatile @Nullable SnapshotStore snapshots;

    /** The node's {@link DiskBudget#writtenBytes} when this log was last compacted. */
    private volatile long compactedAt;

    /** The growth of the log since the newest snapshot began, or since the snapshot that is being written began. */
    private final AtomicLong bytesSinceSnapshot = new AtomicLong();

    /** The growth of the log between the newest snapshot and the one that is being written. */
    private volatile long bytesInNextSnapshot;

    /** How much of the next snapshot has been written; -1 unless one is being written. */
    private volatile long savedBytes = -1;

    /** How much of the last snapshot was written before the disk was full; 0 once a snapshot has been saved. */
    private volatile long abandonedBytes;

    private volatile LongSupplier storeSpareBytes = () -> 0;

    ReplicaDiskUsage(DiskBudget budget) {
        this.budget = budget;
    }

    public DiskBudget budget() {
        return budget;
    }

    /** Called by the engine before the replica starts. */
    public void attach(CompactableLog replicaLog, SnapshotStore replicaSnapshots) {
        log = replicaLog;
        snapshots = replicaSnapshots;
        bytesSinceSnapshot.set(logBytes.get());
        replicaSnapshots.setWriteListener(this);
    }

    /** Sets how much free space the replica's store on disk needs in place of the next snapshot. */
    public void reserveForStore(LongSupplier bytes) {
        storeSpareBytes = bytes;
    }

    /** Records a write to the log. */
    public void onLogGrown(long bytes) {
        logBytes.addAndGet(bytes);
        bytesSinceSnapshot.addAndGet(bytes);
        budget.onLogGrown(bytes);
    }

    /** Records the size of a log that has been opened or compacted. */
    public void setLogBytes(long bytes) {
        logBytes.set(bytes);
        resetAge();
    }

    @Override
    public void onSaveStarted() {
        bytesInNextSnapshot = bytesSinceSnapshot.getAndSet(0);
        savedBytes = 0;
    }

    @Override
    public void beforeSaving(long offset) throws IOException {
        savedBytes = offset;
        try {
            budget.requireSpaceForSnapshot();
        } catch (IOException e) {
            abandonedBytes = offset;
            throw e;
        }
    }

    @Override
    public void onSaveEnded(boolean isSaved) {
        if (isSaved) {
            abandonedBytes = 0;
        } else {
            bytesSinceSnapshot.addAndGet(bytesInNextSnapshot);
        }
        savedBytes = -1;
    }

    @Override
    public void beforeReceiving() throws IOException {
        budget.requireSpaceForSnapshot();
    }

    boolean isAttached() {
        return log != null;
    }

    CompactableLog log() {
        return Objects.requireNonNull(log);
    }

    SnapshotStore snapshots() {
        return Objects.requireNonNull(snapshots);
    }

    public long logBytes() {
        return logBytes.get();
    }

    /** Returns how many bytes all logs of the node have grown since this log was last compacted. */
    long age() {
        return budget.writtenBytes() - compactedAt;
    }

    void resetAge() {
        compactedAt = budget.writtenBytes();
    }

    /** Returns the size of the log and of all snapshots but the newest. */
    long reclaimableBytes() {
        return logBytes()
                + snapshots().all().stream()
                        .skip(1)
                        .mapToLong(SnapshotStore.SnapshotInfo::length)
                        .sum();
    }

    /** Returns how much of the log follows the snapshot that began last. */
    public long bytesSinceSnapshot() {
        return Math.min(bytesSinceSnapshot.get(), logBytes());
    }

    /** Estimates how much more space the next snapshot needs. Each byte of the log may have added a byte of data. */
    long nextSnapshotBytes() {
        if (log().isStateOnDisk()) {
            return storeSpareBytes.getAsLong();
        }
        long saved = savedBytes;
        long growth = saved < 0 ? bytesSinceSnapshot() : Math.min(bytesInNextSnapshot, logBytes());
        long size = Math.max(abandonedBytes, snapshots().newestBytes() + growth);
        return Math.max(0, size - Math.max(0, saved));
    }
}
