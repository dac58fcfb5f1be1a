package dev.huck.raft.testkit.solo;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ConfigurationInfo;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.ClusterAdmin;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.engine.Replicator;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.runtime.SnapshotScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory log of a single node that commits every submitted command at once. It shows the minimum that another
 * consensus engine has to implement.
 */
final class SingleNodeReplicator implements Replicator, ClusterAdmin {
    private final List<LogEntry> entries = new ArrayList<>();
    private final NodeEnvironment environment;
    private @Nullable ReplicatedMachine machine;
    private @Nullable SnapshotScheduler snapshots;

    SingleNodeReplicator(NodeEnvironment environment) {
        this.environment = environment;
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
    public synchronized void submit(List<? extends ClientRequest> requests) {
        for (ClientRequest request : requests) {
            if (request.isWrite()) {
                Command command = Objects.requireNonNull(request.command());
                byte[] payload = LogEntryCodec.commands(environment.wallNanos(), 0, List.of(command));
                LogEntry entry = new LogEntry(entries.size() + 1L, 1, payload);
                entries.add(entry);
                machine().apply(List.of(entry), List.<ClientRequest[]>of(new ClientRequest[] {request}));
            } else {
                machine().readReady(List.of(request), entries.size(), 0);
            }
        }
    }

    @Override
    public synchronized void machineRestarted(long appliedIndex, long restoreIndex) {
        List<LogEntry> again = List.copyOf(entries.subList((int) appliedIndex, entries.size()));
        List<ClientRequest @Nullable []> noRequests = new ArrayList<>();
        again.forEach(entry -> noRequests.add(null));
        machine().apply(again, noRequests);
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
    public synchronized void requestCommitIndex() {
        machine().onCommitIndexConfirmed(entries.size(), environment.nanoTime());
    }

    @Override
    public NodeStatus status() {
        long at = machine().appliedIndex();
        ConfigurationInfo alone = new ConfigurationInfo(0, true, false, false, 1, 1);
        return new NodeStatus("solo", 1, 1, Role.LEADER, 1, Optional.empty(), at, at, at, 0, List.of(), alone);
    }

    // ---- a single node is always the leader and has no peers

    @Override
    public boolean isLeaseValid(long term) {
        return true;
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public boolean ownsAllBlockedCommands(long term) {
        return true;
    }

    @Override
    public long leaderWaitNanos() {
        return 0;
    }

    @Override
    public long commitIndexTimeoutNanos() {
        return 0;
    }

    @Override
    public long electionTimeoutMaxNanos() {
        return 1_200_000_000L;
    }

    @Override
    public void applied(long index) {}

    @Override
    public void machineFailed(Throwable cause, long index) {}

    @Override
    public void machineDistrusted() {}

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
