package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static dev.huck.engine.ratis.RatisTestNodes.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.engine.ratis.RatisNodeTest.CounterState;
import dev.huck.harness.Await;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader stops, or loses its majority, between the entries of a membership change. */
@Tag("long")
@Isolated
class InterruptedChangeTest {
    private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";
    private static final String REQUEST_VOTE = "RaftServerImpl.requestVote";

    @TempDir
    Path folder;

    private final List<Options> options = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        reconnect();
        CodeInjectionForTesting.remove(REQUEST_VOTE);
        nodes.forEach(Node::close);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void learnerThatMissedItsPromotionVotes(boolean hasJointConfiguration, boolean restarts) throws Exception {
        Node leader = start(1, 1);
        AtomicBoolean isCutOff =
                cutOff(nodes, members -> members.getPeersCount() == 2 && isJoint(members) != hasJointConfiguration);
        leader.changeMembers(MembershipChange.builder().promote("b").build());
        Await.until("a steps down", () -> isCutOff.get() && leader.status().role() != Role.LEADER);
        if (restarts) {
            nodes.get(1).close();
            nodes.set(1, Node.open(options.get(1), CounterState::machine));
        }
        reconnect();

        Node promoted = nodes.get(1);
        assertEquals(3, sendCommand(promoted, "add"));
        Await.until("b votes", () -> voters(promoted) == 2 && promoted.status().role() != Role.LEARNER);
    }

    @Test
    void remainingVotersFinishThePromotionOfAStoppedLeader() throws Exception {
        Node leader = start(3, 1);
        AtomicBoolean isCutOff = cutOff(nodes, members -> members.getPeersCount() == 4 && !isJoint(members));
        leader.changeMembers(MembershipChange.builder().promote("d").build());
        Await.until("the joint configuration is committed", isCutOff::get);
        leader.close();
        reconnect();

        assertEquals(5, sendCommand(nodes.get(3), "add"));
        Await.until("d votes", () -> voters(nodes.get(3)) == 4);
    }

    @Test
    void learnerWithTheJointConfigurationStandsForElection() throws Exception {
        Node leader = start(1, 1);
        cutOff(nodes, members -> members.getPeersCount() == 2 && !isJoint(members));
        leader.changeMembers(MembershipChange.builder().promote("b").build());
        // Only a learner that runs an election timer can lead if its log is the longest.
        AtomicBoolean hasAsked = new AtomicBoolean();
        CodeInjectionForTesting.put(REQUEST_VOTE, (receiver, candidate, arguments) -> {
            hasAsked.compareAndSet(false, isNode(candidate, nodes.get(1)));
            return false;
        });
        Await.until("b asks for a vote", hasAsked::get);
        reconnect();

        assertEquals(3, sendCommand(nodes.get(1), "add"));
    }

    @Test
    void promotionThatTheNextLeaderLacksIsUndone() throws Exception {
        Node leader = start(3, 1);
        Node learner = nodes.get(3);
        // Nobody is elected before the old leader has asked d for a vote, which makes d act on its promotion.
        failVoteRequests(candidate -> true);
        cutOff(nodes.subList(0, 3), InterruptedChangeTest::isJoint);
        leader.changeMembers(MembershipChange.builder().promote("d").build());
        Await.until("d has its promotion", () -> learner.status().role() != Role.LEARNER);
        leader.close();
        failVoteRequests(candidate -> isNode(candidate, learner));
        reconnect();

        Await.until("d is a learner again", () -> learner.status().role() == Role.LEARNER);
        assertEquals(5, sendCommand(learner, "add"));
        assertEquals(3, voters(learner));
    }

    @Test
    void lastVoterLeadsAfterTheLeaderOfTwoIsRemoved() throws Exception {
        Node leader = start(2, 0);
        Node other = nodes.get(1 - nodes.indexOf(leader));
        cutOff(nodes, members -> members.getPeersCount() == 1 && !isJoint(members));
        RatisTestNodes.changeMembers(other, MembershipChange.builder().remove(leader.address()));

        assertEquals(3, sendCommand(other, "add"));
        assertEquals(1, voters(other));
    }

    /** Starts the nodes a, b and so on, sends each a write, and returns the leader. */
    private Node start(int voters, int learners) throws Exception {
        for (int i = 0; i < voters + learners; i++) {
            String id = Character.toString('a' + i);
            Options.Builder next =
                    RatisTestNodes.options(folder.resolve(id)).id(id).learner(i >= voters);
            options.add((i == 0 ? next : next.join(nodes.get(0).address())).build());
            Node node = Node.open(options.get(i), CounterState::machine);
            nodes.add(node);
            assertEquals(nodes.size(), sendCommand(node, "add"));
            Await.until(
                    id + " has joined",
                    () -> RatisTestNodes.members(node).size() == nodes.size()
                            && voters(node) == Math.min(voters, nodes.size()));
        }
        return Await.value(
                "a leader",
                () -> nodes.stream()
                        .filter(node -> node.status().role() == Role.LEADER)
                        .findAny()
                        .orElse(null));
    }

    /** Fails all appends to some nodes, beginning with the first append that has a matching configuration. */
    private static AtomicBoolean cutOff(List<Node> receivers, Predicate<RaftConfigurationProto> first) {
        AtomicBoolean isCutOff = new AtomicBoolean();
        CodeInjectionForTesting.put(APPEND_ENTRIES, (receiver, sender, arguments) -> {
            List<LogEntryProto> entries = ((AppendEntriesRequestProto) arguments[1]).getEntriesList();
            if (receivers.stream().anyMatch(node -> isNode(receiver, node))
                    && (isCutOff.get()
                            || entries.stream()
                                    .map(LogEntryProto::getConfigurationEntry)
                                    .anyMatch(first))) {
                isCutOff.set(true);
                throw new IllegalStateException("the test has cut this node off");
            }
            return false;
        });
        return isCutOff;
    }

    private static void failVoteRequests(Predicate<Object> candidates) {
        CodeInjectionForTesting.put(REQUEST_VOTE, (receiver, candidate, arguments) -> {
            if (candidates.test(candidate)) {
                throw new IllegalStateException("the test keeps this candidate from being elected");
            }
            return false;
        });
    }

    private static void reconnect() {
        CodeInjectionForTesting.remove(APPEND_ENTRIES);
    }

    private static boolean isNode(Object peerId, Node node) {
        return RatisMemberId.of((RaftPeerId) peerId).address().equals(node.address());
    }

    private static boolean isJoint(RaftConfigurationProto members) {
        return members.getOldPeersCount() > 0;
    }
}
