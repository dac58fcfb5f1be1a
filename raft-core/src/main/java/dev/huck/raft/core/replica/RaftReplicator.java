package dev.huck.raft.core.replica;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.contract.Divergence;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.watch.View;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the {@code Replicator} interface for Huck's own Raft engine. Other threads call it, so it answers queries
 * from the event loop's latest status view, and posts all other calls to the loop's mailbox.
 */
final class RaftReplicator implements Replicator {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    private final Group group;
    private final EventLoop loop;

    RaftReplicator(Group group, EventLoop loop) {
        this.group = group;
        this.loop = loop;
    }

    @Override
    public void submit(List<? extends Request> requests) {
        group.patience.submit(requests);
    }

    @Override
    public void abandoned(Request request) {
        group.mailbox.post((Runnable) () -> group.requests.abandoned(request));
    }

    @Override
    public boolean leaseValid(long term) {
        View seen = loop.view();
        return seen.role() == Role.LEADER
                && seen.term() == term
                && group.host.environment().nanoTime() - seen.leaseUntil() < 0;
    }

    @Override
    public boolean leads() {
        return loop.view().role() == Role.LEADER;
    }

    @Override
    public boolean answersAllWaiting(long term) {
        View seen = loop.view();
        return seen.role() == Role.LEADER && seen.term() == term;
    }

    @Override
    public boolean forwards() {
        return group.host.options().forward() && canForward();
    }

    @Override
    public boolean canForward() {
        return !leads();
    }

    @Override
    public void refresh() {
        group.mailbox.post((Runnable) group.requests::refresh);
    }

    @Override
    public long leaderPatience() {
        View seen = loop.view();
        return seen.leader() != 0
                        || loop.isStopped()
                        || Requests.isOutside(seen.configuration(), group.record.storeId())
                ? 0
                : group.host.options().leaderPatience().toNanos();
    }

    @Override
    public long stalePatience() {
        return loop.view().configuration().settings().electionMinNanos();
    }

    @Override
    public void applied(long index) {
        group.mailbox.post(new Event.Applied(index));
    }

    @Override
    public void released(long term, List<Long> ranks) {
        group.mailbox.post((Runnable) () -> group.requests.released(term, ranks));
    }

    @Override
    public void machineFailed(Throwable cause, long index) {
        LOG.error("the machine failed at index {}; this node hands over and rebuilds its state", index, cause);
        group.observer.machineFailed(index);
        group.mailbox.post(new Event.MachineDistrusted());
    }

    @Override
    public void machineDistrusted() {
        group.mailbox.post(new Event.MachineDistrusted());
    }

    @Override
    public void machineRestarted(long appliedIndex, long told) {
        group.observer.machineRebuilt(appliedIndex);
        group.mailbox.post(new Event.MachineRestarted(appliedIndex, told));
    }

    @Override
    public void diverged(Divergence divergence, boolean again) {
        group.mailbox.post((Runnable) () -> {
            group.observer.diverged(divergence, group.raft);
            if (divergence.alone() == group.record.storeId()) {
                group.machine.standsAlone(divergence.index(), group.raft.base().index(), again);
            }
        });
    }

    @Override
    public void snapshotSaved(LogPosition position) {
        group.observer.snapshotTaken(position.index());
        group.mailbox.post(new Event.SnapshotSaved(position));
        group.mailbox.post((Runnable) () -> group.snapshotting.saved(position));
    }

    @Override
    public void snapshotAbandoned(String reason) {
        group.mailbox.post(new Event.SnapshotAbandoned());
        group.mailbox.post((Runnable) () -> group.snapshotting.abandoned(reason));
    }
}
