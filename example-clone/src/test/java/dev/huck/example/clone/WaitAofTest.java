package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Durability;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code WAITAOF} where it matters most: at a durability level that acknowledges writes before their sync. */
@Tag("long")
class WaitAofTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            .options(options -> options.forward(true).backend("segment").durability(Durability.LOW));

    private static long syncs(int node) {
        return CLUSTER.node(node).metrics().getOrDefault("log_syncs", 0L);
    }

    private static RespTestClient connect(int node) throws IOException {
        return new RespTestClient(Integer.parseInt(CLUSTER.node(node).address().split(":")[1]));
    }

    /** A client that has disconnected can't be told from a half-closed client. */
    @Test
    void halfClosedClientWaitsForASyncButNotForNodesThatDoNotExist() throws IOException {
        int leader = CLUSTER.leader();
        try (RespTestClient sync = connect(leader);
                RespTestClient wait = connect(leader);
                RespTestClient waitAof = connect(leader)) {
            sync.sendRaw("SET half closed\r\nWAITAOF 1 2 0\r\n").shutdownOutput();
            wait.sendRaw("WAIT 3 0\r\n").shutdownOutput();
            waitAof.sendRaw("WAITAOF 1 3 0\r\n").shutdownOutput();
            assertEquals("+OK\r\n*2\r\n:1\r\n:2\r\n", sync.readUntilClosed());
            // Only the leader knows of more replicas than a majority needs, and it may have lost its role meanwhile.
            String replicas = wait.readUntilClosed();
            assertTrue(replicas.matches(":[12]\r\n"), replicas);
            assertEquals("*2\r\n:1\r\n:2\r\n", waitAof.readUntilClosed());
        }
    }

    @Test
    void onlyNodesThatHaveSyncedTheWriteAreCounted() throws IOException {
        int follower = (CLUSTER.leader() + 1) % 3;
        try (RespTestClient client = connect(follower)) {
            List<Long> before = List.of(syncs(0), syncs(1), syncs(2));
            client.call("SET", "key", "value");
            Object reply;
            do {
                reply = client.call("WAITAOF", 1, 2, 200);
                long confirmed = ((List<?>) reply)
                        .stream().mapToLong(count -> (Long) count).sum();
                long synced = IntStream.range(0, 3)
                        .filter(node -> syncs(node) > before.get(node))
                        .count();
                assertTrue(confirmed <= synced, reply + " although only " + synced + " nodes have synced");
            } while (!reply.equals(List.of(1L, 2L)));
            assertEquals(List.of(1L, 2L), client.call("WAITAOF", 1, 3, 200));
        }
    }
}
