package dev.huck.raft.testkit.solo;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.Proposal;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.SnapshotScheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory log of a single node that commits every proposal at once. It shows the minimum that another
 * consensus engine has to implement.
 */
final class SingleNodeReplicator implements Replicator, ClusterAdmin {
    private static final int MAX_TASKS_PER_BATCH = 4096;
    private static final ReplicationState LEADING =
            ReplicationState.withoutIndexes(true, 1, 1, 1, Configuration.EMPTY, true);

    private final List<LogEntry> entries = new ArrayList<>();
    private final NodeEnvironment environment;
    private final EventThread thread;
    private final BatchingQueue<Runnable> inbox;
    private @Nullable ReplicatedMachine machine;
    private @Nullable SnapshotScheduler snapshots;

    SingleNodeReplicator(NodeEnvironment environment) {
        this.environment = environment;
        this.thread = environment.newThread("loop");
        this.inbox = new BatchingQueue<>(thread, MAX_TASKS_PER_BATCH, this::runBatch);
    }

    EngineTraits traits() {
        return new EngineTraits(1, new BatchExecutor(thread, inbox::post), false, false);
    }

    private void runBatch(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
        machine().process(LEADING);
        machine().endBatch();
    }

    void serve(ProcessResources host, ReplicatedMachine replicated) {
        machine = replicated;
        snapshots = new SnapshotScheduler(host, () -> Long.MAX_VALUE, replicated);
        replicated.start(0);
    }

    private ReplicatedMachine machine() {
        return Objects.requireNonNull(machine);
    }

    @Override
    public ReplicationState propose(Proposal proposal) {
        byte[] payload = LogEntryCodec.stamped(proposal.payload(), environment.wallNanos(), 0);
        LogEntry entry = new LogEntry(entries.size() + 1L, 1, payload);
        entries.add(entry);
        machine().apply(List.of(entry), Collections.singletonList(proposal.context()));
        return LEADING;
    }

    @Override
    public void readIndex(RequestContext context, boolean anywhere, long deadline) {
        machine().onReadIndex(context, entries.size());
    }

    @Override
    public void machineRestarted(long appliedIndex, long restoreIndex, boolean isRebuilt) {
        inbox.post(() -> {
            List<LogEntry> again = List.copyOf(entries.subList((int) appliedIndex, entries.size()));
            machine().apply(again, Collections.nCopies(again.size(), null));
        });
    }

    @Override
    public CompletionStage<Long> snapshot() {
        return Objects.requireNonNull(snapshots).take();
    }

    @Override
    public void snapshotSaved(LogPosition position) {
        Objects.requireNonNull(snapshots).saved(position);
    }

    @Override
    public void snapshotAbandoned(String reason) {
        Objects.requireNonNull(snapshots).abandoned(reason);
    }

    @Override
    public NodeStatus status() {
        long at = machine().appliedIndex();
        ConfigurationInfo alone = new ConfigurationInfo(0, true, false, false, 1, 1);
        return new NodeStatus("solo", 1, 1, Role.LEADER, 1, Optional.empty(), at, at, at, 0, List.of(), alone);
    }

    // ---- a single node is always the leader and has no peers

    @Override
    public ReplicationState state() {
        return LEADING;
    }

    @Override
    public String notLeaderError() {
        throw new AssertionError("a single node always leads");
    }

    @Override
    public void applied(long index) {}

    @Override
    public void machineFailed(@Nullable Throwable cause, long index) {}

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        return CompletableFuture.failedFuture(new HuckException.Rejected("ERR a solo node has no cluster"));
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        return CompletableFuture.failedFuture(new HuckException.Rejected("ERR a solo node has no cluster"));
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isUnresponsive(long member) {
        return false;
    }

    @Override
    public CompletionStage<List<Map.Entry<String, String>>> peers() {
        return CompletableFuture.completedFuture(List.of());
    }
}
