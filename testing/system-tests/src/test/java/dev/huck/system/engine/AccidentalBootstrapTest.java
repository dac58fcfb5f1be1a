package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.testkit.cluster.Ports;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that has bootstrapped its own cluster although it was meant to be a member of another cluster. */
@Timeout(120)
@Tag("ci")
class AccidentalBootstrapTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(1, TicketCounterMachine::machine)
            // A membership change fails if the new voter is silent for an election timeout, so the timeouts are long.
            .options(options ->
                    options.electionTimeoutMin(Duration.ofSeconds(2)).electionTimeoutMax(Duration.ofSeconds(3)));

    @TempDir
    Path folder;

    private final String address = "127.0.0.1:" + Ports.free();

    /** Kills the leader, because closing it may wait an election timeout for a successor. */
    @AfterEach
    void killLeader() {
        cluster.kill(0);
    }

    private Options.Builder options(String directory) {
        return Options.builder().address(address).directory(folder.resolve(directory));
    }

    private static Node open(Options.Builder options) {
        return Node.open(options.build(), TicketCounterMachine::machine);
    }

    /** Requests a ticket, and retries while there is no leader. */
    private static long ticket(Node node) throws InterruptedException {
        while (true) {
            try (Client client = node.client()) {
                if (client.send("ticket").toCompletableFuture().join() instanceof Result.Int number) {
                    return number.value();
                }
            }
            Thread.sleep(10);
        }
    }

    private CompletableFuture<Void> add() {
        return cluster.node(cluster.leader())
                .changeMembers(MembershipChange.builder().addVoter(address).build())
                .toCompletableFuture();
    }

    private void assertRefused() {
        String refusal = String.valueOf(cluster.send("RAFT", "SERVER", "ADD", "2", address));
        assertTrue(refusal.contains("belongs to another cluster"), refusal);
    }

    @Test
    void bootstrappedNodeWithoutDataJoinsTheClusterThatAddsIt() throws Exception {
        assertEquals(1, cluster.send("ticket").asLong());
        CompletableFuture<Void> added;
        try (Node node = open(options("own").joinsIfInvited(true))) {
            added = add();
            String end =
                    assertThrows(HuckException.Stopped.class, node::awaitClose).getMessage();
            assertTrue(end.startsWith("INVITED "), end);
        }
        try (Node node = open(options("own").joinsIfInvited(true))) {
            added.get();
            assertEquals(2, ticket(node));
        }
    }

    @Test
    void bootstrappedNodeWithDataCannotBeAddedToAnotherCluster() throws Exception {
        try (Node node = open(options("own").joinsIfInvited(true))) {
            assertEquals(1, ticket(node));
            assertRefused();
            assertEquals(2, ticket(node));
        }
    }

    @Test
    void nodeWithoutJoinsIfInvitedRefusesInvitationAndKeepsRunning() throws Exception {
        try (Node node = open(options("own"))) {
            assertRefused();
            assertEquals(1, ticket(node));
        }
    }

    @Test
    void writeBetweenInvitationAndShutdownSurvivesRestart() throws Exception {
        try (Node node = open(options("own"))) {
            Files.createFile(folder.resolve("own/node.unused")); // An invitation would create this marker file.
            assertEquals(1, ticket(node));
        }
        try (Node node = open(options("own"))) {
            assertEquals(2, ticket(node));
        }
    }

    /** Adds a second voter at this test's address and closes it, which leaves the cluster with a missing member. */
    private void loseMember() throws Exception {
        try (Node member = open(options("lost").join(cluster.node(0).address()))) {
            while (member.status().members().stream()
                            .filter(each -> each.voter())
                            .count()
                    < 2) {
                Thread.sleep(10);
            }
        }
    }

    @Test
    void memberRestartedWithEmptyDirectoryStopsWhenItsOldClusterConnects() throws Exception {
        loseMember();
        try (Node node = open(options("empty"))) {
            String end = assertThrows(HuckException.StartFailed.class, node::awaitClose)
                    .getMessage();
            assertTrue(end.contains("--join " + cluster.node(0).address() + " --readmit"), end);
        }
        try (Node again = open(options("empty"))) {
            assertEquals(0, again.status().members().size(), "a supervisor's restart creates no cluster");
        }
    }

    @Test
    void writesAcceptedBeforeTheOldClusterConnectsAreKept() throws Exception {
        loseMember();
        cluster.kill(0);
        try (Node node = open(options("empty").joinTimeout(Duration.ofMinutes(2)))) {
            assertEquals(1, ticket(node));
            cluster.restart(0);
            String end = assertThrows(HuckException.StartFailed.class, node::awaitClose)
                    .getMessage();
            assertTrue(end.contains("has writes that the other cluster lacks"), end);
        }
        assertThrows(
                HuckException.StartFailed.class, () -> open(options("empty")).close());
        Files.delete(folder.resolve("empty").resolve("node.created"));
        try (Node again = open(options("empty"))) {
            assertEquals(2, ticket(again));
        }
    }
}
