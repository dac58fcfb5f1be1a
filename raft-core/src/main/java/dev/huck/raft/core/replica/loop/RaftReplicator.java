package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.engine.Proposal;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements the {@code Replicator} interface for Huck's own Raft engine. On the event loop, it passes the server's requests to the
 * consensus core and their outcomes back. It posts the calls of other threads to the loop's mailbox.
 */
final class RaftReplicator implements Replicator {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long TIMEOUT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RaftGroupComponents group;
    final PendingRequests pending;

    /** The number of the last request that was passed to the consensus core. */
    private long lastBatch;

    private boolean isCheckScheduled;
    private long lastPossiblyLostIndex;

    /** Null until the consensus core exists. */
    private volatile @Nullable ReplicationState published;

    RaftReplicator(RaftGroupComponents group) {
        this.group = group;
        this.pending = new PendingRequests(context -> group.machine.onFailed(context, RequestContext.Failure.LOST));
    }

    @Override
    public ReplicationState state() {
        return Objects.requireNonNull(published, "not started");
    }

    /** Makes the core's current state visible to other threads. */
    void publish(long leaseUntil) {
        Raft raft = group.raft;
        boolean isRecovering = raft.loss() != DataLossCause.NONE || raft.isRepairing();
        if (published == null && isRecovering) {
            lastPossiblyLostIndex = Long.MAX_VALUE;
        } else if (lastPossiblyLostIndex == Long.MAX_VALUE && !isRecovering) {
            lastPossiblyLostIndex = raft.last().index();
        }
        published = currentState(leaseUntil);
    }

    /** @param leaseUntil the end of the lease, which is costly to compute */
    ReplicationState currentState(long leaseUntil) {
        Raft raft = group.raft;
        boolean isLeader = raft.role() == Role.LEADER;
        return new ReplicationState(
                isLeader,
                isLeader ? raft.term() : 0,
                raft.term(),
                raft.leader(),
                raft.configuration(),
                raft.transferee() == 0,
                raft.last().index(),
                raft.commitIndex(),
                group.observer.catchUp().leaderCommitIndex(),
                leaseUntil,
                raft.confirmsReads(),
                lastPossiblyLostIndex);
    }

    /** The consensus core either appends an entry at once, or rejects the proposal and gives the reason in an effect. */
    @Override
    public ReplicationState propose(Proposal proposal) {
        Raft raft = group.raft;
        NodeEnvironment environment = group.host.environment();
        long before = raft.last().index();
        raft.step(
                environment.nanoTime(),
                new RaftEvent.Propose(
                        ++lastBatch,
                        List.of(),
                        group.host.clock().read(),
                        environment.random().nextLong(),
                        proposal.payload()));
        LogPosition last = raft.last();
        if (last.index() > before) {
            pending.proposed(last, proposal.context(), proposal.deadline());
            proposal.origins().forEach(raft::announceCommitsTo);
        } else {
            pending.add(lastBatch, proposal.context(), proposal.deadline());
        }
        scheduleTimeoutCheck();
        return currentState(raft.leaseUntil());
    }

    @Override
    public void readIndex(RequestContext context, boolean anywhere, long deadline) {
        pending.add(++lastBatch, context, deadline);
        group.raft.step(group.host.environment().nanoTime(), new RaftEvent.Read(lastBatch, anywhere));
        scheduleTimeoutCheck();
    }

    private void scheduleTimeoutCheck() {
        if (!isCheckScheduled && !pending.isEmpty()) {
            isCheckScheduled = true;
            group.thread.schedule(
                    TIMEOUT_CHECK_NANOS,
                    () -> group.mailbox.post((Runnable) () -> {
                        isCheckScheduled = false;
                        pending.expire(group.host.environment().nanoTime());
                        scheduleTimeoutCheck();
                    }));
        }
    }

    /** Passes committed entries to the state machine, together with the contexts of their proposals. */
    void apply(List<LogEntry> entries) {
        List<@Nullable RequestContext> contexts = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            contexts.add(pending.committed(entry));
        }
        group.machine.apply(entries, contexts);
    }

    void onReadReady(RaftEffect.ReadReady ready) {
        RequestContext context = pending.remove(ready.batch());
        if (context != null) {
            group.machine.onReadIndex(context, ready.index());
        }
    }

    void onRejected(RaftEffect.Rejected rejected) {
        RequestContext context = pending.remove(rejected.batch());
        if (context != null) {
            group.machine.onFailed(
                    context,
                    switch (rejected.reason()) {
                        case NOT_LEADER -> RequestContext.Failure.NOT_LEADER;
                        case TRANSFERRING -> RequestContext.Failure.TRANSFERRING;
                        default -> RequestContext.Failure.BUSY;
                    });
        }
    }

    @Override
    public String notLeaderError() {
        return String.valueOf(group.notLeaderError().getMessage());
    }

    @Override
    public void send(long member, @Nullable String address, PeerMessage message) {
        if (address == null) {
            group.peers.send(member, message);
        } else {
            group.peers.send(address, member, message);
        }
    }

    @Override
    public void requestPersist() {
        group.mailbox.post((Runnable) () -> group.snapshotCoordinator.capture());
    }

    @Override
    public void applied(long index) {
        group.mailbox.post(new RaftEvent.Applied(index));
    }

    @Override
    public void machineFailed(@Nullable Throwable cause, long index) {
        if (cause != null) {
            LOG.error("the machine failed at index {}; this node hands over and rebuilds its state", index, cause);
            group.observer.machineFailed(index);
        }
        group.mailbox.post(new RaftEvent.StateMachineSuspect());
    }

    @Override
    public void machineRestarted(long appliedIndex, long restoreIndex, boolean isRebuilt) {
        if (isRebuilt) {
            group.observer.machineRebuilt(appliedIndex);
        }
        group.mailbox.post(new RaftEvent.StateMachineRebuilt(appliedIndex, restoreIndex));
    }

    @Override
    public void diverged(StateDivergence divergence, boolean again, boolean needsRebuild) {
        group.mailbox.post((Runnable) () -> {
            group.observer.diverged(divergence, group.raft);
            if (needsRebuild) {
                group.machine.onLocalDivergence(
                        divergence.index(), group.raft.base().index(), again);
            }
        });
    }

    @Override
    public void snapshotSaved(LogPosition position) {
        group.observer.snapshotTaken(position.index());
        group.mailbox.post(new RaftEvent.SnapshotSaved(position));
        group.mailbox.post((Runnable) () -> group.snapshotCoordinator.saved(position));
    }

    @Override
    public void snapshotAbandoned(String reason) {
        group.mailbox.post(new RaftEvent.SnapshotAbandoned());
        group.mailbox.post((Runnable) () -> group.snapshotCoordinator.abandoned(reason));
    }
}
