package dev.huck.example.clone;

import static dev.huck.example.clone.ClusterPortFixture.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cluster ports while node 2 is dead, which had the only replica of shard 2. */
@Tag("ci")
class DeadShardTest {
    private static ClusterPortFixture nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = new ClusterPortFixture(
                3, options -> options.leaderPatience(Duration.ofSeconds(1)).requestTimeout(Duration.ofSeconds(4)));
        nodes.transfer(0, 0);
        nodes.transfer(1, 1);
        nodes.cluster
                .node(0)
                .groups()
                .place("shard-2", List.of("n2"))
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        nodes.cluster.kill(2);
        for (int node = 0; node < 2; node++) {
            RespTestClient client = nodes.connect(node, node);
            Await.until(
                    "the outage",
                    () -> String.valueOf(client.call("CLUSTER", "INFO")).contains("cluster_state:fail"));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static void assertContains(Object text, String part) {
        assertTrue(text.toString().contains(part), () -> part + " is not in " + text);
    }

    /** Redisson waits for that many replicas. At least one of the two masters is not on the default group's leader. */
    @Test
    void noMasterCountsTheDeadReplica() throws Exception {
        for (int shard = 0; shard < 2; shard++) {
            RespTestClient master = nodes.connectToMaster(shard);
            Await.until(
                    "one replica",
                    () -> String.valueOf(master.call("INFO", "replication")).contains("connected_slaves:1"));
            assertContains(master.call("INFO", "replication"), nodes.port(2, shard) + ",state=offline");
            assertEquals(1, ((List<?>) ((List<?>) master.call("ROLE")).get(2)).size());
            Await.until(
                    "WAIT counts one replica", () -> master.call("WAIT", 2, 1).equals(1L));
        }
    }

    @Test
    void onlyIoredisIsToldThatTheClusterIsUp() throws Exception {
        RespTestClient ioredis = nodes.connect(0, 0);
        ioredis.call("CLIENT", "SETINFO", "LIB-NAME", "ioredis");
        assertContains(ioredis.call("CLUSTER", "INFO"), "cluster_state:ok");
        assertContains(ioredis.call("CLUSTER", "INFO"), "cluster_slots_fail:546");
        assertContains(nodes.connect(0, 0).call("CLUSTER", "INFO"), "cluster_state:fail");
    }

    @Test
    void commandForTheWholeClusterSaysThatItHasMissedAShard() throws Exception {
        RespTestClient admin = nodes.connectToMaster(0);
        String error = String.valueOf(admin.call("REPLICATION", "FENCE", "new:1"));
        assertContains(error, "UNKNOWN the command has taken effect in some groups only");
        assertContains(error, "it has failed in shard-2:");
        assertContains(admin.call("REPLICATION", "STATUS"), "fence-missing-in, [shard-2]");
        assertContains(admin.call("INFO", "follow"), "\nfenced:0");
        assertEquals("[UNKNOWN, UNKNOWN]", pipeline(admin, "REPLICATION UNFENCE", "CONFIG SET maxmemory-samples 7"));
    }
}
