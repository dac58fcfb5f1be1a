package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.Nodes.PATIENCE;
import static dev.huck.engine.ratis.Nodes.ask;
import static dev.huck.engine.ratis.Nodes.assertRejected;
import static dev.huck.engine.ratis.Nodes.change;
import static dev.huck.engine.ratis.Nodes.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.RatisNodeTest.Counter;
import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.HuckException.Stopped;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that ask to join a cluster, and nodes that an operator adds. */
@Tag("long")
class JoinTest {
    @TempDir
    Path folder;

    private Options.Builder options(String id, String directory) {
        return Nodes.options(folder.resolve(directory)).id(id).joinsIfInvited(true);
    }

    @Test
    void nodeThatHasLostItsDiskJoinsOnlyAfterItsFormerSelfIsRemoved() throws Exception {
        try (Node first = member(options("a", "a"))) {
            // The second node is a learner, so that the first node keeps a majority without it.
            Options.Builder lost = options("b", "lost").join(first.address()).learner(true);
            member(lost).close();
            Options.Builder again = lost.directory(folder.resolve("empty"));
            assertRefused("id b", "b", again);
            assertRefused("address " + again.build().address(), "b", again.id("c"));
            assertEquals(List.of("a", "b"), ids(first));

            change(first, MembershipChange.builder().remove("b"));
            try (Node second = member(again.id("b"))) {
                assertEquals(List.of("a", "b"), ids(second));
            }
        }
    }

    @Test
    void directoryThatWasRefusedJoinsWithAnotherIdAndLeavesALearnerOne() throws Exception {
        try (Node first = member(options("a", "a"));
                Node learner = member(options("b", "b").join(first.address()).learner(true))) {
            assertRefused("id a", "a", options("a", "c").join(learner.address()));
            String nobody = "127.0.0.1:" + FreePorts.next(); // The first address does not answer, so the node tries the second.
            try (Node third = member(options("c", "c").join(nobody + "," + learner.address()))) {
                assertEquals(List.of("a", "b", "c"), ids(third));
                assertEquals(2, voters(third));
            }
        }
    }

    @Test
    @Tag("long")
    void learnerThatIsDownKeepsNobodyFromJoiningAndCatchesUpWhenItIsBack() throws Exception {
        try (Node first = member(options("a", "a"))) {
            Options.Builder learner = options("b", "b").join(first.address()).learner(true);
            member(learner).close();
            try (Node third = member(options("c", "c").join(first.address()));
                    Node back = Node.open(learner.build(), Counter::machine)) {
                assertEquals(List.of("a", "b", "c"), ids(third));
                assertEquals(3, ask(back, "count"));
            }
        }
    }

    @Test
    @Tag("long")
    void nodesWithoutDataGiveUpTheirOwnClustersWhenTheyAreAdded() throws Exception {
        try (Node first = member(options("a", "a"));
                Node learner = added(first, options("b", "b").build(), MembershipChange.Builder::addLearner)) {
            assertEquals(2, ask(learner, "add"));
            assertEquals(Role.LEARNER, learner.status().role());
            try (Node voter = added(first, options("c", "c").build(), MembershipChange.Builder::addVoter)) {
                assertEquals(3, ask(voter, "add"));
                assertEquals(List.of("a", "b", "c"), ids(voter));
                assertEquals(2, voters(voter));
                assertRejected(
                        "add one at a time",
                        first,
                        MembershipChange.builder().remove("a").promote("b"));
            }
        }
    }

    /** Adds a node to a cluster, and reopens the node when the invitation stops it, as a server does. */
    private static Node added(
            Node at, Options options, BiFunction<MembershipChange.Builder, String, MembershipChange.Builder> step)
            throws Exception {
        FutureTask<Boolean> adding = new FutureTask<>(() -> {
            change(at, step.apply(MembershipChange.builder(), options.address()));
            return true;
        });
        try (Node alone = Node.open(options, Counter::machine)) {
            new Thread(adding).start();
            Stopped end = assertTimeoutPreemptively(PATIENCE, () -> assertThrows(Stopped.class, alone::awaitClose));
            assertTrue(end.getMessage().startsWith("INVITED "), end.getMessage());
        }
        Node again = Node.open(options, Counter::machine);
        assertTrue(adding.get());
        return again;
    }

    @Test
    void nodeIsNotAddedIfItHasDataOrTheIdOfAMemberOrNobodyWouldOpenItAgain() throws Exception {
        Options.Builder used = options("b", "b");
        try (Node first = member(options("a", "a"));
                Node namesake = Node.open(options("a", "c").build(), Counter::machine);
                Node embedded =
                        Node.open(options("d", "d").joinsIfInvited(false).build(), Counter::machine)) {
            member(used).close();
            try (Node again = Node.open(used.build(), Counter::machine)) { // The restarted node has not yet replayed that write from its log.
                assertRejected("belongs to another cluster, and keeps its data", first, add(again.address()));
                assertEquals(1, ask(again, "count"));
            }
            assertRejected("a member with id a exists", first, add(namesake.address()));
            assertRejected("belongs to another cluster", first, add(embedded.address()));
            assertRejected("ERR invalid address 'nonsense'", first, add("nonsense"));
            assertEquals(List.of("a"), ids(first));
        }
    }

    @Test
    void addressAtWhichNobodyAnswersIsNamed() {
        String nobody = "127.0.0.1:" + FreePorts.next();
        try (Node first = member(options("a", "a").joinTimeout(Duration.ofMillis(100)))) {
            assertRejected("ERR no answer in time from " + nobody, first, add(nobody));
            // No node is invited for a change that is refused for another reason.
            assertRejected("peer is unknown", first, add(nobody).remove("typo"));
        }
    }

    private static MembershipChange.Builder add(String address) {
        return MembershipChange.builder().addVoter(address);
    }

    /** Starts a node and sends it a write, which is answered only once the node is a member. */
    private static Node member(Options.Builder options) {
        Node node = Node.open(options.build(), Counter::machine);
        assertTrue(ask(node, "add") > 0);
        return node;
    }

    private static List<String> ids(Node node) {
        return Nodes.members(node).stream().map(each -> each.id()).sorted().toList();
    }

    private static void assertRefused(String shared, String member, Options.Builder options) {
        try (Node node = Node.open(options.build(), Counter::machine)) {
            StartFailed refusal =
                    assertTimeoutPreemptively(PATIENCE, () -> assertThrows(StartFailed.class, node::awaitClose));
            assertEquals(
                    "ERR a member with " + shared + " exists, with another data directory: if that directory is lost,"
                            + " run RAFTREMOVEPEER " + member + " first, then try again",
                    refusal.getMessage());
        }
    }
}
