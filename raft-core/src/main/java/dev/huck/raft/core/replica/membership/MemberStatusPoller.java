package dev.huck.raft.core.replica.membership;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MemberReport;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.message.MemberStatusMessage.StatusReply;
import dev.huck.runtime.message.MemberStatusMessage.StatusRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Polls every member for its status. Each member answers for itself, because no node, not even the leader, knows the
 * state of all others. Runs only on the event-loop thread.
 */
public final class MemberStatusPoller {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The state reported for a member that does not answer in time, spelled as in the Go framework Finn. */
    private static final String TIMEOUT = "Timeout";
    /** The state reported if a node with another data directory or cluster answers at a member's address. */
    private static final String INVALID = "Invalid";

    private final EventThread thread;
    private final PeerMessenger peers;
    private final long self;
    private final Supplier<Map<String, Long>> ownMetrics;
    private final Map<Long, ClusterPoll> polls = new HashMap<>();
    private final Map<Long, MetricsRequest> metricsRequests = new HashMap<>();
    private long lastCallId;

    /** A status poll in progress: the members that have not answered yet, and the states of those that have. */
    private record ClusterPoll(
            Map<String, Member> missing,
            Map<String, String> states,
            CompletableFuture<List<Map.Entry<String, String>>> future) {}

    /** A pending request for one member's metrics. */
    private record MetricsRequest(Member member, CompletableFuture<Optional<MemberReport>> future) {}

    /**
     * @param ownMetrics returns the metrics that this node reports to other members
     * @param lastCallId a request id above those of this node's earlier processes, whose answers may still be in flight
     */
    public MemberStatusPoller(
            EventThread thread,
            PeerMessenger peers,
            long self,
            Supplier<Map<String, Long>> ownMetrics,
            long lastCallId) {
        this.lastCallId = lastCallId;
        this.thread = thread;
        this.peers = peers;
        this.self = self;
        this.ownMetrics = ownMetrics;
    }

    /**
     * Asks all members for their state.
     *
     * @param future completed within a second with address and state of each member, sorted by address
     */
    public void pollAll(
            Configuration configuration, Role role, CompletableFuture<List<Map.Entry<String, String>>> future) {
        ClusterPoll call = new ClusterPoll(new TreeMap<>(), new TreeMap<>(), future);
        long number = ++lastCallId;
        polls.put(number, call);
        for (Member member : configuration.members()) {
            if (member.storeId() == self) {
                call.states.put(member.address(), Member.roleName(role));
            } else {
                call.missing.put(member.address(), member);
                peers.send(member.address(), 0, new StatusRequest(number));
            }
        }
        if (call.missing.isEmpty()) {
            finishPoll(number);
        } else {
            thread.schedule(TIMEOUT_NANOS, () -> finishPoll(number));
        }
    }

    /**
     * Asks one member for its metrics.
     *
     * @param future completed within a second; with an empty value if the member does not answer
     */
    public void requestReport(
            String address, Configuration configuration, Role role, CompletableFuture<Optional<MemberReport>> future) {
        Optional<Member> found = configuration.members().stream()
                .filter(member -> member.address().equals(address))
                .findFirst();
        if (found.isEmpty()) {
            future.completeExceptionally(new HuckException.Rejected(ClusterAdmin.UNKNOWN_PEER));
        } else if (found.get().storeId() == self) {
            future.complete(Optional.of(new MemberReport(role, ownMetrics.get())));
        } else {
            long number = ++lastCallId;
            metricsRequests.put(number, new MetricsRequest(found.get(), future));
            peers.send(address, 0, new StatusRequest(number, true));
            thread.schedule(TIMEOUT_NANOS, () -> {
                metricsRequests.remove(number);
                future.complete(Optional.empty());
            });
        }
    }

    /** Answers another node's status request. */
    public void onQuestion(StatusRequest question, String sender, Role role) {
        peers.send(
                sender,
                0,
                new StatusReply(question.call(), self, role, question.detailed() ? ownMetrics.get() : Map.of()));
    }

    /** Records a node's answer to a status request. */
    public void onAnswer(StatusReply answer, String sender, boolean sameCluster) {
        MetricsRequest inquiry = metricsRequests.get(answer.call());
        if (inquiry != null
                && sameCluster
                && inquiry.member.storeId() == answer.storeId()
                && inquiry.member.address().equals(sender)) {
            metricsRequests.remove(answer.call());
            inquiry.future.complete(Optional.of(new MemberReport(answer.role(), answer.statistics())));
            return;
        }
        ClusterPoll call = polls.get(answer.call());
        Member member = call == null ? null : call.missing.remove(sender);
        if (call == null || member == null) {
            return;
        }
        boolean expected = sameCluster && member.storeId() == answer.storeId();
        call.states.put(sender, expected ? Member.roleName(answer.role()) : INVALID);
        if (call.missing.isEmpty()) {
            finishPoll(answer.call());
        }
    }

    private void finishPoll(long number) {
        ClusterPoll call = polls.remove(number);
        if (call != null) {
            call.missing.keySet().forEach(address -> call.states.put(address, TIMEOUT));
            call.future.complete(List.copyOf(call.states.entrySet()));
        }
    }
}
