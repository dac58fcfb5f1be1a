package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.TIMEOUT;
import static dev.huck.engine.ratis.RatisTestNodes.assertRejected;
import static dev.huck.engine.ratis.RatisTestNodes.changeMembers;
import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static dev.huck.engine.ratis.RatisTestNodes.voters;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.RatisNodeTest.CounterState;
import dev.huck.harness.Await;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.HuckException.Stopped;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.Role;
import java.io.DataInput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that ask to join a cluster, and nodes that an operator adds. */
@Tag("long")
class RatisJoinTest {
    @TempDir
    Path folder;

    private Options.Builder options(String id, String directory) {
        return RatisTestNodes.options(folder.resolve(directory)).id(id).joinsIfInvited(true);
    }

    @Test
    void nodeThatLostItsDiskJoinsOnlyAfterItsOldMembershipIsRemoved() throws Exception {
        try (Node first = startMember(options("a", "a"))) {
            // The second node is a learner, so that the first node keeps a majority without it.
            Options.Builder lost = options("b", "lost").join(first.address()).learner(true);
            startMember(lost).close();
            Options.Builder again = lost.directory(folder.resolve("empty"));
            assertRefused("id b", "b", again);
            assertRefused("address " + again.build().address(), "b", again.id("c"));
            assertEquals(List.of("a", "b"), ids(first));

            changeMembers(first, MembershipChange.builder().remove("b"));
            try (Node second = startMember(again.id("b"))) {
                assertEquals(List.of("a", "b"), ids(second));
            }
        }
    }

    @Test
    void refusedNodeJoinsWithAnotherIdAndExistingLearnerStaysALearner() throws Exception {
        try (Node first = startMember(options("a", "a"));
                Node learner =
                        startMember(options("b", "b").join(first.address()).learner(true))) {
            assertRefused("id a", "a", options("a", "c").join(learner.address()));
            // The first address does not answer, so the node tries the second.
            String unusedAddress = "127.0.0.1:" + FreeRatisPorts.next();
            try (Node third = startMember(options("c", "c").join(unusedAddress + "," + learner.address()))) {
                assertEquals(List.of("a", "b", "c"), ids(third));
                Await.until("c votes", () -> voters(third) == 2);
            }
        }
    }

    @Test
    @Tag("long")
    void stoppedLearnerDoesNotBlockJoinsAndCatchesUpAfterRestart() throws Exception {
        try (Node first = startMember(options("a", "a"))) {
            Options.Builder learner = options("b", "b").join(first.address()).learner(true);
            startMember(learner).close();
            try (Node third = startMember(options("c", "c").join(first.address()));
                    Node back = Node.open(learner.build(), CounterState::machine)) {
                assertEquals(List.of("a", "b", "c"), ids(third));
                assertEquals(3, sendCommand(back, "count"));
            }
        }
    }

    @Test
    @Tag("long")
    void nodesWithoutDataAbandonTheirOwnClustersWhenAdded() throws Exception {
        try (Node first = startMember(options("a", "a"));
                Node learner = addNode(first, options("b", "b").build(), MembershipChange.Builder::addLearner)) {
            assertEquals(2, sendCommand(learner, "add"));
            assertEquals(Role.LEARNER, learner.status().role());
            try (Node voter = addNode(first, options("c", "c").build(), MembershipChange.Builder::addVoter)) {
                assertEquals(3, sendCommand(voter, "add"));
                assertEquals(List.of("a", "b", "c"), ids(voter));
                assertEquals(2, voters(voter));
                // Ratis would refuse this change as a single step, because half of the voters are new.
                changeMembers(voter, MembershipChange.builder().remove("a").promote("b"));
                assertEquals(4, sendCommand(learner, "add"));
                assertEquals(List.of("b", "c"), ids(learner));
                assertEquals(2, voters(learner));
            }
        }
    }

    /** Adds a node to a cluster, and reopens the node when the invitation stops it, as a server does. */
    private static Node addNode(
            Node at, Options options, BiFunction<MembershipChange.Builder, String, MembershipChange.Builder> step)
            throws Exception {
        FutureTask<Boolean> adding = new FutureTask<>(() -> {
            changeMembers(at, step.apply(MembershipChange.builder(), options.address()));
            return true;
        });
        try (Node alone = Node.open(options, CounterState::machine)) {
            new Thread(adding).start();
            Stopped end = assertTimeoutPreemptively(TIMEOUT, () -> assertThrows(Stopped.class, alone::awaitClose));
            assertTrue(end.getMessage().startsWith("INVITED "), end.getMessage());
        }
        Node again = Node.open(options, CounterState::machine);
        assertTrue(adding.get());
        return again;
    }

    @Test
    void nodeIsNotAddedIfItHasDataOrADuplicateIdOrIgnoresInvitations() throws Exception {
        Options.Builder used = options("b", "b");
        try (Node first = startMember(options("a", "a"));
                Node duplicateId = Node.open(options("a", "c").build(), CounterState::machine);
                Node embedded =
                        Node.open(options("d", "d").joinsIfInvited(false).build(), CounterState::machine)) {
            startMember(used).close();
            // The restarted node has not yet replayed that write from its log.
            try (Node again = Node.open(used.build(), CounterState::machine)) {
                assertRejected("belongs to another cluster, and keeps its data", first, add(again.address()));
                assertEquals(1, sendCommand(again, "count"));
            }
            assertRejected("a member with id a exists", first, add(duplicateId.address()));
            assertRejected("belongs to another cluster", first, add(embedded.address()));
            assertRejected("ERR invalid address 'nonsense'", first, add("nonsense"));
            assertEquals(List.of("a"), ids(first));
        }
    }

    @Test
    void joiningNodeVotesOnlyAfterItHasLoadedItsSnapshot() throws Exception {
        CountDownLatch mayLoad = new CountDownLatch(1);
        try (Node first = startMember(options("a", "a"))) {
            first.snapshot().toCompletableFuture().join();
            Options joining = options("b", "b").join(first.address()).build();
            try (Node second = Node.open(joining, () -> loadingAfter(mayLoad))) {
                try {
                    Await.until("b is a member", () -> ids(first).size() == 2);
                    assertTrue(sendCommand(first, "add") > 0);
                    assertEquals(1, voters(first));
                } finally {
                    mayLoad.countDown();
                }
                Await.until("b votes", () -> voters(second) == 2);
            }
        }
    }

    /** Returns a counter whose {@link Machine#restore} waits for a latch. */
    private static Machine loadingAfter(CountDownLatch mayLoad) {
        Machine counter = CounterState.machine();
        return new Machine() {
            @Override
            public void command(Applier applier, Command command) {
                counter.command(applier, command);
            }

            @Override
            public Snapshot snapshot() {
                return counter.snapshot();
            }

            @Override
            public void restore(DataInput in) throws IOException {
                try {
                    mayLoad.await();
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
                counter.restore(in);
            }
        };
    }

    @Test
    void nodeThatIsClosedDuringItsJoinUnlocksItsDirectory() throws Exception {
        int port = FreeRatisPorts.next();
        try (ServerSocket silent =
                new ServerSocket(RatisMemberId.ratisPort(port), 1, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout((int) TIMEOUT.toMillis());
            Options joining = options("b", "b").join("127.0.0.1:" + port).build();
            Node node = Node.open(joining, CounterState::machine);
            try (Socket request = silent.accept()) {
                assertTrue(request.getInputStream().read() >= 0);
                node.close();
                assertDoesNotThrow(() -> Node.open(joining, CounterState::machine))
                        .close();
            }
        }
    }

    @Test
    void errorNamesTheAddressAtWhichNoNodeAnswers() {
        String unusedAddress = "127.0.0.1:" + FreeRatisPorts.next();
        try (Node first = startMember(options("a", "a").joinTimeout(Duration.ofMillis(100)))) {
            assertRejected("ERR no answer in time from " + unusedAddress, first, add(unusedAddress));
            // No node is invited for a change that is refused for another reason.
            assertRejected("peer is unknown", first, add(unusedAddress).remove("typo"));
        }
    }

    private static MembershipChange.Builder add(String address) {
        return MembershipChange.builder().addVoter(address);
    }

    /** Starts a node and sends it a write, which is answered only once the node is a member. */
    private static Node startMember(Options.Builder options) {
        Node node = Node.open(options.build(), CounterState::machine);
        assertTrue(sendCommand(node, "add") > 0);
        return node;
    }

    private static List<String> ids(Node node) {
        return RatisTestNodes.members(node).stream()
                .map(each -> each.id())
                .sorted()
                .toList();
    }

    private static void assertRefused(String shared, String member, Options.Builder options) {
        try (Node node = Node.open(options.build(), CounterState::machine)) {
            StartFailed refusal =
                    assertTimeoutPreemptively(TIMEOUT, () -> assertThrows(StartFailed.class, node::awaitClose));
            assertEquals(
                    "ERR a member with " + shared + " exists, with another data directory: if that directory is lost,"
                            + " run RAFTREMOVEPEER " + member + " first, then try again",
                    refusal.getMessage());
        }
    }
}
