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

    @Test
    void onlyNodesThatHaveSyncedTheWriteAreCounted() throws IOException {
        int follower = (CLUSTER.leader() + 1) % 3;
        try (RespTestClient client = new RespTestClient(
                Integer.parseInt(CLUSTER.node(follower).address().split(":")[1]))) {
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
