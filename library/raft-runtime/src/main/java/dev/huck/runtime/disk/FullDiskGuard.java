package dev.huck.runtime.disk;

import dev.huck.runtime.env.DiskSpace;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps room on the disk for the next snapshot, without which no log can be freed. When that room gets short, the
 * replicas give up their logs and older snapshots, one at a time. If that does not help, writes that add data are
 * refused. All margins are multiples of the size of the {@link DiskReserve}. Runs on the node's {@code files} thread,
 * unless stated otherwise.
 */
final class FullDiskGuard {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** With more free space the reserve is not created, so that a start on a large disk writes no large file. */
    private static final long RESERVE_BELOW_BYTES = 2L << 30;

    /** The free space is checked this many times while the logs grow by the margin. */
    private static final int CHECKS_PER_MARGIN = 16;

    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNCHANGED_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A replica whose log has hardly grown usually waits this many times as long as its last compaction took. */
    private static final int PAUSE_FACTOR = 10;

    private final NodeEnvironment environment;
    private final DiskSpace.DiskSpaceMeter meter;
    private final EventThread thread;
    private final Runnable requestCheck;
    private final Map<ReplicaDiskUsage, Compaction> lastCompactions = new HashMap<>();
    private @Nullable ReplicaDiskUsage compacting;
    private boolean isRecheckScheduled;

    /** The length of the reserve; -1 until it has been read. */
    private long reserveBytes = -1;

    private volatile long margin;
    private volatile boolean isFull;

    /** A compaction that has ended, and the applied index at its beginning. */
    private record Compaction(long appliedIndex, long endedAt, long nanos) {}

    FullDiskGuard(
            NodeEnvironment environment, DiskSpace.DiskSpaceMeter meter, EventThread thread, Runnable requestCheck) {
        this.environment = environment;
        this.meter = meter;
        this.thread = thread;
        this.requestCheck = requestCheck;
    }

    /** Whether writes that add data must be refused. Thread-safe. */
    boolean isFull() {
        return isFull;
    }

    /** Throws if a snapshot would take the last free space, which the logs need for deletions. Thread-safe. */
    void requireSpaceForSnapshot() throws IOException {
        if (meter.freeBytes() < margin / 8) {
            throw new IOException("disk full: there is no room for the snapshot; delete data, or free some space");
        }
    }

    /** Checks the free space, and returns by how many bytes the logs may grow before the next check. */
    long check(List<ReplicaDiskUsage> replicas) {
        try {
            margin = DiskReserve.sizeFor(meter.totalBytes());
            if (margin > 0) {
                checkFreeSpace(replicas);
            }
        } catch (IOException e) {
            LOG.debug("can't check the free space, or can't create the reserve", e);
        }
        return margin > 0 ? margin / CHECKS_PER_MARGIN : RESERVE_BELOW_BYTES;
    }

    private void checkFreeSpace(List<ReplicaDiskUsage> replicas) throws IOException {
        if (reserveBytes < 0) {
            reserveBytes = DiskReserve.length(environment.disk());
        }
        long needed = replicas.stream()
                .mapToLong(ReplicaDiskUsage::nextSnapshotBytes)
                .max()
                .orElse(0);
        long free = meter.freeBytes();
        // The data must not grow into the space of a reserve that a start has freed.
        long spare = free - Math.max(0, margin - reserveBytes) - needed;
        setFull(spare < (isFull ? margin + margin / 8 : margin), free, needed);
        lastCompactions.keySet().retainAll(replicas);
        if (spare < 2 * margin + needed / 4) {
            compactNext(replicas);
            scheduleRecheck();
        }
        if (!isFull && reserveBytes < margin && free < RESERVE_BELOW_BYTES) {
            reserveBytes = -1;
            DiskReserve.extend(environment.disk(), margin);
        }
    }

    private void setFull(boolean now, long free, long needed) {
        if (now && !isFull) {
            LOG.warn(
                    "the disk of this node is nearly full: {} MiB are free, and the next snapshot may need {}. Commands"
                            + " that add data are refused: delete data, free some space, or move to a larger disk",
                    free >> 20,
                    needed >> 20);
        } else if (isFull && !now) {
            LOG.info("commands that add data are accepted again: {} MiB are free on the disk", free >> 20);
        }
        isFull = now;
    }

    private void scheduleRecheck() {
        if (!isRecheckScheduled) {
            isRecheckScheduled = true;
            thread.schedule(RECHECK_NANOS, () -> {
                isRecheckScheduled = false;
                requestCheck.run();
            });
        }
    }

    private void compactNext(List<ReplicaDiskUsage> replicas) {
        if (compacting == null || !replicas.contains(compacting)) {
            long worthwhileBytes = margin / 4 / Math.max(1, replicas.size());
            replicas.stream()
                    .filter(each -> isDue(each, worthwhileBytes))
                    .max(Comparator.comparingLong(ReplicaDiskUsage::reclaimableBytes))
                    .ifPresent(this::compact);
        }
    }

    private boolean isDue(ReplicaDiskUsage replica, long worthwhileBytes) {
        // On a full disk any write counts, because a short command may have deleted much data.
        if (!isFull && replica.reclaimableBytes() < worthwhileBytes) {
            return false;
        }
        Compaction last = lastCompactions.get(replica);
        if (last == null) {
            return true;
        }
        boolean hasChanged = replica.log().appliedIndex() != last.appliedIndex();
        // After a deletion, writes stay refused until the next compaction has ended.
        int factor = isFull && hasChanged ? 1 : PAUSE_FACTOR;
        long pause = Math.max(hasChanged ? RECHECK_NANOS : UNCHANGED_RETRY_NANOS, factor * last.nanos());
        return environment.nanoTime() - last.endedAt() >= pause
                || (hasChanged && replica.age() >= margin / 4 && replica.bytesSinceSnapshot() >= worthwhileBytes);
    }

    private void compact(ReplicaDiskUsage replica) {
        long appliedIndex = replica.log().appliedIndex();
        long start = environment.nanoTime();
        compacting = replica;
        replica.snapshots().deleteAllButNewest();
        replica.log()
                .compact(
                        true,
                        () -> thread.execute(() -> {
                            if (replica.equals(compacting)) {
                                onCompacted(replica, appliedIndex, start);
                            }
                        }));
    }

    private void onCompacted(ReplicaDiskUsage replica, long appliedIndex, long start) {
        replica.snapshots().deleteAllButNewest();
        replica.resetAge();
        long now = environment.nanoTime();
        lastCompactions.put(replica, new Compaction(appliedIndex, now, now - start));
        compacting = null;
        requestCheck.run();
    }
}
