package dev.huck.engine.ratis;

import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.SnapshotScheduler;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Writes a state on disk out when a follower needs a snapshot, and postpones the next marker until that follower has
 * caught up, because a marker lets Ratis purge the entries after the snapshot. Also replaces a snapshot of an older version
 * than the one in use, which the follower may no longer support. Thread-safe.
 */
final class OnDemandSnapshots {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A follower may be silent while it syncs a snapshot, or between two attempts to join. */
    private static final long MAX_SILENCE_MILLIS = 60_000;
    /** Bounds the log if a follower answers but never catches up, in multiples of the snapshot's size. */
    private static final int MAX_LOG_PER_SNAPSHOT = 2;

    private final Options options;
    private final SnapshotStore files;
    private final RatisSnapshotStorage storage;
    private final SnapshotScheduler scheduler;
    private final RatisAgreedConfiguration agreed;
    private final ReplicatedMachine machine;
    /** The applied index at each new member's first attempt to join. */
    private final Map<RaftPeerId, Long> appliedAtJoin = new ConcurrentHashMap<>();

    private final Map<RaftPeerId, FollowerInfo> catchingUp = new ConcurrentHashMap<>();
    private CompletableFuture<Long> request = CompletableFuture.completedFuture(0L);
    private long requestedAt;

    OnDemandSnapshots(
            ProcessResources host,
            SnapshotStore files,
            RatisSnapshotStorage storage,
            ReplicatedMachine machine,
            RatisAgreedConfiguration agreed) {
        this.agreed = agreed;
        this.machine = machine;
        this.options = host.options();
        this.files = files;
        this.storage = storage;
        this.scheduler = new SnapshotScheduler(host, this::intervalBytes, machine);
    }

    /** Returns the scheduler of all snapshots, also if the state is in the heap. */
    SnapshotScheduler scheduler() {
        return scheduler;
    }

    private long intervalBytes() {
        long snapshotBytes = files.newestBytes();
        long usual = options.snapshotIntervalBytes(snapshotBytes);
        if (catchingUp.isEmpty()) {
            return usual;
        }
        catchingUp.values().removeIf(each -> each.getLastRpcResponseTime().elapsedTimeMs() > MAX_SILENCE_MILLIS);
        return Math.max(usual, MAX_LOG_PER_SNAPSHOT * snapshotBytes);
    }

    /** Whether a follower is joining, and must not replay earlier entries; see {@link ReplicatedMachine.Program#needsSnapshotToJoin}. */
    boolean needsFreshSnapshot(FollowerInfo follower) {
        Configuration configuration = agreed.configuration();
        return machine.program().needsSnapshotToJoin()
                && !configuration.members().isEmpty()
                && configuration.member(RatisMemberId.of(follower.getId()).store()) == null;
    }

    /** Whether the log may begin with entries of an older version than the one in use. */
    boolean mayLogBeginWithOlderVersion() {
        return agreed.hasVersionRisen() || (agreed.configuration().machine() > 1 && files.newest() != null);
    }

    /** Returns a snapshot with data of the version in use that the log continues; null until one has been written. */
    synchronized @Nullable SnapshotInfo snapshotFor(FollowerInfo follower) {
        if (machine.program().isOnDisk()) {
            catchingUp.put(follower.getId(), follower);
        }
        SnapshotStore.SnapshotInfo saved = files.newest();
        long needed = needsFreshSnapshot(follower)
                ? appliedAtJoin.computeIfAbsent(follower.getId(), id -> machine.appliedIndex())
                : 0;
        boolean isOutdated = saved == null
                || saved.position().index() < needed
                || saved.configuration().machine() < agreed.configuration().machine();
        SnapshotInfo newest = isOutdated || scheduler.isSavingMarker() ? null : storage.getLatestSnapshot();
        if (newest != null && !newest.getFiles().isEmpty()) {
            return newest;
        }
        long now = System.nanoTime();
        if (request.isDone() && (!request.isCompletedExceptionally() || now - requestedAt > RETRY_NANOS)) {
            requestedAt = now;
            request = scheduler.take().toCompletableFuture();
        }
        return null;
    }

    /** Records the progress of a follower that responds and needs no snapshot. */
    void onReplicating(FollowerInfo follower, long commitIndex) {
        // Each attempt to join has a new FollowerInfo.
        catchingUp.computeIfPresent(
                follower.getId(), (id, earlier) -> follower.getMatchIndex() >= commitIndex ? null : follower);
    }
}
