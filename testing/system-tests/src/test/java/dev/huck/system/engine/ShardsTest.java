package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static dev.huck.system.engine.GroupTestCalls.ids;
import static dev.huck.system.engine.GroupTestCalls.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the usual port of a cluster with shards looks like one Redis. The keys {@code b}, {@code c} and {@code a} belong to the
 * shards 0, 1 and 2. Node 3 has no replicas, so its clients are relayed.
 */
@Tag("long")
class ShardsTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(4, CloneMachine::new)
            .options(options -> options.backend("memory")
                    .electionTimeoutMin(Duration.ofSeconds(2))
                    .electionTimeoutMax(Duration.ofSeconds(4))
                    .shards(3));

    private final List<RespTestClient> clients = new ArrayList<>();
    private RespTestClient local;
    private RespTestClient relayed;

    @BeforeAll
    static void placeShards() throws Exception {
        Await.until(
                "three shards with three replicas",
                () -> CLUSTER.node(0).groups().list().stream()
                                .filter(group -> group.state() == GroupInfo.State.READY
                                        && group.voters().size() == 3)
                                .count()
                        == 3);
        done(CLUSTER.node(0).groups().drain(ids(CLUSTER, 3).get(0)));
    }

    private RespTestClient connect(int node) throws IOException {
        RespTestClient client = GroupTestCalls.connect(CLUSTER, node, "default");
        clients.add(client);
        return client;
    }

    @BeforeEach
    void deleteAllKeys() throws IOException {
        local = connect(1);
        relayed = connect(3);
        assertEquals("OK", relayed.call("FLUSHALL"));
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RespTestClient client : clients) {
            client.close();
        }
    }

    @Test
    void eachShardHasOnlyItsKeys() throws IOException {
        assertEquals("[OK, OK, OK]", pipeline(relayed, "SET a 1", "SET b 2", "SET c 3"));
        assertEquals(
                "[OK, [b], CROSSSLOT, OK, [c], OK, [a]]",
                pipeline(
                        local,
                        "RAFT GROUP USE shard-0",
                        "KEYS *",
                        "SET a 9",
                        "RAFT GROUP USE shard-1",
                        "KEYS *",
                        "RAFT GROUP USE shard-2",
                        "KEYS *"));
    }

    /** The {@code BLPOP} delays the {@code INCR}, so a {@code GET} that does not wait for both finds no value. */
    @ParameterizedTest
    @CsvSource({"RAFT GROUP USE default, OK", "RESET, RESET"})
    void commandForASelectedShardIsNotOvertakenAfterTheClientHasLeftThatShard(String leave, String reply)
            throws IOException {
        for (RespTestClient client : List.of(local, relayed)) {
            assertEquals(
                    "[OK, null, 1, " + reply + ", 1, 1]",
                    pipeline(client, "RAFT GROUP USE shard-0", "BLPOP b 0.5", "INCR b", leave, "GET b", "DEL b"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RAFT GROUP USE default", "RESET"})
    void blockedCommandOfASelectedShardIsCancelledWhileItsHalfClosedClientWaitsToLeaveThatShard(String leave)
            throws IOException {
        for (RespTestClient client : List.of(local, relayed)) {
            client.sendRaw("RAFT GROUP USE shard-0\r\nBLPOP b 0\r\n" + leave + "\r\n")
                    .shutdownOutput();
            assertEquals("+OK\r\n", client.readUntilClosed());
            // The push may precede the cancellation. Then the element is popped, and pushed back.
            assertEquals("[1, [b, job]]", pipeline(connect(0), "RPUSH b job", "BLPOP b 15"));
        }
    }

    @Test
    void splitCommandsKeepTheOrderOfKeysAndReplies() throws IOException {
        for (RespTestClient client : List.of(local, relayed)) {
            assertEquals(
                    "[OK, OK, OK, [4, null, 2, 3, 4], 4, 3, x, 3, 2, 1, 0]",
                    pipeline(
                            client,
                            "MSET a 1 a 4",
                            "SET b 2",
                            "SET c 3",
                            "MGET a none b c a",
                            "EXISTS a b c a",
                            "TOUCH a b c",
                            "ECHO x",
                            "DBSIZE",
                            "DEL a b none",
                            "UNLINK b c",
                            "DBSIZE"));
        }
    }

    @Test
    void commandsAcrossSlotsChangeNothing() throws IOException {
        assertEquals(
                "[OK, CROSSSLOT, CROSSSLOT, CROSSSLOT, OK, QUEUED, QUEUED, CROSSSLOT, [1, null, null]]",
                pipeline(
                        relayed,
                        "SET a 1",
                        "RENAME a b",
                        "MSETNX b 1 c 1",
                        "EVAL return 2 a b",
                        "MULTI",
                        "SET a 2",
                        "SET b 2",
                        "EXEC",
                        "MGET a b c"));
        Object undeclared = relayed.call("EVAL", "return redis.call('set', 'b', 1)", 1, "a");
        assertTrue(undeclared instanceof ErrorReply, String.valueOf(undeclared));
        assertEquals("[[a]]", pipeline(local, "KEYS *"));
    }

    @Test
    void transactionInOneSlotSeesChangesOfWatchedKeys() throws IOException {
        assertEquals(
                "[OK, OK, QUEUED, QUEUED, [1, 2]]",
                pipeline(relayed, "WATCH {u}1", "MULTI", "INCR {u}1", "INCRBY {u}2 2", "EXEC"));
        assertEquals("OK", relayed.call("WATCH", "{u}1"));
        assertEquals(2L, local.call("INCR", "{u}1"));
        assertEquals("[OK, QUEUED, null, 2]", pipeline(relayed, "MULTI", "INCR {u}2", "EXEC", "GET {u}2"));
    }

    @Test
    void scanReturnsEveryKeyOfEveryShard() throws IOException {
        Set<String> keys = IntStream.range(0, 500).mapToObj(i -> "k" + i).collect(Collectors.toSet());
        pipeline(local, keys.stream().map(key -> "SET " + key + " v").toArray(String[]::new));
        Set<Object> found = new HashSet<>();
        Object cursor = "0";
        for (int page = 0; page == 0 || !cursor.equals("0"); page++) {
            List<?> reply = (List<?>) (page % 2 == 0 ? local : relayed).call("SCAN", cursor, "COUNT", 17);
            cursor = reply.get(0);
            found.addAll((List<?>) reply.get(1));
        }
        assertEquals(keys, found);
        assertTrue(String.valueOf(relayed.call("INFO", "keyspace")).contains("db0:keys=500,"));
    }

    @Test
    void scriptsAndFunctionsAreInEveryShardOnceAcknowledged() throws IOException {
        Object sha = relayed.call("SCRIPT", "LOAD", "return redis.call('incr', KEYS[1])");
        assertEquals(
                "[1, 1, 1]",
                pipeline(local, "EVALSHA " + sha + " 1 a", "EVALSHA " + sha + " 1 b", "EVALSHA " + sha + " 1 c"));
        assertEquals(
                "lib",
                local.call(
                        "FUNCTION",
                        "LOAD",
                        "#!lua name=lib\nredis.register_function('f', function(k) return k[1] end)"));
        assertEquals(
                "[a, b, c, OK, OK, ERR, NOSCRIPT, [0]]",
                pipeline(
                        relayed,
                        "FCALL f 1 a",
                        "FCALL f 1 b",
                        "FCALL f 1 c",
                        "FUNCTION FLUSH",
                        "SCRIPT FLUSH",
                        "FCALL f 1 a",
                        "EVALSHA " + sha + " 1 b",
                        "SCRIPT EXISTS " + sha));
    }

    @Test
    void blockedClientIsServedFromAnotherNode() throws Exception {
        relayed.send("BLPOP", "{q}1", "{q}2", 0);
        relayed.send("GET", "b");
        assertEquals(1L, local.call("RPUSH", "{q}2", "job"));
        assertEquals(List.of("{q}2", "job"), relayed.receive());
        assertEquals(null, relayed.receive());
        assertEquals(0L, local.call("DBSIZE"));
    }

    @Test
    void infoCountsABlockedClientOnce() throws Exception {
        RespTestClient shard = connect(1);
        assertEquals("OK", shard.call("RAFT", "GROUP", "USE", "shard-2"));
        local.send("BLPOP", "a", 0);
        Await.until(
                "the client blocks in its shard", () -> blockedClients(shard).equals("1"));
        assertEquals("1", blockedClients(connect(1)));
        assertEquals(1L, relayed.call("RPUSH", "a", "job"));
        assertEquals(List.of("a", "job"), local.receive());
    }

    private static String blockedClients(RespTestClient client) throws IOException {
        return String.valueOf(client.call("INFO", "clients")).replaceAll("(?s).*\nblocked_clients:(\\d+).*", "$1");
    }

    @Test
    void sessionRunsACommandOnceInEveryShard() throws IOException {
        Object id = relayed.call("RAFT", "SESSION", "OPEN");
        String[] commands = {
            "RAFT SESSION DO " + id + " 1 1 INCR a",
            "RAFT SESSION DO " + id + " 2 1 INCR b",
            "RAFT SESSION DO " + id + " 3 1 INCR a"
        };
        assertEquals("[1, 1, 2]", pipeline(relayed, commands));
        assertEquals("[1, 1, 2]", pipeline(local, commands));
        assertEquals("[1, [2, 1]]", pipeline(local, "RAFT SESSION CLOSE " + id, "MGET a b"));
        assertTrue(local.call("RAFT", "SESSION", "DO", id, 4, 4, "INCR", "c") instanceof ErrorReply);
    }

    @Test
    void trackingInvalidatesKeysOfEveryShard() throws IOException {
        RespTestClient listener = connect(3);
        Object id = listener.call("CLIENT", "ID");
        listener.call("SUBSCRIBE", "__redis__:invalidate");
        assertEquals("[OK, [null, null]]", pipeline(relayed, "CLIENT TRACKING on REDIRECT " + id, "MGET a b"));
        for (String key : List.of("a", "b")) {
            assertEquals("OK", local.call("SET", key, 1));
            assertEquals(List.of("message", "__redis__:invalidate", List.of(key)), listener.receive());
        }
    }

    @Test
    void keyEventsAndMessagesOfScriptsReachAllNodes() throws IOException {
        relayed.call("SUBSCRIBE", "__keyevent@0__:expired");
        assertEquals("[OK, OK]", pipeline(local, "CONFIG SET notify-keyspace-events Ex", "SET c 1 PX 1"));
        assertEquals(List.of("message", "__keyevent@0__:expired", "c"), relayed.receive());
        local.call("EVAL", "redis.call('publish', '__keyevent@0__:expired', 'hello')", 1, "a");
        assertEquals(List.of("message", "__keyevent@0__:expired", "hello"), relayed.receive());
        assertEquals("OK", local.call("CONFIG", "SET", "notify-keyspace-events", ""));
    }

    @Test
    void rightsApplyInEveryShardAndInScripts() throws Exception {
        assertEquals("OK", relayed.call("ACL", "SETUSER", "ann", "on", ">secret", "~a", "~b", "+@all", "-incr"));
        assertEquals(
                "[OK, OK, OK, NOPERM, NOPERM, NOPERM, [1, 2]]",
                pipeline(relayed, "AUTH ann secret", "SET a 1", "SET b 2", "DEL a c", "GET c", "INCR a", "MGET a b"));
        assertTrue(relayed.call("EVAL", "return redis.call('incr', KEYS[1])", 1, "b") instanceof ErrorReply);
        assertEquals("[[1, 2, null]]", pipeline(local, "MGET a b c"));
    }

    @Test
    void onlyTheFirstDatabaseExists() throws IOException {
        assertEquals(
                "[ERR, ERR, OK, OK, ERR, ERR, ERR, [a]]",
                pipeline(
                        local,
                        "SELECT 1",
                        "SET b 1", // This write is meant for the refused database.
                        "SELECT 0",
                        "SET a 1",
                        "MOVE a 1",
                        "SWAPDB 0 1",
                        "COPY a {a}b DB 1",
                        "KEYS *"));
    }

    @Test
    void transactionCannotSelectAnotherDatabase() throws IOException {
        assertEquals(
                "[OK, ERR, QUEUED, QUEUED, EXECABORT]",
                pipeline(local, "MULTI", "SELECT 1", "SET a 1", "SELECT 0", "EXEC"));
        assertTrue(String.valueOf(local.call("SELECT", 1)).contains("SELECT is not allowed in cluster mode"));
    }

    @Test
    void transactionOfMessagesCountsTheSubscribers() throws IOException {
        relayed.call("SUBSCRIBE", "news");
        assertEquals("[OK, QUEUED, QUEUED, [1, PONG]]", pipeline(local, "MULTI", "PUBLISH news hello", "PING", "EXEC"));
        assertEquals(List.of("message", "news", "hello"), relayed.receive());
    }

    @Test
    void commandAfterAPipelinedUnsubscribeGoesToItsShard() throws IOException {
        local.call("SUBSCRIBE", "news");
        assertEquals("[[unsubscribe, news, 0], null]", pipeline(local, "UNSUBSCRIBE news", "GET absent"));
    }

    @Test
    void slowLogHasTheCommandsOfTheShards() throws IOException {
        local.call("CLIENT", "SETNAME", "tortoise");
        assertEquals(
                "[OK, OK, null]", pipeline(local, "SLOWLOG RESET", "CONFIG SET slowlog-log-slower-than 0", "GET slow"));
        String log = String.valueOf(local.call("SLOWLOG", "GET", -1));
        assertEquals("OK", local.call("CONFIG", "SET", "slowlog-log-slower-than", 10_000));
        assertTrue(log.matches(".*\\[GET, slow], [^ ]+, tortoise].*"), log);
    }
}
