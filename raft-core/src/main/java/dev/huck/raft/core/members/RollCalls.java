package dev.huck.raft.core.members;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MemberReport;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.message.RollCall.Answer;
import dev.huck.raft.core.message.RollCall.Question;
import dev.huck.raft.core.peers.Peers;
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
public final class RollCalls {
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(1);
    /** The state reported for a member that does not answer in time, spelled as in the Go framework Finn. */
    private static final String TIMEOUT = "Timeout";
    /** The state reported if a node with another data directory or cluster answers at a member's address. */
    private static final String INVALID = "Invalid";

    private final Stage stage;
    private final Peers peers;
    private final long self;
    private final Supplier<Map<String, Long>> figures;
    private final Map<Long, Call> calls = new HashMap<>();
    private final Map<Long, Inquiry> inquiries = new HashMap<>();
    private long lastCall;

    /** A status poll in progress: the members that have not answered yet, and the states of those that have. */
    private record Call(
            Map<String, Member> missing,
            Map<String, String> states,
            CompletableFuture<List<Map.Entry<String, String>>> future) {}

    /** A pending request for one member's metrics. */
    private record Inquiry(Member member, CompletableFuture<Optional<MemberReport>> future) {}

    /**
     * @param figures returns the metrics that this node reports to other members
     * @param lastCall a request id above those of this node's earlier processes, whose answers may still be in flight
     */
    public RollCalls(Stage stage, Peers peers, long self, Supplier<Map<String, Long>> figures, long lastCall) {
        this.lastCall = lastCall;
        this.stage = stage;
        this.peers = peers;
        this.self = self;
        this.figures = figures;
    }

    /**
     * Asks all members for their state.
     *
     * @param future completed within a second with address and state of each member, sorted by address
     */
    public void begin(
            Configuration configuration, Role role, CompletableFuture<List<Map.Entry<String, String>>> future) {
        Call call = new Call(new TreeMap<>(), new TreeMap<>(), future);
        long number = ++lastCall;
        calls.put(number, call);
        for (Member member : configuration.members()) {
            if (member.storeId() == self) {
                call.states.put(member.address(), Cluster.nameOf(role));
            } else {
                call.missing.put(member.address(), member);
                peers.send(member.address(), 0, new Question(number));
            }
        }
        if (call.missing.isEmpty()) {
            end(number);
        } else {
            stage.schedule(PATIENCE, () -> end(number));
        }
    }

    /**
     * Asks one member for its metrics.
     *
     * @param address the member's address
     * @param future completed within a second; with an empty value if the member does not answer
     */
    public void ask(
            String address, Configuration configuration, Role role, CompletableFuture<Optional<MemberReport>> future) {
        Optional<Member> found = configuration.members().stream()
                .filter(member -> member.address().equals(address))
                .findFirst();
        if (found.isEmpty()) {
            future.completeExceptionally(new HuckException.Rejected(Cluster.UNKNOWN_PEER));
        } else if (found.get().storeId() == self) {
            future.complete(Optional.of(new MemberReport(role, figures.get())));
        } else {
            long number = ++lastCall;
            inquiries.put(number, new Inquiry(found.get(), future));
            peers.send(address, 0, new Question(number, configuration.protocol() >= 3));
            stage.schedule(PATIENCE, () -> {
                inquiries.remove(number);
                future.complete(Optional.empty());
            });
        }
    }

    /** Answers another node's status request. */
    public void asked(Question question, String sender, Role role) {
        peers.send(sender, 0, new Answer(question.call(), self, role, question.detailed() ? figures.get() : Map.of()));
    }

    /** Records a node's answer to a status request. */
    public void answered(Answer answer, String sender, boolean sameCluster) {
        Inquiry inquiry = inquiries.get(answer.call());
        if (inquiry != null
                && sameCluster
                && inquiry.member.storeId() == answer.storeId()
                && inquiry.member.address().equals(sender)) {
            inquiries.remove(answer.call());
            inquiry.future.complete(Optional.of(new MemberReport(answer.role(), answer.figures())));
            return;
        }
        Call call = calls.get(answer.call());
        Member member = call == null ? null : call.missing.remove(sender);
        if (call == null || member == null) {
            return;
        }
        boolean expected = sameCluster && member.storeId() == answer.storeId();
        call.states.put(sender, expected ? Cluster.nameOf(answer.role()) : INVALID);
        if (call.missing.isEmpty()) {
            end(answer.call());
        }
    }

    private void end(long number) {
        Call call = calls.remove(number);
        if (call != null) {
            call.missing.keySet().forEach(address -> call.states.put(address, TIMEOUT));
            call.future.complete(List.copyOf(call.states.entrySet()));
        }
    }
}
