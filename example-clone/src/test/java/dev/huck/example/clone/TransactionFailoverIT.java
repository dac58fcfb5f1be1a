package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests transactions and {@code WAIT} while nodes are killed or paused. */
@Tag("long")
class TransactionFailoverIT {
    @AutoClose
    private static ClusterProcesses cluster;

    @BeforeAll
    static void createCluster(@TempDir Path folder) {
        cluster = ClusterProcesses.withStableLeader(folder);
    }

    @Test
    void transactionStartedUnderOneLeaderCompletesUnderTheNext() throws Exception {
        NodeProcess leader = SharedTestCluster.reset(cluster);
        List<NodeProcess> others = cluster.others(leader);
        awaitTransactions(others.get(0));
        try (RespTestClient untouched = new RespTestClient(others.get(0).port());
                RespTestClient overtaken = new RespTestClient(others.get(1).port())) {
            queue(untouched, "a");
            queue(overtaken, "b");
            leader.kill();
            NodeProcess next = cluster.awaitLeader();
            assertEquals("OK", next.ask("SET", "b", "10"));

            assertEquals(List.of(1L, 1L), untouched.call("EXEC"));
            assertNull(overtaken.call("EXEC"));
            assertEquals(List.of("1", "10", "1"), next.ask("MGET", "a", "b", "both"));
        }
    }

    @Test
    void waitBlocksAndExecReportsUnknownOutcomeWithoutEnoughNodes() throws Exception {
        NodeProcess leader = SharedTestCluster.reset(cluster);
        List<NodeProcess> others = cluster.others(leader);
        awaitTransactions(leader);
        try (RespTestClient client = new RespTestClient(leader.port())) {
            others.get(0).pause();
            assertEquals("OK", client.call("SET", "k", "v"));
            assertEquals(1L, client.call("WAIT", 2, 100));
            client.send("WAIT", 2, 0);
            others.get(0).resume();
            assertEquals(2L, client.receive());

            queue(client, "a");
            for (NodeProcess other : others) {
                other.pause();
            }
            Object reply = client.call("EXEC");
            assertTrue(
                    reply instanceof RespTestClient.ErrorReply failure
                            && failure.message().startsWith("UNKNOWN"),
                    "" + reply);
        } finally {
            for (NodeProcess other : others) {
                other.resume();
            }
        }
        List<?> both = ClusterProcesses.await(
                "a read", () -> leader.ask("MGET", "a", "both") instanceof List<?> values ? values : null);
        assertEquals(both.get(0), both.get(1), "all of it or nothing");
    }

    /** Waits until transactions are enabled, which happens once the leader knows that all members support them. */
    private static void awaitTransactions(NodeProcess node) throws Exception {
        ClusterProcesses.await("a newer command", () -> node.ask("RPUSH", "list", 1) instanceof Long ? node : null);
    }

    private static void queue(RespTestClient client, String key) throws IOException {
        assertEquals("OK", client.call("WATCH", key));
        assertEquals("OK", client.call("MULTI"));
        assertEquals("QUEUED", client.call("INCR", key));
        assertEquals("QUEUED", client.call("INCR", "both"));
    }
}
