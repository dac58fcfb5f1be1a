package dev.huck.engine.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Replicates to one follower. After a failed call, the appender of Ratis 3.3.0 spins until it has an entry or a heartbeat to
 * send, so each idle group would occupy a processor while a member is down.
 *
 * <p>A follower with an empty log begins with a snapshot if the log may hold entries of a version that its program has dropped,
 * and when it joins a typed service.
 *
 * <p>Only a follower that responds gets a snapshot, and at most once a second. Ratis repeats a failed transfer at once, and its
 * timer keeps the chunks of each attempt, so a dead follower would fill the leader's heap.
 */
class RatisLogAppender extends GrpcLogAppender {
    private static final long MIN_TRANSFER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final OnDemandSnapshots snapshots;
    private volatile boolean isAwaitingSnapshot;
    /** Used only by the appender's thread. */
    private long nextTransferAt = System.nanoTime();

    RatisLogAppender(Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
        this.snapshots = ((RatisStateMachineAdapter) server.getStateMachine()).onDemandSnapshots();
    }

    final OnDemandSnapshots snapshots() {
        return snapshots;
    }

    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        if (mustBeginWithSnapshot()) {
            return awaitSnapshot(true);
        }
        SnapshotInfo snapshot = super.shouldInstallSnapshot();
        isAwaitingSnapshot = snapshot != null && !mayBeginTransfer();
        return isAwaitingSnapshot ? null : snapshot;
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        nextTransferAt = System.nanoTime() + MIN_TRANSFER_INTERVAL_NANOS;
        return super.newInstallSnapshotRequests(requestId, snapshot);
    }

    private boolean mayBeginTransfer() {
        return responds() && System.nanoTime() - nextTransferAt >= 0;
    }

    /** Every attempt to join starts at the first entry, so the commit index tells whether the follower has any. */
    final boolean mustBeginWithSnapshot() {
        return getFollower().getNextIndex() == RaftLog.LEAST_VALID_LOG_INDEX
                && getFollower().getCommitIndex() < RaftLog.LEAST_VALID_LOG_INDEX
                && (snapshots.mayLogBeginWithOlderVersion() || snapshots.needsFreshSnapshot(getFollower()));
    }

    final boolean responds() {
        return getFollower().getLastRpcResponseTime().elapsedTimeMs()
                < getServer().properties().maxRpcTimeoutMs();
    }

    /** Returns the snapshot to send, if one is needed. While that is null, the follower gets only heartbeats. */
    final @Nullable SnapshotInfo awaitSnapshot(boolean isNeeded) {
        SnapshotInfo snapshot = isNeeded && mayBeginTransfer() ? snapshots.snapshotFor(getFollower()) : null;
        isAwaitingSnapshot = isNeeded && snapshot == null;
        return snapshot;
    }

    @Override
    public boolean hasAppendEntries() {
        return !isAwaitingSnapshot && super.hasAppendEntries();
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (isAwaitingSnapshot || mustBeginWithSnapshot()) {
            return getHeartbeatWaitTimeMs() > 0 ? null : super.newAppendEntriesRequest(callId, true);
        }
        return super.newAppendEntriesRequest(callId, heartbeat);
    }

    @Override
    public long getWaitTimeMs() {
        return hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
    }
}
