package dev.huck.runtime.testing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineStatus;
import dev.huck.runtime.engine.Proposal;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.Proposer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A replicator that only records its calls, so that the test can play the consensus core. */
public final class FakeReplicator implements Replicator, Proposer, ClusterAdmin {
    /** The operations that were submitted and not yet taken by the test. */
    public final List<QueuedClientCommand> submitted = new ArrayList<>();
    /** The calls that this replicator received, as text, in order. */
    public final List<String> calls = new ArrayList<>();
    /** The result of the last administrative request, which the test completes. */
    public CompletableFuture<Object> request = new CompletableFuture<>();

    public final NodeMetrics counted = new NodeMetrics();

    /** The applied index that {@link #status} reports. */
    public long appliedIndex = 10;

    public boolean leaseValid = true;
    public boolean forwards;
    public boolean answersForwardedWrites;

    // What the event loop sees of the engine, and what it has passed to the engine.
    public long term = 1;
    public long lastIndex;
    public long commitIndex;
    public Configuration configuration = Configuration.EMPTY;
    public final List<Proposal> proposals = new ArrayList<>();
    public final List<RequestContext> readIndexRequests = new ArrayList<>();
    public final List<PeerMessage> messages = new ArrayList<>();

    /** The first term in which this node is leader, unless it forwards commands. */
    public long leadsSince;
    /** The result of a member status poll, and the number of polls so far. */
    public CompletableFuture<List<Map.Entry<String, String>>> states = CompletableFuture.completedFuture(
            List.of(Map.entry("127.0.0.1:7481", "Leader"), Map.entry("127.0.0.1:7482", "Follower")));

    public final Set<Long> silent = new HashSet<>();
    public Role role = Role.LEADER;
    public int protocol = 1;
    public boolean stopping;
    public Optional<String> leader = Optional.of("127.0.0.1:7481");
    public long leaderPatience;

    private final Consumer<List<QueuedClientCommand>> submissionHandler;

    /** Creates a replicator that passes submitted operations to the consumer, or keeps them if the consumer is null. */
    public FakeReplicator(Consumer<List<QueuedClientCommand>> submissionHandler) {
        this.submissionHandler = submissionHandler == null ? submitted::addAll : submissionHandler;
    }

    @Override
    public void submit(List<? extends ClientRequest> requests) {
        submissionHandler.accept(
                requests.stream().map(QueuedClientCommand.class::cast).toList());
    }

    /** Removes and returns the oldest submitted operation. */
    public QueuedClientCommand take() {
        return submitted.remove(0);
    }

    @Override
    public void onClientLeft(ClientRequest request) {
        calls.add("abandoned " + request.command());
    }

    @Override
    public boolean isLeaseValid(long term) {
        return leaseValid;
    }

    @Override
    public EngineStatus engineStatus() {
        return new EngineStatus(stopping, "", 0, 0, 0, 0, true, null, Map.of(), Map.of());
    }

    @Override
    public ReplicationState state() {
        return new ReplicationState(
                !forwards,
                forwards ? 0 : term,
                term,
                forwards ? 2 : 1,
                configuration,
                true,
                lastIndex,
                commitIndex,
                0,
                0,
                false,
                0);
    }

    @Override
    public ReplicationState propose(Proposal proposal) {
        proposals.add(proposal);
        lastIndex++;
        return state();
    }

    @Override
    public void readIndex(RequestContext context, boolean anywhere, long deadline) {
        readIndexRequests.add(context);
    }

    @Override
    public String notLeaderError() {
        return "TRY 127.0.0.1:7482";
    }

    @Override
    public void send(long member, String address, PeerMessage message) {
        messages.add(message);
    }

    @Override
    public void onBlockedCommandsReleased(long term, List<Long> ranks) {}

    @Override
    public boolean receivesEntries() {
        return !forwards;
    }

    @Override
    public boolean canForward() {
        return forwards;
    }

    @Override
    public boolean answersForwardedWrites() {
        return answersForwardedWrites;
    }

    /** Makes the engine's configuration have voters with these store ids, of the current version. */
    public void setMembers(long... stores) {
        List<Member> members = new ArrayList<>();
        for (long store : stores) {
            members.add(new Member(
                    store, "n" + store, "host:" + store, Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT));
        }
        configuration = new Configuration(0, members, Configuration.Settings.DEFAULT);
    }

    @Override
    public boolean ownsAllBlockedCommands(long term) {
        return !forwards && term >= leadsSince;
    }

    @Override
    public boolean forwards() {
        return forwards;
    }

    @Override
    public long leaderWaitNanos() {
        return leaderPatience;
    }

    @Override
    public void requestCommitIndex() {
        calls.add("refresh");
    }

    @Override
    public void applied(long index) {
        calls.add("applied " + index);
    }

    @Override
    public void machineFailed(Throwable cause, long index) {
        calls.add(cause == null ? "distrusted" : "failed " + index + " " + cause.getMessage());
    }

    @Override
    public void machineRestarted(long appliedIndex, long restored, boolean isRebuilt) {
        calls.add("restarted " + appliedIndex);
    }

    @Override
    public void diverged(StateDivergence finding, boolean again, boolean needsRebuild) {
        calls.add("diverged at " + finding.index() + (again ? " again" : ""));
    }

    @Override
    public void snapshotSaved(LogPosition position) {
        calls.add("saved " + position.index());
    }

    @Override
    public void snapshotAbandoned(String reason) {
        calls.add("abandoned: " + reason);
    }

    private <T> CompletionStage<T> requested(String what) {
        calls.add(what);
        CompletableFuture<T> thread = new CompletableFuture<>();
        request = new CompletableFuture<>();
        request.whenComplete((done, failure) -> {
            if (failure == null) {
                thread.complete(null);
            } else {
                thread.completeExceptionally(failure);
            }
        });
        return thread;
    }

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        List<String> words = new ArrayList<>();
        change.steps().forEach(step -> words.add((step.kind() + " " + step.member() + " " + step.address()).strip()));
        change.basis().ifPresent(index -> words.add("if " + index));
        return requested(String.join("; ", words));
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        return requested(("transfer " + idOrAddress).strip());
    }

    @Override
    public CompletionStage<Long> snapshot() {
        return requested("snapshot");
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        return requested("shrink");
    }

    @Override
    public NodeStatus status() {
        List<MemberInfo> members = List.of(
                new MemberInfo(
                        "one",
                        1,
                        "127.0.0.1:7481",
                        Voting.VOTER,
                        new MemberInfo.Versions(1, 2),
                        new MemberInfo.Versions(1, 1),
                        OptionalLong.of(10)),
                new MemberInfo(
                        "two",
                        2,
                        "127.0.0.1:7482",
                        Voting.VOTER,
                        new MemberInfo.Versions(1, 1),
                        new MemberInfo.Versions(1, 1),
                        OptionalLong.empty()));
        ConfigurationInfo configuration = new ConfigurationInfo(4, true, false, false, protocol, 1);
        return new NodeStatus("one", 1, 9, role, 3, leader, 12, 11, appliedIndex, 5, members, configuration);
    }

    @Override
    public boolean isUnresponsive(long member) {
        return silent.contains(member);
    }

    @Override
    public CompletionStage<List<String>> askPeers(Command command) {
        calls.add("ask " + command.name());
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletionStage<List<Map.Entry<String, String>>> peers() {
        return states;
    }
}
