package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests client-side caching with a caching client at a follower and a writer at the leader. */
@Tag("ci")
class ClientTrackingTest {
    private static final List<@Nullable Object> ALL_INVALID = Arrays.asList("invalidate", null);

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new)
            .options(options -> options.forward(true).backend("memory"));

    private final int follower = (CLUSTER.leader() + 1) % 3;
    private final RespTestClient client;
    private final RespTestClient writer;

    ClientTrackingTest() throws IOException {
        client = connect(CLUSTER, follower);
        writer = connect(CLUSTER, CLUSTER.leader());
    }

    private static RespTestClient connect(TestCluster cluster, int node) throws IOException {
        return new RespTestClient(Integer.parseInt(cluster.node(node).address().split(":")[1]));
    }

    @BeforeEach
    void deleteAllKeys() throws IOException {
        client.call("HELLO", 3);
        assertEquals("OK", client.call("FLUSHALL"));
        assertEquals(0L, client.call("DBSIZE"));
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
        writer.close();
    }

    private static List<Object> invalid(String... keys) {
        return List.of("invalidate", List.of(keys));
    }

    private static List<Object> pipeline(RespTestClient to, String... commands) throws IOException {
        return to.pipeline(
                Stream.of(commands).map(each -> (Object[]) each.split(" ")).toList());
    }

    private void track(String options) throws IOException {
        assertEquals(List.of("OK"), pipeline(client, ("CLIENT TRACKING ON " + options).strip()));
    }

    /** Returns the messages that the follower sends for all writes so far. */
    private List<Object> messages() throws IOException {
        // The read makes the follower apply the writes, and the second round trip ends the batch that applied them.
        List<Object> messages = new ArrayList<>();
        for (String command : List.of("DBSIZE", "PING")) {
            for (Object next = client.call(command); next instanceof List; next = client.receive()) {
                messages.add(next);
            }
        }
        return messages;
    }

    private String stats() throws IOException {
        try (RespTestClient other = connect(CLUSTER, follower)) {
            return String.valueOf(other.call("INFO", "clients", "stats"));
        }
    }

    @Test
    void keyThatWasReadIsInvalidatedOnce() throws IOException {
        track("");
        pipeline(client, "MGET a b", "INCR written");
        pipeline(writer, "SET a 1", "SET a 2", "SET written 1", "SET unread 1");
        assertEquals(List.of(invalid("a")), messages());
    }

    @Test
    void forwardedReadIsTrackedAtEveryConsistencyLevel() throws IOException {
        track("");
        for (String level : List.of("LOW", "MEDIUM", "HIGH")) {
            assertEquals("OK", client.call("RAFT", "READ", level));
            client.call("GET", "a");
            writer.call("SET", "a", level);
            assertEquals(invalid("a"), client.receive());
        }
    }

    @Test
    void readsInTransactionsScriptsAndOtherDatabasesAreTracked() throws IOException {
        track("OPTIN");
        pipeline(client, "CLIENT CACHING YES", "MULTI", "PTTL a", "GET a", "EXEC", "GET uncached");
        client.call("CLIENT", "CACHING", "YES");
        client.call("EVAL", "return redis.call('GET', 'b')", 1, "declared");
        pipeline(client, "SELECT 1", "CLIENT CACHING YES", "GET c");
        pipeline(writer, "MSET a 1 b 1 uncached 1 declared 1", "SELECT 1", "SET c 1");
        assertEquals(List.of(invalid("a"), invalid("b"), invalid("c")), messages());
    }

    @Test
    void optOutSkipsOnlyTheNextCommand() throws IOException {
        track("OPTOUT");
        pipeline(client, "CLIENT CACHING NO", "GET a", "GET b", "CLIENT CACHING NO", "SELECT 0", "GET c");
        writer.call("MSET", "a", 1, "b", 1, "c", 1);
        assertEquals(List.of(invalid("b"), invalid("c")), messages());
    }

    /** The first WAIT ends only when its timeout expires, so the read's reply is buffered while the key changes. */
    @Test
    void invalidationIsRepeatedAfterABufferedReplyWithTheOldValue() throws IOException {
        try (RespTestClient atLeader = connect(CLUSTER, CLUSTER.leader())) {
            pipeline(atLeader, "HELLO 3", "SET a old", "CLIENT TRACKING ON");
            atLeader.sendRaw("WAIT 9 300\r\nGET a\r\nSET a new\r\n");
            List<Object> received = new ArrayList<>();
            while (!received.contains("OK")) {
                received.add(atLeader.receive());
            }
            received.add(atLeader.call("PING"));
            assertTrue(received.contains("old"), "" + received);
            assertTrue(received.lastIndexOf(invalid("a")) > received.indexOf("old"), "" + received);
        }
    }

    @Test
    void readThatIsPipelinedAfterTrackingOnIsTracked() throws IOException {
        try (RespTestClient atLeader = connect(CLUSTER, CLUSTER.leader())) {
            pipeline(atLeader, "HELLO 3", "SET a old");
            List<Object> replies = pipeline(atLeader, "WAIT 9 100", "CLIENT TRACKING ON", "GET a", "SET a new");
            assertEquals(List.of("OK", "old", "OK"), replies.subList(1, 4));
            assertEquals(invalid("a"), atLeader.receive());
        }
    }

    @Test
    void transactionThatIsPipelinedAfterWatchInvalidatesAllKeys() throws IOException {
        track("");
        pipeline(client, "WAIT 9 100", "WATCH a", "MULTI", "GET a", "EXEC");
        assertEquals(List.of(ALL_INVALID), messages());
    }

    @Test
    void noLoopOmitsOwnWritesButNotExpiry() throws IOException {
        track("BCAST NOLOOP");
        pipeline(client, "SET own 1", "SET short 1 PX 200");
        assertEquals(invalid("short"), client.receive());
    }

    @Test
    void expiryOfEachHashFieldInvalidatesTheKey() throws IOException {
        track("BCAST NOLOOP");
        pipeline(client, "HSET h a 1 b 2", "HPEXPIRE h 100 FIELDS 1 a");
        assertEquals(invalid("h"), client.receive());
        pipeline(client, "HPEXPIRE h 100 FIELDS 1 b");
        assertEquals(invalid("h"), client.receive());
    }

    @Test
    void evictedKeyIsInvalidated() throws IOException {
        writer.call("SET", "a", "x".repeat(1000));
        track("NOLOOP");
        client.call("GET", "a");
        try {
            writer.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", 100);
            assertEquals(invalid("a"), client.receive());
        } finally {
            writer.call("CONFIG", "SET", "maxmemory-policy", "noeviction", "maxmemory", 0);
        }
    }

    @Test
    void flushAndSwapInvalidateAllKeys() throws IOException {
        track("");
        for (String command : List.of("FLUSHALL", "FLUSHDB", "SWAPDB 0 1")) {
            pipeline(writer, command);
            assertEquals(List.of(ALL_INVALID), messages());
        }
    }

    @Test
    void broadcastNamesOnlyTheKeysThatTheUserMayRead() throws IOException {
        pipeline(client, "ACL SETUSER cache on >secret +@all %R~p:own:* %W~p:other:*");
        assertEquals("OK", client.call("AUTH", "cache", "secret"));
        track("BCAST PREFIX p:");
        writer.call("MSET", "p:own:1", 1, "p:other:1", 1, "q", 1, "p:own:2", 1);
        assertEquals(List.of(invalid("p:own:1", "p:own:2")), messages());
    }

    @Test
    void invalidationsAreRedirectedToAResp2SubscriberUntilItLeaves() throws Exception {
        Object id;
        try (RespTestClient target = connect(CLUSTER, follower)) {
            id = target.call("CLIENT", "ID");
            target.call("SUBSCRIBE", "__redis__:invalidate");
            track("REDIRECT " + id);
            client.call("MGET", "a", "b");
            writer.call("SET", "a", 1);
            assertEquals(List.of("message", "__redis__:invalidate", List.of("a")), target.receive());
        }
        Await.until(
                "the redirection is broken",
                () -> String.valueOf(client.call("CLIENT", "TRACKINGINFO")).contains("broken_redirect"));
        writer.call("SET", "b", 1);
        assertEquals(List.of(List.of("tracking-redir-broken", id)), messages());
    }

    @Test
    void backlogOfABlockedRedirectTargetBecomesOneMessageForAllKeys() throws Exception {
        try (RespTestClient target = connect(CLUSTER, follower)) {
            target.call("HELLO", 3);
            track("BCAST PREFIX k REDIRECT " + target.call("CLIENT", "ID"));
            target.sendRaw("BLPOP queue 0\r\n");
            Await.until("the target is blocked", () -> stats().contains("blocked_clients:1"));
            for (int i = 0; i < 17; i++) {
                writer.call("SET", "k".repeat(1 << 20), i);
            }
            assertEquals(List.of(), messages());
            writer.call("RPUSH", "queue", "job");
            assertEquals(List.of("queue", "job"), target.receive());
            assertTrue(ALL_INVALID.equals(target.receive()), "one message replaces the backlog");
            writer.call("SET", "k", 1);
            assertEquals(invalid("k"), target.receive());
        }
    }

    @Test
    void invalidOptionsAreRefusedAndLeaveTrackingOff() throws IOException {
        String manyPrefixes = String.join(
                "", IntStream.range(0, 1025).mapToObj(i -> " PREFIX " + i + ":").toList());
        for (String options :
                List.of("REDIRECT 987654321", "PREFIX a", "BCAST OPTIN", "OPTIN OPTOUT", "BCAST" + manyPrefixes, "X")) {
            Object reply = pipeline(client, "CLIENT TRACKING ON " + options).get(0);
            assertTrue(reply instanceof RespTestClient.ErrorReply, options);
        }
        assertEquals(-1L, client.call("CLIENT", "GETREDIR"));
    }

    @Test
    void fullTableInvalidatesItsOldestKey() throws IOException {
        track("");
        try {
            client.call("CONFIG", "SET", "tracking-table-max-keys", 2);
            client.call("MGET", "a", "b", "c");
            assertEquals(invalid("a"), client.receive());
        } finally {
            client.call("CONFIG", "SET", "tracking-table-max-keys", 1_000_000);
        }
    }

    @Test
    void quitEndsTrackingWhileTheSocketIsStillOpen() throws Exception {
        Await.until("earlier clients have left", () -> stats().contains("tracking_clients:0"));
        track("");
        assertEquals("OK", client.call("QUIT"));
        assertTrue(stats().contains("tracking_clients:0"), stats());
    }

    @Test
    void resetAndDisconnectEmptyTheTable() throws Exception {
        try (RespTestClient second = connect(CLUSTER, follower)) {
            pipeline(second, "CLIENT TRACKING ON", "MGET a b");
            track("");
            client.call("GET", "a");
            assertTrue(stats().contains("tracking_total_keys:2\r\ntracking_total_items:3\r\n"), stats());
            assertTrue(String.valueOf(second.call("CLIENT", "INFO")).matches("(?s).* flags=t .* redir=0 .*"));
            assertEquals("RESET", client.call("RESET"));
            assertTrue(stats().contains("tracking_total_keys:2\r\ntracking_total_items:2\r\n"), stats());
        }
        Await.until("no client tracks keys", () -> stats().matches("(?s).*tracking_clients:0.*total_keys:0\r.*"));
    }

    @Test
    void rebuiltStateMachineInvalidatesAllKeysAndKeepsTracking() throws IOException {
        AtomicBoolean failsNextWrite = new AtomicBoolean();
        try (TestCluster cluster = TestCluster.of(1, ClonePlantedBugs.failsOnceWhen(failsNextWrite))
                        .options(options -> options.backend("memory"))
                        .start();
                RespTestClient caching = connect(cluster, 0);
                RespTestClient other = connect(cluster, 0)) {
            pipeline(caching, "HELLO 3", "CLIENT TRACKING ON", "GET a");
            failsNextWrite.set(true);
            other.call("SET", "unrelated", 1);
            assertEquals(ALL_INVALID, caching.receive());
            caching.pipelineWithRetry(List.<Object[]>of(new Object[] {"GET", "a"}));
            cluster.send("SET", "a", 1);
            assertEquals(invalid("a"), caching.receive());
        }
    }

    @Test
    void cacheSurvivesALeaderChangeButNotTheLossOfTheMajority() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, CloneMachine::new)
                .options(options -> options.forward(true).backend("memory"))
                .start()) {
            int own = (cluster.leader() + 1) % 3;
            try (RespTestClient caching = connect(cluster, own)) {
                pipeline(caching, "HELLO 3", "CLIENT TRACKING ON", "GET a");
                int killed = cluster.killLeader();
                cluster.send("SET", "a", 1);
                Object message = caching.receive();
                // A very slow election invalidates all keys.
                assertTrue(List.of(invalid("a"), ALL_INVALID).contains(message), "" + message);
                cluster.kill(3 - own - killed);
                assertEquals(ALL_INVALID, caching.receive());
                assertEquals(ALL_INVALID, caching.receive());
            }
        }
    }
}
