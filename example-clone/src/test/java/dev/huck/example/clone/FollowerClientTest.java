package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a client of a follower sees the subscribers, settings and statistics of that follower, as on a single
 * server.
 */
class FollowerClientTest {
    private static final int TIMES = 30;
    private static final String EVENTS = "notify-keyspace-events";

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            // The log is in memory because a follower with a slow disk would pass on the leader's reply before it has
            // applied the command.
            .options(options -> options.forward(true).backend("memory"));

    private final int follower = (CLUSTER.leader() + 1) % 3;

    private RespTestClient connect() throws IOException {
        return new RespTestClient(
                Integer.parseInt(CLUSTER.node(follower).address().split(":")[1]));
    }

    @Test
    void publishCountsTheSubscribersOfTheClientsNode() throws IOException {
        try (RespTestClient subscriber = connect();
                RespTestClient client = connect()) {
            subscriber.call("SUBSCRIBE", "news");
            for (int i = 0; i < TIMES; i++) {
                assertEquals(1L, client.call("PUBLISH", "news", i));
            }
        }
    }

    @Test
    void scriptPublishesToAShardChannel() throws IOException {
        try (RespTestClient subscriber = connect();
                RespTestClient client = connect()) {
            subscriber.call("SSUBSCRIBE", "shard");
            client.call("EVAL", "redis.call('SPUBLISH', 'shard', 'free')", 0);
            assertEquals(List.of("smessage", "shard", "free"), subscriber.receive());
        }
    }

    @Test
    void shardChannelsAreSeparateFromPlainChannelsOfTheSameName() throws IOException {
        try (RespTestClient subscriber = connect();
                RespTestClient client = connect()) {
            assertEquals(List.of("ssubscribe", "own", 1L), subscriber.call("SSUBSCRIBE", "own"));
            assertEquals(List.of("own"), client.call("PUBSUB", "SHARDCHANNELS", "o*"));
            assertEquals(List.of("own", 1L, "none", 0L), client.call("PUBSUB", "SHARDNUMSUB", "own", "none"));
            assertEquals(0L, client.call("PUBLISH", "own", "to others"));
            assertEquals(1L, client.call("SPUBLISH", "own", "to the shard"));
            assertEquals(List.of("smessage", "own", "to the shard"), subscriber.receive());
            assertEquals(List.of("sunsubscribe", "own", 0L), subscriber.call("SUNSUBSCRIBE"));
            assertEquals(0L, client.call("SPUBLISH", "own", "to nobody"));
        }
    }

    @Test
    void memoryStatsReportTheHeapOfTheClientsNode() throws IOException {
        try (RespTestClient client = connect()) {
            List<?> stats = (List<?>) client.call("MEMORY", "STATS");
            long heap = Runtime.getRuntime().maxMemory();
            long used = (Long) stats.get(stats.indexOf("total.allocated") + 1);
            assertEquals(heap, stats.get(stats.indexOf("heap.max") + 1));
            assertTrue(used > 0 && used <= heap, "" + stats);
            String advice = (String) client.call("MEMORY", "DOCTOR");
            assertTrue(advice.matches(".*(any memory issue|heap is nearly full).*"), advice);
        }
    }

    @Test
    void configGetShowsReplicatedSettingImmediatelyAfterConfigSet() throws IOException {
        try (RespTestClient client = connect()) {
            for (int i = 0; i < TIMES; i++) {
                String classes = i % 2 == 0 ? "AK" : "";
                assertEquals("OK", client.call("CONFIG", "SET", EVENTS, classes));
                assertEquals(List.of(EVENTS, classes), client.call("CONFIG", "GET", EVENTS));
            }
        }
    }

    @Test
    void infoCountsErrorsAndCommandsSinceTheLastReset() throws IOException {
        try (RespTestClient client = connect()) {
            client.call("SET", "text", "a");
            client.call("NO-SUCH");
            client.call("GET", "text");
            assertEquals("OK", client.call("CONFIG", "RESETSTAT"));
            client.call("LPUSH", "text", "a");
            client.call("LPUSH", "text", "a");
            client.call("EVAL", "return redis.error_reply('OWN code')", 0);
            client.call("EVAL", "return redis.error_reply('not:a:name at all')", 0);
            assertEquals(
                    "# Errorstats\r\nerrorstat_ERR:count=1\r\nerrorstat_OWN:count=1\r\nerrorstat_WRONGTYPE:count=2\r\n",
                    client.call("INFO", "errorstats"));
            String all = (String) client.call("INFO", "all");
            assertTrue(all.contains("total_error_replies:4\r\n"), all);
            assertTrue(all.contains("cmdstat_lpush:calls=2,usec="), all);
            assertFalse(all.contains("cmdstat_set:"), all);
            assertFalse(((String) client.call("INFO")).contains("cmdstat_"));
        }
    }
}
