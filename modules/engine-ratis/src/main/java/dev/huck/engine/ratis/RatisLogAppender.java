package dev.huck.engine.ratis;

import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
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
 */
class RatisLogAppender extends GrpcLogAppender {
    private final OnDemandSnapshots snapshots;
    private volatile boolean isAwaitingSnapshot;

    RatisLogAppender(Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
        this.snapshots = ((RatisStateMachineAdapter) server.getStateMachine()).onDemandSnapshots();
    }

    final OnDemandSnapshots snapshots() {
        return snapshots;
    }

    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        boolean needsSnapshot = mustBeginWithSnapshot();
        SnapshotInfo snapshot = awaitSnapshot(needsSnapshot);
        return needsSnapshot ? snapshot : super.shouldInstallSnapshot();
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
        SnapshotInfo snapshot = isNeeded && responds() ? snapshots.snapshotFor(getFollower()) : null;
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
