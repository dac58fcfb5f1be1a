package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.Replication.set;

import dev.huck.raft.api.ConfigurationInfo;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.watch.Reports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer.Division;
import org.jspecify.annotations.Nullable;

/** Implements Huck's cluster status and administration interface on top of Ratis. Thread-safe. */
final class Members implements Cluster {
    private final Host host;
    private final NodeFolder folder;
    private final SnapshotFiles snapshots;
    private @Nullable Parts parts;
    private volatile boolean stopping;
    private volatile boolean stopped;

    Members(Host host, NodeFolder folder, SnapshotFiles snapshots) {
        this.host = host;
        this.folder = folder;
        this.snapshots = snapshots;
    }

    /** Supplies the components that are created after this object. Called before Ratis starts. */
    void serve(Parts all) {
        parts = all;
    }

    void stopping() {
        stopping = true;
    }

    void stopped() {
        stopped = true;
    }

    // ---- status

    @Override
    public NodeStatus status() {
        long applied = parts == null ? 0 : parts.machine().appliedIndex();
        long covered = Optional.ofNullable(snapshots.newest())
                .map(newest -> newest.position().index())
                .orElse(0L);
        return parts == null || stopped
                ? outside(applied, covered)
                : parts.ratis()
                        .ask(division -> status(division, applied, covered))
                        .orElseGet(() -> outside(applied, covered));
    }

    /** Returns the status of a node that has not joined a cluster yet, or has left it. */
    private NodeStatus outside(long applied, long covered) {
        MemberName self = folder.name();
        Role role = stopped ? Role.SHUTDOWN : Role.FOLLOWER;
        ConfigurationInfo none = Configuration.EMPTY.describe(0);
        return new NodeStatus(
                self.id(), self.store(), 0, role, 0, Optional.empty(), 0, 0, applied, covered, List.of(), none);
    }

    private NodeStatus status(Division division, long applied, long covered) {
        MemberName self = folder.name();
        Agreed known = set(parts).agreed();
        List<Member> members = known.members(division.getRaftConf());
        Map<Long, OptionalLong> progress = progress(division, applied);
        long committed = division.getRaftLog().getLastCommittedIndex() + 1;
        return new NodeStatus(
                self.id(),
                self.store(),
                members.isEmpty() ? 0 : clusterId(),
                role(division),
                division.getInfo().getCurrentTerm(),
                Optional.ofNullable(division.getInfo().getLeaderId())
                        .map(leader -> MemberName.of(leader).address()),
                division.getRaftLog().getNextIndex(),
                Math.max(committed, applied),
                applied,
                covered,
                members.stream()
                        .map(member -> member.describe(progress.getOrDefault(member.storeId(), OptionalLong.empty())))
                        .toList(),
                known.configuration().describe(committed));
    }

    private long clusterId() {
        return folder.cluster() == null ? 0 : set(folder.cluster()).getMostSignificantBits();
    }

    private static Role role(Division division) {
        return switch (division.getInfo().getCurrentRole()) {
            case LEADER -> Role.LEADER;
            case CANDIDATE -> Role.CANDIDATE;
            case LISTENER -> Role.LEARNER;
            default -> Role.FOLLOWER;
        };
    }

    /**
     * Returns each member's log progress by store id: the applied index for this node, and the commit index for the
     * others, as Ratis reports nothing else.
     */
    private Map<Long, OptionalLong> progress(Division division, long applied) {
        Map<Long, OptionalLong> progress = new HashMap<>();
        for (CommitInfoProto info : division.getCommitInfos()) {
            progress.put(MemberName.of(info.getServer()).store(), OptionalLong.of(info.getCommitIndex() + 1));
        }
        progress.put(folder.name().store(), OptionalLong.of(applied));
        return progress;
    }

    @Override
    public boolean isSilent(long member) {
        return parts != null
                && parts.ratis().followers().entrySet().stream()
                        .anyMatch(other -> other.getKey().store() == member && !other.getValue());
    }

    @Override
    public boolean isStopping() {
        return stopping;
    }

    @Override
    public Map<String, Long> metrics() {
        return Reports.metrics(status(), host);
    }

    @Override
    public Map<String, String> stats() {
        return Reports.stats(status(), host, Map.of("engine", RatisEngine.NAME, "recovering", "no"));
    }

    /**
     * Lists the members' states from local knowledge, without asking them. Only the leader knows which members respond.
     */
    @Override
    public CompletionStage<List<Map.Entry<String, String>>> peers() {
        NodeStatus status = status();
        return CompletableFuture.completedFuture(status.members().stream()
                .map(member -> Map.entry(
                        member.address(),
                        isSilent(member.storeId())
                                ? "Timeout"
                                : member.address().equals(status.leader().orElse(""))
                                        ? "Leader"
                                        : member.voter() ? "Follower" : "Learner"))
                .sorted(Map.Entry.comparingByKey())
                .toList());
    }

    // ---- administration

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        return set(parts).changes().change(change);
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        return set(parts).changes().transfer(idOrAddress);
    }

    @Override
    public CompletionStage<Long> snapshot() {
        set(parts).founder().keep(); // Otherwise the snapshot file might appear after the node has abandoned its cluster for another.
        return set(parts).snapshots().take();
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        return CompletableFuture.failedFuture(Unsupported.command("Ratis shrinks its log itself, after each snapshot"));
    }
}
