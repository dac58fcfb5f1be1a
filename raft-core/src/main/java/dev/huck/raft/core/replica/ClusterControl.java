package dev.huck.raft.core.replica;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MemberReport;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.PastEvent;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.watch.Reports;
import dev.huck.raft.core.watch.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Gives operators and administrative commands access to a Raft group: its status, membership changes, snapshots and
 * leadership transfers. Thread-safe.
 */
public final class ClusterControl implements Cluster {
    private final Group group;
    private final EventLoop loop;

    ClusterControl(Group group, EventLoop loop) {
        this.group = group;
        this.loop = loop;
    }

    @Override
    public NodeStatus status() {
        return status(loop.view());
    }

    private NodeStatus status(View view) {
        return Reports.status(view, group.record, group.peers, group.machine.appliedIndex(), loop.isStopped());
    }

    @Override
    public boolean isSilent(long member) {
        return loop.view().silent().contains(member);
    }

    @Override
    public boolean isStopping() {
        return group.shutdown.isUnderWay();
    }

    @Override
    public String awaits() {
        return group.forming.awaits();
    }

    @Override
    public Map<String, String> stats() {
        View view = loop.view();
        long diverged = group.observer.divergence().own();
        return Reports.stats(status(view), group.host, Reports.ownStats(view, group.observer.contactNanos(), diverged));
    }

    @Override
    public Map<String, Long> metrics() {
        View view = loop.view();
        Map<String, Long> all = Reports.metrics(status(view), group.host);
        all.putAll(Reports.ownMetrics(view, group.limits, group.arrivals));
        return all;
    }

    @Override
    public CompletionStage<List<Map.Entry<String, String>>> peers() {
        CompletableFuture<List<Map.Entry<String, String>>> future = new CompletableFuture<>();
        return run(future, () -> group.rollCalls.begin(group.raft.configuration(), group.raft.role(), future));
    }

    /** Asks a member for its metrics; implements {@link dev.huck.raft.api.Node#report}. */
    public CompletionStage<Optional<MemberReport>> report(String address) {
        CompletableFuture<Optional<MemberReport>> future = new CompletableFuture<>();
        return run(future, () -> group.rollCalls.ask(address, group.raft.configuration(), group.raft.role(), future));
    }

    /** Returns the metrics that this node reports to other members. Called only on the event-loop thread. */
    Map<String, Long> figures() {
        Map<String, Long> figures = Reports.figures(group.raft, group.machine.appliedIndex(), group.host.metrics());
        figures.put("stopping", isStopping() ? 1L : 0L);
        return figures;
    }

    /** Returns the node's most recent events; implements {@link dev.huck.raft.api.Node#pastEvents}. */
    public List<PastEvent> pastEvents() {
        return group.observer.past();
    }

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        return run(
                future,
                () -> group.admissions.change(
                        change,
                        View.of(group.raft),
                        group.host.options().joinTimeout().toNanos(),
                        future));
    }

    @Override
    public CompletionStage<Long> snapshot() {
        CompletableFuture<Long> future = new CompletableFuture<>();
        return run(future, () -> group.snapshotting.request(group.raft.snapshot(), future));
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        return run(future, () -> shrinkLog(future));
    }

    /** Shrinks the log in small steps, so that writes that arrive meanwhile are not delayed. */
    private void shrinkLog(CompletableFuture<Void> future) {
        boolean[] more = new boolean[1];
        group.writer.run(store -> more[0] = store.shrink(), () -> {
            if (more[0]) {
                shrinkLog(future);
            } else {
                future.complete(null);
            }
        });
    }

    /** Transfers leadership to the voter with the most complete log. */
    public CompletionStage<Void> transferLeadership() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        return run(future, () -> group.transfers.begin(future));
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        return run(future, () -> {
            if (group.raft.role() == Role.LEADER) {
                group.transfers.begin(idOrAddress, future);
            } else {
                future.completeExceptionally(group.admissions.notLeader(View.of(group.raft)));
            }
        });
    }

    private <T> CompletionStage<T> run(CompletableFuture<T> future, Runnable task) {
        if (loop.isStopped()) {
            future.completeExceptionally(new HuckException.Stopped("ERR the node has stopped"));
        } else {
            group.calls.add(future);
            group.mailbox.post(task);
        }
        return future;
    }
}
