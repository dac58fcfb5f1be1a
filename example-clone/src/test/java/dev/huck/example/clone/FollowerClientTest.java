package dev.huck.example.clone;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a client of a follower gets messages, and sees the settings and statistics of that follower, as on a
 * single server.
 */
@Tag("ci")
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

    private static String info(RespTestClient client) throws IOException {
        return (String) client.call("INFO", "all");
    }

    private static long field(String info, String name) {
        Matcher value = Pattern.compile("\n" + name + ":(\\d+)").matcher(info);
        assertTrue(value.find(), name + " in " + info);
        return Long.parseLong(value.group(1));
    }

    /** Returns the executed, rejected and failed calls of a command, summed over the given {@code INFO} replies. */
    private static List<Long> calls(List<String> infos, String command) {
        Pattern line = Pattern.compile(
                "cmdstat_" + Pattern.quote(command) + ":calls=(\\d+),.*,rejected_calls=(\\d+),failed_calls=(\\d+)");
        List<MatchResult> found =
                infos.stream().flatMap(info -> line.matcher(info).results()).toList();
        return Stream.of(1, 2, 3)
                .map(group -> found.stream()
                        .mapToLong(match -> Long.parseLong(match.group(group)))
                        .sum())
                .toList();
    }

    private static List<String> callAllNodes(Object... command) throws IOException {
        List<String> replies = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            try (RespTestClient client = new RespTestClient(
                    Integer.parseInt(CLUSTER.node(node).address().split(":")[1]))) {
                replies.add((String) client.call(command));
            }
        }
        return replies;
    }

    @Test
    void everyCallAndLookupCountsOnExactlyOneNode() throws IOException {
        try (RespTestClient client = connect()) {
            client.call("SET", "counted", "a");
            callAllNodes("CONFIG", "RESETSTAT");
            for (int i = 0; i < TIMES; i++) {
                client.call("MGET", "counted", "absent", "absent");
                client.call(
                        "EVAL", "redis.call('GET', 'counted') redis.pcall('INCR', 'counted') redis.pcall('GET')", 0);
                client.call("MULTI");
                client.call("STRLEN", "absent");
                client.call("EXEC");
                client.call("AUTH", "unneeded");
                client.call("NO-SUCH");
                client.call("PING");
            }
            List<String> infos = callAllNodes("INFO", "all");
            long times = TIMES;
            Map.of("keyspace_hits", 2, "keyspace_misses", 3, "total_error_replies", 4)
                    .forEach((name, each) -> assertEquals(
                            each * times,
                            infos.stream().mapToLong(info -> field(info, name)).sum(),
                            name));
            for (String command : List.of("mget", "eval", "multi", "strlen", "exec", "ping")) {
                assertEquals(List.of(times, 0L, 0L), calls(infos, command), command);
            }
            assertEquals(List.of(times, times, 0L), calls(infos, "get"));
            assertEquals(List.of(times, 0L, times), calls(infos, "incr"));
            assertEquals(List.of(times, 0L, times), calls(infos, "auth"));
            assertTrue(infos.get(follower).contains("latency_percentiles_usec_mget:p50="));
            assertFalse(infos.get(follower).contains("cmdstat_no-such"));
            List<?> histogram = (List<?>) client.call("LATENCY", "HISTOGRAM", "MGET");
            assertEquals(List.of("calls", times), ((List<?>) histogram.get(1)).subList(0, 2));
        }
    }

    @Test
    void infoCountsTheBytesOfClientsSinceTheLastReset() throws IOException {
        try (RespTestClient client = connect()) {
            client.call("ECHO", "x".repeat(50_000));
            client.call("CONFIG", "RESETSTAT");
            client.call("ECHO", "x".repeat(10_000));
            String info = info(client);
            assertEquals(10_000.0, (double) field(info, "total_net_input_bytes"), 100);
            assertEquals(10_000.0, (double) field(info, "total_net_output_bytes"), 100);
            assertTrue(field(info, "used_memory_peak") >= field(info, "used_memory"), info);
            assertTrue(field(info, "used_memory_rss") > 10 << 20, info);
            assertEquals(0, field(info, "aof_enabled"));
        }
    }

    @Test
    void clientListShowsSubscriptionsAndTransactions() throws IOException {
        try (RespTestClient subscriber = connect();
                RespTestClient worker = connect();
                RespTestClient client = connect()) {
            Object subscriberId = subscriber.call("CLIENT", "ID");
            Object workerId = worker.call("CLIENT", "ID");
            subscriber.call("PSUBSCRIBE", "listed*");
            worker.call("CLIENT", "NO-TOUCH", "ON");
            worker.call("WATCH", "one", "two");
            worker.call("MULTI");
            worker.call("GET", "one");
            String line = (String) client.call("CLIENT", "LIST", "ID", subscriberId);
            assertTrue(line.contains(" flags=P db=0 sub=0 psub=1 ssub=0 multi=-1 watch=0 "), line);
            line = (String) client.call("CLIENT", "LIST", "ID", workerId);
            assertTrue(line.contains(" flags=xT db=0 sub=0 psub=0 ssub=0 multi=1 watch=2 "), line);
            assertEquals(1, field(info(client), "watching_clients"));
        }
    }

    @Test
    void monitorShowsScriptCallsAndHidesCredentials() throws IOException {
        try (RespTestClient monitor = connect();
                RespTestClient client = connect()) {
            monitor.call("MONITOR");
            client.call("CONFIG", "RESETSTAT"); // The state machine thread has then published the monitor.
            client.call("AUTH", "alice", "secret");
            client.call("HELLO", 2, "AUTH", "alice", "auth");
            client.call("EVAL", "redis.call('GET', 'seen')", 0);
            for (String end : List.of(
                    "] \"AUTH\" \"(redacted)\" \"(redacted)\"",
                    "] \"HELLO\" \"2\" \"AUTH\" \"(redacted)\" \"(redacted)\"",
                    "'seen')\" \"0\"",
                    "[0 lua] \"GET\" \"seen\"")) {
                String line = (String) monitor.receive();
                assertTrue(line.endsWith(end), line);
            }
        }
    }

    @Test
    void unsupportedRedisCommandsNameTheAlternative() throws IOException {
        try (RespTestClient client = connect()) {
            String error = String.valueOf(client.call("REPLICAOF", "NO", "ONE"));
            assertTrue(error.contains("unknown command 'replicaof': Raft does the replication"), error);
            error = String.valueOf(client.call("MODULE", "LOAD", "any.so"));
            assertTrue(error.contains("write a state machine"), error);
            error = String.valueOf(client.call("WAITAOF", 1, 0, 0));
            assertTrue(error.contains("appendonly is disabled"), error);
        }
    }

    @Test
    void readsUnderNoTouchAreNoAccessesExceptForTouch() throws IOException {
        try (RespTestClient client = connect()) {
            client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lfu");
            client.call("MSET", "read", "a", "touched", "b");
            Object initial = client.call("OBJECT", "FREQ", "read");
            client.call("CLIENT", "NO-TOUCH", "ON");
            client.call("GET", "read");
            client.call("TOUCH", "touched");
            await().until(() -> (Long) client.call("OBJECT", "FREQ", "touched") > (Long) initial);
            assertEquals(initial, client.call("OBJECT", "FREQ", "read"));
            client.call("CONFIG", "SET", "maxmemory-policy", "noeviction");
        }
    }

    @Test
    void infoShowsRefusedClientsAndTheAverageTtl() throws IOException {
        try (RespTestClient client = connect()) {
            client.call("SELECT", 7);
            client.call("SETEX", "short", 1_000, "a");
            client.call("SETEX", "long", 3_000, "a");
            client.call("CONFIG", "RESETSTAT");
            client.call("CONFIG", "SET", "maxclients", 1);
            try (RespTestClient refused = connect()) {
                assertTrue(String.valueOf(refused.call("GET", "a")).contains("max number of clients"));
            } finally {
                client.call("CONFIG", "SET", "maxclients", 100);
            }
            assertEquals(1, field(info(client), "rejected_connections"));
            await().until(() -> info(client).matches("(?s).*db7:keys=2,expires=2,avg_ttl=(19\\d{5}|2000000),.*"));
        }
    }

    @Test
    void clientKillWithMaxAgeSparesYoungerClients() throws IOException {
        try (RespTestClient victim = connect();
                RespTestClient client = connect()) {
            Object id = victim.call("CLIENT", "ID");
            assertEquals(0L, client.call("CLIENT", "KILL", "ID", id, "MAXAGE", 1_000));
            await().until(() -> client.call("CLIENT", "KILL", "ID", id, "MAXAGE", 1), Long.valueOf(1)::equals);
            assertTrue(String.valueOf(client.call("CLIENT", "KILL", "USER", "nobody"))
                    .contains("No such user"));
        }
    }

    @Test
    void getKeysDependsOnTheCommandsArguments() throws IOException {
        try (RespTestClient client = connect()) {
            assertEquals(
                    List.of(List.of("key", List.of("OW", "update"))),
                    client.call("COMMAND", "GETKEYSANDFLAGS", "SET", "key", "get"));
            String error = String.valueOf(client.call("COMMAND", "GETKEYS", "ZUNIONSTORE", "target", 5, "source"));
            assertTrue(error.contains("Invalid arguments"), error);
        }
    }
}
