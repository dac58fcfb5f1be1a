package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Passes committed entries to the state machine, in order and within a flow-control window, and decides when to take
 * snapshots and compact the log.
 */
final class ApplyScheduler {
    /**
     * The maximum amount of log kept for peers that lag but make progress, in multiples of the log written between two
     * snapshots.
     */
    private static final long MAX_SNAPSHOT_INTERVALS_KEPT = 8;

    private final Raft raft;
    private final ArrayDeque<long[]> inflight = new ArrayDeque<>();
    private long inflightBytes;
    /** When the state machine last applied an entry, or was given entries after being idle. */
    private long lastProgressAt;

    private long dispatchedIndex;
    private long applied;
    private long readToken;
    private LogPosition snapshot;
    /**
     * The second-newest snapshot. The log still reaches back to it, so it can be used if the newest snapshot turns out
     * to be damaged.
     */
    private LogPosition fallback = LogPosition.START;

    private long snapshotIntervalBytes;
    /**
     * The longest interval since all peers lagged by less than one. With a state on disk, the interval shrinks once the
     * snapshot has been sent, while the receiver still needs the log that was written meanwhile.
     */
    private long longestIntervalBytes;

    private long bytesSinceSnapshot;
    private boolean takingSnapshot;
    /** Whether the state machine's state may be wrong, so that it has to be rebuilt. */
    private boolean suspect;
    /** The index of the snapshot that the state machine was last asked to restore. */
    private long restoring;
    /** Whether the state machine has yet to confirm that it has restored that snapshot. */
    private boolean isLoading;

    private long abandonedSnapshots;

    ApplyScheduler(Raft raft, LogPosition snapshot) {
        this.raft = raft;
        this.snapshot = snapshot;
        this.snapshotIntervalBytes = raft.limits.snapshotEveryBytes();
        this.longestIntervalBytes = snapshotIntervalBytes;
        this.dispatchedIndex = snapshot.index();
        this.applied = snapshot.index();
    }

    /** Returns the applied index, to report to other nodes; 0 while a snapshot is loaded. The digest in the report is always 0. */
    RaftMessage.Applied appliedReport() {
        return new RaftMessage.Applied(isLoading ? 0 : applied, 0);
    }

    long applied() {
        return applied;
    }

    /** Since when the state machine has had entries to apply without applying any; {@code now} if it is idle. */
    long waitingSince(long now) {
        return inflight.isEmpty() ? now : lastProgressAt;
    }

    void restartTimeout(long now) {
        lastProgressAt = now;
    }

    /** Payload bytes of the oldest batch of entries that the state machine has not finished applying. */
    long waitingBytes() {
        return inflight.isEmpty() ? 0 : inflight.getFirst()[1];
    }

    /** Payload bytes passed to the state machine and not yet applied. */
    long inflightBytes() {
        return inflightBytes;
    }

    /** Payload bytes passed to the state machine and not yet applied, not counting the most recent batch. */
    long inflightBeforeLast() {
        return inflight.isEmpty() ? 0 : inflightBytes - inflight.getLast()[1];
    }

    /** Recomputes {@link #inflightBeforeLast} from the batches themselves instead of the running counter. */
    long recomputeInflightBeforeLast() {
        long bytes = 0;
        for (long[] handedOver : inflight) {
            bytes += handedOver[1];
        }
        return inflight.isEmpty() ? 0 : bytes - inflight.getLast()[1];
    }

    LogPosition snapshot() {
        return snapshot;
    }

    void flush() {
        while (dispatchedIndex < raft.commit && readToken == 0 && inflightBytes < raft.limits.applyBytes()) {
            List<LogEntry> entries = raft.log.slice(dispatchedIndex + 1, raft.commit, raft.limits.appendBytes());
            if (entries == null) {
                readToken = raft.nextToken();
                raft.outbox.add(new RaftEffect.ReadEntries(readToken, dispatchedIndex + 1, raft.limits.appendBytes()));
            } else {
                dispatch(entries);
            }
        }
        raft.log.evict(Math.min(dispatchedIndex, raft.lastUnneeded()));
        if (bytesSinceSnapshot > snapshotIntervalBytes) {
            takeSnapshot();
        }
    }

    /** Asks for a snapshot, unless one is being taken. */
    void takeSnapshot() {
        if (!takingSnapshot) {
            takingSnapshot = true;
            raft.outbox.add(new RaftEffect.TakeSnapshot());
        }
    }

    long abandonedSnapshots() {
        return abandonedSnapshots;
    }

    /**
     * Handles entries that were read from the log store, and returns whether this class requested them, which a
     * positive token shows.
     */
    boolean read(RaftEvent.EntriesRead read) {
        if (read.token() <= 0) {
            return false;
        }
        if (read.token() == readToken) {
            readToken = 0;
            List<LogEntry> entries = raft.log.unchangedPrefix(read.entries(), raft.commit);
            if (!entries.isEmpty() && entries.get(0).index() == dispatchedIndex + 1) {
                dispatch(entries);
            }
        }
        return true;
    }

    private void dispatch(List<LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.cost();
        }
        dispatchedIndex = entries.get(entries.size() - 1).index();
        if (inflight.isEmpty()) {
            lastProgressAt = raft.now;
        }
        inflight.addLast(new long[] {dispatchedIndex, bytes});
        inflightBytes += bytes;
        bytesSinceSnapshot += bytes;
        raft.outbox.add(new RaftEffect.Apply(entries));
    }

    void applied(long index) {
        isLoading &= index < restoring;
        if (index > applied) {
            lastProgressAt = raft.now;
        }
        applied = Math.max(applied, Math.min(index, dispatchedIndex));
        while (!inflight.isEmpty() && inflight.getFirst()[0] <= applied) {
            inflightBytes -= inflight.removeFirst()[1];
        }
    }

    /**
     * Resumes applying after the state machine was rebuilt, either from this node's own snapshot or from a snapshot
     * received from the leader.
     *
     * @throws Raft.SnapshotLost when the log does not have the entries after the snapshot any more
     */
    void rebuilt(long index, long restoreIndex) {
        if (restoreIndex < restoring) {
            // The rebuild began before the state machine was asked to restore a newer snapshot, which it will do next.
            return;
        }
        if (index < raft.log.base().index()) {
            throw new Raft.SnapshotLost(index, raft.log.base().index());
        }
        suspect = false;
        restart(index);
    }

    /** Marks the state machine as suspect: no entry is applied until it has been rebuilt. */
    void markSuspect() {
        suspect = true;
    }

    boolean isSuspect() {
        return suspect;
    }

    /** Resets the apply position to the index of the snapshot from which the state machine restarts. */
    private void restart(long index) {
        inflight.clear();
        inflightBytes = 0;
        readToken = 0;
        dispatchedIndex = index;
        applied = index;
    }

    void reset(LogPosition position) {
        restart(position.index());
        bytesSinceSnapshot = 0;
        restoring = position.index();
        isLoading = true;
        raft.outbox.add(new RaftEffect.RestoreStateMachine(position));
    }

    private long maxKeptBytes() {
        return longestIntervalBytes < Long.MAX_VALUE / MAX_SNAPSHOT_INTERVALS_KEPT
                ? longestIntervalBytes * MAX_SNAPSHOT_INTERVALS_KEPT
                : Long.MAX_VALUE;
    }

    void setSnapshotInterval(long bytes) {
        snapshotIntervalBytes = bytes;
        longestIntervalBytes = Math.max(longestIntervalBytes, bytes);
    }

    void snapshotSaved(LogPosition position) {
        takingSnapshot = false;
        bytesSinceSnapshot = 0;
        snapshotPublished(position);
    }

    void snapshotReceived(LogPosition position) {
        snapshotPublished(position);
    }

    void snapshotAbandoned() {
        abandonedSnapshots++;
        takingSnapshot = false;
        bytesSinceSnapshot = 0;
    }

    /**
     * Compacts only entries that two durable snapshots cover, so that either snapshot can be lost. Entries that a
     * lagging peer still needs are also kept, up to a limit: otherwise the peer could never catch up with a busy
     * cluster.
     */
    private void snapshotPublished(LogPosition position) {
        if (position.index() <= snapshot.index()) {
            return;
        }
        fallback = snapshot;
        snapshot = position;
        if (raft.lastUnneeded() >= raft.log.indexKeeping(snapshotIntervalBytes)) {
            longestIntervalBytes = snapshotIntervalBytes;
        }
        compact(raft.log.compactable(Math.min(fallback.index(), lastUnneeded()), raft.limits.logTailBytes()));
    }

    void compactToFallback(LogPosition secondNewest) {
        fallback = secondNewest;
        compact(raft.log.compactable(fallback.index(), raft.limits.logTailBytes()));
    }

    /** Compacts without keeping the log's tail. A machine that is being rebuilt may need any snapshot and its log. */
    void compactTail(boolean keepsFallback) {
        if (!suspect) {
            long covered = Math.min(applied, keepsFallback ? fallback.index() : snapshot.index());
            compact(Math.min(Math.min(covered, lastUnneeded()), raft.log.persisted()));
        }
    }

    private long lastUnneeded() {
        return Math.max(raft.lastUnneeded(), raft.log.indexKeeping(maxKeptBytes()));
    }

    private void compact(long through) {
        if (through > raft.log.base().index()) {
            raft.log.compact(through);
            raft.configurations.truncatePrefix(through);
            raft.outbox.compact(through);
        }
    }
}
