package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisReplicator.requireWired;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineStatus;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Implements Huck's cluster status and administration interface on top of Ratis. Thread-safe. */
final class RatisClusterAdmin implements ClusterAdmin {
    private final ProcessResources host;
    private final GroupIdentity folder;
    private final SnapshotStore snapshots;
    private @Nullable RatisComponents parts;
    private volatile boolean stopping;
    private volatile boolean stopped;
    private volatile long catchUpIndex = Long.MAX_VALUE;

    RatisClusterAdmin(ProcessResources host, GroupIdentity folder, SnapshotStore snapshots) {
        this.host = host;
        this.folder = folder;
        this.snapshots = snapshots;
    }

    /** Supplies the components that are created after this object. Called before Ratis starts. */
    void wire(RatisComponents all) {
        parts = all;
    }

    void markStopping() {
        stopping = true;
    }

    void markStopped() {
        stopped = true;
    }

    // ---- status

    @Override
    public NodeStatus status() {
        long applied = parts == null ? 0 : parts.machine().appliedIndex();
        long snapshotIndex = Optional.ofNullable(snapshots.newest())
                .map(newest -> newest.position().index())
                .orElse(0L);
        return parts == null || stopped
                ? statusWithoutCluster(applied, snapshotIndex)
                : parts.ratis()
                        .queryDivision(division -> status(division, applied, snapshotIndex))
                        .orElseGet(() -> statusWithoutCluster(applied, snapshotIndex));
    }

    /** Returns the status of a node that has not joined a cluster yet, or has left it. */
    private NodeStatus statusWithoutCluster(long applied, long snapshotIndex) {
        RatisMemberId self = folder.name();
        Role role = stopped ? Role.SHUTDOWN : Role.FOLLOWER;
        ConfigurationInfo none = Configuration.EMPTY.describe(0);
        return new NodeStatus(
                self.id(), self.store(), 0, role, 0, Optional.empty(), 0, 0, applied, snapshotIndex, List.of(), none);
    }

    private NodeStatus status(Division division, long applied, long snapshotIndex) {
        RatisMemberId self = folder.name();
        RatisAgreedConfiguration known = requireWired(parts).agreed();
        RaftConfiguration configuration = division.getRaftConf();
        List<Member> members = known.members(configuration);
        Map<Long, OptionalLong> progress = progress(division, applied);
        long committed = division.getRaftLog().getLastCommittedIndex() + 1;
        return new NodeStatus(
                self.id(),
                self.store(),
                members.isEmpty() ? 0 : clusterId(),
                role(division),
                division.getInfo().getCurrentTerm(),
                Optional.ofNullable(division.getInfo().getLeaderId())
                        .map(leader -> RatisMemberId.of(leader).address()),
                division.getRaftLog().getNextIndex(),
                Math.max(committed, applied),
                applied,
                snapshotIndex,
                members.stream()
                        .map(member -> isIncoming(member.storeId(), configuration)
                                ? member.withVotingStatus(Member.VotingStatus.INCOMING)
                                : member)
                        .map(member -> member.describe(progress.getOrDefault(member.storeId(), OptionalLong.empty())))
                        .toList(),
                describe(configuration, known.configuration().describe(committed), committed));
    }

    /** Whether a member votes only in the new half of a joint configuration. */
    static boolean isIncoming(long storeId, RaftConfiguration configuration) {
        Predicate<RaftPeer> isMember = peer -> RatisMemberId.of(peer.getId()).store() == storeId;
        return isJoint(configuration)
                && configuration.getCurrentPeers().stream().anyMatch(isMember)
                && configuration.getPreviousPeers().stream().noneMatch(isMember);
    }

    private static boolean isJoint(RaftConfiguration configuration) {
        return !configuration.getPreviousPeers().isEmpty();
    }

    /** A group's replica reports the index of Ratis's own configuration, on whose commit its deletion depends. */
    private ConfigurationInfo describe(RaftConfiguration members, ConfigurationInfo agreed, long commitIndex) {
        boolean isReplica = host.environment().replica() != null;
        long index = isReplica ? members.getLogEntryIndex() + 1 : agreed.index();
        boolean isCommitted = isReplica ? index > 0 && index <= commitIndex : agreed.committed();
        return new ConfigurationInfo(index, isCommitted, isJoint(members), false, agreed.protocol(), agreed.machine());
    }

    private long clusterId() {
        return folder.cluster() == null ? 0 : requireWired(folder.cluster()).getMostSignificantBits();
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
            progress.put(RatisMemberId.of(info.getServer()).store(), OptionalLong.of(info.getCommitIndex() + 1));
        }
        progress.put(folder.name().store(), OptionalLong.of(applied));
        return progress;
    }

    @Override
    public EngineStatus engineStatus() {
        long leaderCommitIndex = leaderCommitIndex();
        Optional<EngineStatus.QuorumContact> contact =
                parts == null || stopped ? Optional.empty() : RatisQuorumContact.of(parts.ratis());
        return new EngineStatus(
                stopping,
                /* bootstrapStatus= */ "",
                catchUpIndex(leaderCommitIndex),
                leaderCommitIndex,
                /* eventLoopStalledNanos= */ 0,
                /* diskStalledNanos= */ 0,
                /* canDemote= */ false,
                contact.orElse(EngineStatus.QuorumContact.NONE),
                Map.of(),
                Map.of("engine", RatisEngine.NAME, "recovering", "no"));
    }

    private long catchUpIndex(long committed) {
        // A node that is about to vote is not ready yet, so that an operator can count on its vote.
        if (catchUpIndex == Long.MAX_VALUE && committed > 0 && folder.origin() != NodeIdentityFile.JoinMode.STAGING) {
            catchUpIndex = committed;
        }
        return catchUpIndex;
    }

    private long leaderCommitIndex() {
        return parts == null || stopped
                ? 0
                : parts.ratis()
                        .queryDivision(RatisClusterAdmin::leaderCommitIndex)
                        .orElse(0L);
    }

    /** Returns 0 until this node has committed an entry of the leader's term: a new leader's index may be too low. */
    private static long leaderCommitIndex(Division division) {
        long own = division.getRaftLog().getLastCommittedIndex();
        TermIndex entry = own < 0 ? null : division.getRaftLog().getTermIndex(own);
        if (entry != null && entry.getTerm() != division.getInfo().getCurrentTerm()) {
            return 0;
        }
        RaftPeerId leader = division.getInfo().getLeaderId();
        return division.getCommitInfos().stream()
                .filter(info -> RaftPeerId.valueOf(info.getServer().getId()).equals(leader))
                .mapToLong(info -> info.getCommitIndex() + 1)
                .findFirst()
                .orElse(0);
    }

    @Override
    public boolean isUnresponsive(long member) {
        return parts != null
                && parts.ratis().followers().entrySet().stream()
                        .anyMatch(other -> other.getKey().store() == member && !other.getValue());
    }

    /** Uses the member's commit index, which Ratis never advances beyond the entries that the member has flushed. */
    @Override
    public CompletionStage<Long> syncedIndex(MemberInfo member) {
        return CompletableFuture.completedFuture(requireWired(parts)
                .ratis()
                .queryDivision(division -> commitIndexOf(member, division))
                .orElse(-1L));
    }

    private static long commitIndexOf(MemberInfo member, Division division) {
        return division.getCommitInfos().stream()
                .filter(info -> RatisMemberId.of(info.getServer()).store() == member.storeId())
                .mapToLong(info -> info.getCommitIndex() + 1)
                .findFirst()
                .orElse(-1);
    }

    @Override
    public CompletionStage<List<String>> askPeers(Command command) {
        RatisComponents wired = parts;
        if (wired == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        Message request = command.name().equals(APPLIED_INDEX.name())
                ? PeerRequestHandler.appliedIndexRequest()
                : PeerRequestHandler.command(command);
        List<CompletableFuture<List<String>>> answers = wired.ratis().members().stream()
                .filter(member -> !member.getId().equals(folder.name().peerId()))
                .map(member -> wired.ratis()
                        .ask(member, request)
                        .thenApply(answer -> List.of(answer))
                        .orTimeout(PEER_TRANSPORT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                        .exceptionally(failure -> List.of()))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        answers.stream().flatMap(each -> each.join().stream()).toList());
    }

    /** Asks the members only whether they respond, and takes their roles from this node's status. */
    @Override
    public CompletionStage<List<Map.Entry<String, String>>> peers() {
        NodeStatus status = status();
        List<CompletableFuture<Map.Entry<String, String>>> states = status.members().stream()
                .map(member -> responds(member)
                        .thenApply(
                                responds -> Map.entry(member.address(), responds ? role(member, status) : "Timeout")))
                .toList();
        return CompletableFuture.allOf(states.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> states.stream()
                        .map(CompletableFuture::join)
                        .sorted(Map.Entry.comparingByKey())
                        .toList());
    }

    private CompletableFuture<Boolean> responds(MemberInfo member) {
        if (member.storeId() == folder.name().store() || isUnresponsive(member.storeId())) {
            return CompletableFuture.completedFuture(
                    member.storeId() == folder.name().store());
        }
        RatisMemberId name = new RatisMemberId(member.storeId(), member.address(), member.id());
        return requireWired(parts).ratis().responds(name.peer(!member.voter()));
    }

    private static String role(MemberInfo member, NodeStatus status) {
        if (member.address().equals(status.leader().orElse(""))) {
            return "Leader";
        }
        return member.voter() ? "Follower" : "Learner";
    }

    // ---- administration

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        return requireWired(parts).changes().change(change);
    }

    @Override
    public CompletionStage<Void> changeMembersOf(NodeStatus basis, MembershipChange.Builder change) {
        return requireWired(parts).replicaChanges().change(basis, change.build());
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        return requireWired(parts).changes().transfer(idOrAddress);
    }

    @Override
    public CompletionStage<Long> snapshot() {
        // Otherwise the snapshot file might appear after the node has abandoned its cluster for another.
        Optional.ofNullable(requireWired(parts).founder()).ifPresent(ClusterInvitationHandler::markUsed);
        return requireWired(parts).snapshots().take();
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        return CompletableFuture.failedFuture(
                RatisUnsupportedFeatures.command("Ratis shrinks its log itself, after each snapshot"));
    }
}
