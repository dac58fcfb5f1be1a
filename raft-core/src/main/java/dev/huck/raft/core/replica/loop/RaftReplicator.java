package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.Replicator;
import dev.huck.raft.core.engine.StateDivergence;
import dev.huck.raft.core.platform.logging.EngineLogger;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import java.util.List;
import org.slf4j.Logger;

/**
 * Implements the {@code Replicator} interface for Huck's own Raft engine. Other threads call it, so it answers queries
 * from the event loop's latest status view, and posts all other calls to the loop's mailbox.
 */
final class RaftReplicator implements Replicator {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final RaftGroupComponents group;
    private final RaftEventLoop loop;

    RaftReplicator(RaftGroupComponents group, RaftEventLoop loop) {
        this.group = group;
        this.loop = loop;
    }

    @Override
    public void submit(List<? extends ClientRequest> requests) {
        group.wakeups.submit(requests);
    }

    @Override
    public void onClientLeft(ClientRequest request) {
        group.mailbox.post((Runnable) () -> group.requests.abandoned(request));
    }

    @Override
    public boolean isLeaseValid(long term) {
        RaftStatusView seen = loop.view();
        return seen.role() == Role.LEADER
                && seen.term() == term
                && group.host.environment().nanoTime() - seen.leaseUntil() < 0;
    }

    @Override
    public boolean isLeader() {
        return loop.view().role() == Role.LEADER;
    }

    @Override
    public long leaderTerm() {
        RaftStatusView seen = loop.view();
        return seen.role() == Role.LEADER ? seen.term() : 0;
    }

    @Override
    public boolean ownsAllBlockedCommands(long term) {
        RaftStatusView seen = loop.view();
        return seen.role() == Role.LEADER && seen.term() == term;
    }

    @Override
    public boolean forwards() {
        return group.host.options().forward() && canForward();
    }

    @Override
    public boolean canForward() {
        return !isLeader();
    }

    @Override
    public void requestCommitIndex() {
        group.mailbox.post((Runnable) group.requests::refresh);
    }

    @Override
    public long leaderWaitNanos() {
        RaftStatusView seen = loop.view();
        return seen.leader() != 0
                        || loop.isStopped()
                        || ClientRequestProcessor.isRemoved(seen.configuration(), group.record.storeId())
                ? 0
                : group.host.options().leaderPatience().toNanos();
    }

    @Override
    public long commitIndexTimeoutNanos() {
        return loop.view().configuration().settings().electionMinNanos();
    }

    @Override
    public long electionTimeoutMaxNanos() {
        return loop.view().configuration().settings().electionMaxNanos();
    }

    @Override
    public long lastPossiblyLostIndex() {
        return loop.lastPossiblyLostIndex();
    }

    @Override
    public boolean isOnEventLoop() {
        return loop.isCurrentThread();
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
    public void onBlockedCommandsReleased(long term, List<Long> ranks) {
        group.mailbox.post((Runnable) () -> group.requests.onBlockedCommandsCancelled(term, ranks));
    }

    @Override
    public void machineFailed(Throwable cause, long index) {
        LOG.error("the machine failed at index {}; this node hands over and rebuilds its state", index, cause);
        group.observer.machineFailed(index);
        group.mailbox.post(new RaftEvent.StateMachineSuspect());
    }

    @Override
    public void machineDistrusted() {
        group.mailbox.post(new RaftEvent.StateMachineSuspect());
    }

    @Override
    public void machineRestarted(long appliedIndex, long restoreIndex) {
        group.observer.machineRebuilt(appliedIndex);
        group.mailbox.post(new RaftEvent.StateMachineRebuilt(appliedIndex, restoreIndex));
    }

    @Override
    public void diverged(StateDivergence divergence, boolean again) {
        group.mailbox.post((Runnable) () -> {
            group.observer.diverged(divergence, group.raft);
            if (divergence.outlier() == group.record.storeId()) {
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
