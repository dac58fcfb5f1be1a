package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that all nodes have byte-identical state, whether they applied each command live, replayed the log or installed
 * a snapshot, even if the state machine uses time, random numbers and blocking commands.
 */
@Tag("ci")
class ReplicaStateEqualityTest {
    private static final AtomicInteger RESTORED = new AtomicInteger();

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, ReplicaStateEqualityTest::machine)
            .options(options -> options.consistency(Consistency.LOW)
                    .logTailBytes(0)
                    // Long timeouts prevent elections: a new leader's log would not be compacted.
                    .electionTimeoutMin(Duration.ofSeconds(2))
                    .electionTimeoutMax(Duration.ofSeconds(4)));

    @TempDir
    Path folder;

    private static DeterminismTestMachine machine() {
        return new DeterminismTestMachine(did -> RESTORED.addAndGet(did.equals("restore") ? 1 : 0));
    }

    private static Result ask(Client client, String name, Object... arguments) throws Exception {
        return client.send(Command.of(name, arguments)).toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private static String state(Node node) {
        try (Client client = node.client()) {
            return HexFormat.of().formatHex(((Result.Bulk) ask(client, "state").orThrow()).bytes());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a node's state once the node has applied the leader's whole log. */
    private static String stateWhenCaughtUp(Node node) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        Node leader = CLUSTER.node(CLUSTER.leader());
        while (node.status().appliedIndex() < leader.status().lastIndex()) {
            assertTrue(System.nanoTime() < end, "the node gets no further than " + node.status());
            Thread.sleep(5);
        }
        return state(node);
    }

    private static void runWorkload() throws Exception {
        List<CompletableFuture<Result>> waiting = new ArrayList<>();
        try (Client client = CLUSTER.node(CLUSTER.leader()).client();
                Client other = CLUSTER.node(CLUSTER.leader()).client()) {
            for (int i = 0; i < 50; i++) {
                ask(client, "invent", "p" + i, i % 3 == 0 ? 20 : 3_600_000);
            }
            // Blocks until the short-lived parcels have expired; otherwise they might expire while states are compared.
            ask(client, "take", "nothing", 30);
            waiting.add(other.send("take", "awaited", 60_000).toCompletableFuture());
            ask(client, "leave", "awaited", "at last", 60_000);
            assertEquals("at last", waiting.get(0).get(30, TimeUnit.SECONDS).asString());
            for (int i = 0; i < 10; i++) {
                ask(client, "take", "p" + (3 * i + 1), 0);
            }
        }
    }

    @Test
    void stateIsIdenticalAfterReplicationLogReplaySnapshotInstallAndRestore() throws Exception {
        runWorkload();
        CLUSTER.send("RAFT", "SNAPSHOT", "NOW"); // The log is kept from the second newest snapshot on.
        int follower = (CLUSTER.leader() + 1) % 3;
        CLUSTER.kill(follower);
        runWorkload();
        RESTORED.set(0);
        CLUSTER.restart(follower);
        String state = stateWhenCaughtUp(CLUSTER.node(CLUSTER.leader()));
        for (int i = 0; i < 3; i++) {
            assertEquals(state, stateWhenCaughtUp(CLUSTER.node(i)), "node " + i);
        }
        assertEquals(0, RESTORED.get(), "the node that was killed has run its log again");

        String[] taken = valuesOf(CLUSTER.send("RAFT", "SNAPSHOT", "NOW"));
        Options.Builder fourth = Options.builder()
                .address("127.0.0.1:0")
                .consistency(Consistency.LOW)
                .directory(folder.resolve("fourth"))
                .join(CLUSTER.node(CLUSTER.leader()).address());
        try (Node node = Node.open(fourth.build(), ReplicaStateEqualityTest::machine)) {
            assertEquals(state, stateWhenCaughtUp(node));
            assertTrue(RESTORED.get() > 0, "the fourth node was given a snapshot");
            CLUSTER.send("RAFT", "SERVER", "REMOVE", node.status().id());
        }

        Path backup = folder.resolve("backup");
        Result whole = CLUSTER.send("RAFT", "SNAPSHOT", "READ", taken[0]);
        Files.write(backup, ((Result.Bulk) whole.orThrow()).bytes());
        Options.Builder again = Options.builder()
                .address("127.0.0.1:0")
                .consistency(Consistency.LOW)
                .directory(folder.resolve("restored"))
                .restore(backup);
        try (Node node = Node.open(again.build(), ReplicaStateEqualityTest::machine)) {
            assertEquals(state, state(node));
        }
    }

    /** Returns the values of a reply that consists of name-value pairs. */
    private static String[] valuesOf(Result result) {
        List<Result> elements = ((Result.Array) result.orThrow()).elements();
        return IntStream.range(0, elements.size() / 2)
                .mapToObj(i -> elements.get(2 * i + 1).asString())
                .toArray(String[]::new);
    }
}
