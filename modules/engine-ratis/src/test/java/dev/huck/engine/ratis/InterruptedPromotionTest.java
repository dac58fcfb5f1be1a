package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static dev.huck.engine.ratis.RatisTestNodes.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.engine.ratis.RatisNodeTest.CounterState;
import dev.huck.harness.Await;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader loses its majority while it promotes a learner, and then needs that learner's vote. */
@Tag("long")
@Isolated
class InterruptedPromotionTest {
    private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";

    @TempDir
    Path folder;

    @AfterEach
    void reconnect() {
        CodeInjectionForTesting.remove(APPEND_ENTRIES);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void learnerThatMissedItsPromotionVotes(boolean hasJointConfiguration, boolean restarts) throws Exception {
        Options founder = RatisTestNodes.options(folder.resolve("a")).id("a").build();
        Options learner = RatisTestNodes.options(folder.resolve("b"))
                .id("b")
                .join(founder.address())
                .learner(true)
                .build();
        try (Node first = Node.open(founder, CounterState::machine)) {
            assertEquals(1, sendCommand(first, "add"));
            Node second = Node.open(learner, CounterState::machine);
            try {
                assertEquals(2, sendCommand(second, "add"));
                Await.until("b is a member", () -> RatisTestNodes.members(first).size() == 2);
                AtomicBoolean isCutOff =
                        cutOffDuringPromotion(List.of(founder.address(), learner.address()), hasJointConfiguration);
                first.changeMembers(MembershipChange.builder().promote("b").build());
                Await.until(
                        "a steps down", () -> isCutOff.get() && first.status().role() != Role.LEADER);
                if (restarts) {
                    second.close();
                    second = Node.open(learner, CounterState::machine);
                }
                reconnect();

                assertEquals(3, sendCommand(second, "add"));
                Node promoted = second;
                Await.until(
                        "b votes",
                        () -> voters(promoted) == 2 && promoted.status().role() != Role.LEARNER);
            } finally {
                second.close();
            }
        }
    }

    @Test
    void remainingVotersFinishThePromotionOfAStoppedLeader() throws Exception {
        List<Node> nodes = new ArrayList<>();
        try {
            for (String id : List.of("a", "b", "c", "d")) {
                Options.Builder options =
                        RatisTestNodes.options(folder.resolve(id)).id(id).learner(id.equals("d"));
                nodes.stream().findFirst().ifPresent(first -> options.join(first.address()));
                Node node = Node.open(options.build(), CounterState::machine);
                nodes.add(node);
                assertEquals(nodes.size(), sendCommand(node, "add"));
                Await.until(id + " has joined", () -> voters(node) == Math.min(3, nodes.size()));
            }
            Node learner = nodes.get(3);
            Node leader = Await.value("a leader", () -> nodes.stream()
                    .filter(node -> node.status().role() == Role.LEADER)
                    .findAny()
                    .orElse(null));
            AtomicBoolean isCutOff =
                    cutOffDuringPromotion(nodes.stream().map(Node::address).toList(), true);
            leader.changeMembers(MembershipChange.builder().promote("d").build());
            Await.until("the joint configuration is committed", isCutOff::get);
            leader.close();
            reconnect();

            assertEquals(5, sendCommand(learner, "add"));
            Await.until("d votes", () -> voters(learner) == 4);
        } finally {
            nodes.forEach(Node::close);
        }
    }

    /** Fails all appends in a cluster, beginning with the joint or the final configuration in which all members vote. */
    private static AtomicBoolean cutOffDuringPromotion(List<String> addresses, boolean deliversJointConfiguration) {
        AtomicBoolean isCutOff = new AtomicBoolean();
        CodeInjectionForTesting.put(APPEND_ENTRIES, (receiver, sender, arguments) -> {
            if (!addresses.contains(RatisMemberId.of((RaftPeerId) receiver).address())) {
                return false;
            }
            boolean hasPromotion = ((AppendEntriesRequestProto) arguments[1])
                    .getEntriesList().stream()
                            .map(LogEntryProto::getConfigurationEntry)
                            .filter(members -> members.getPeersCount() == addresses.size())
                            .anyMatch(members -> !deliversJointConfiguration || members.getOldPeersCount() == 0);
            if (hasPromotion || isCutOff.get()) {
                isCutOff.set(true);
                throw new IllegalStateException("the test has cut this node off");
            }
            return false;
        });
        return isCutOff;
    }
}
