package dev.huck.example.clone;

import static dev.huck.example.clone.ClusterPortFixture.SHARDS;
import static dev.huck.example.clone.ClusterPortFixture.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.command.script.ReplicatedScriptCache;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Groups;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a cluster with a port for each shard looks like a Redis Cluster. Node 3 has no replicas. */
@Tag("ci")
class ShardPortsTest {
    private static final String LIBRARY = "#!lua name=one\nredis.register_function('f', function() return 1 end)";

    private static ClusterPortFixture nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = new ClusterPortFixture(4);
        for (int shard = 0; shard < SHARDS; shard++) {
            groups().place("shard-" + shard, List.of("n0", "n1", "n2"))
                    .toCompletableFuture()
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private static Groups groups() {
        return nodes.cluster.node(0).groups();
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    @BeforeEach
    void reset() throws IOException {
        nodes.disconnectAll();
        assertEquals("OK", nodes.connectToUsualPort(0).call("FLUSHALL"));
    }

    private static void assertContains(Object text, String part) {
        assertTrue(text.toString().contains(part), () -> part + " is not in " + text);
    }

    @Test
    void portKeepsItsShardWhenItsNodeStopsLeading() throws Exception {
        pipeline(nodes.connectToUsualPort(0), "SET a 1", "SET b 2", "SET c 3");
        int old = nodes.leader(1);
        RespTestClient stale = nodes.connect(old, 1);
        long epoch = epoch(stale);
        assertEquals(
                "[3, MOVED, 1, 0]",
                pipeline(stale, "GET c", "GET a", "CLUSTER COUNTKEYSINSLOT 7365", "CLUSTER COUNTKEYSINSLOT 15495"));
        assertContains(stale.call("HELLO"), "mode, cluster, role, master");

        int next = (old + 1) % 3;
        nodes.transfer(1, next);
        assertTrue(epoch(stale) > epoch);
        Await.until(
                "MOVED",
                () -> String.valueOf(stale.call("GET", "c")).contains("MOVED 7365 127.0.0.1:" + nodes.port(next, 1)));
        assertContains(stale.call("HELLO"), "mode, cluster, role, replica");
        assertContains(stale.call("INFO", "replication"), "master_port:" + nodes.port(next, 1));
        assertContains(
                stale.call("CLUSTER", "NODES"), stale.call("CLUSTER", "MYID") + " 127.0.0.1:" + nodes.port(old, 1));
        assertEquals(
                "[OK, 3, MOVED, MOVED, [c], [0, [c]], [c], OK, QUEUED, [1], OK]",
                pipeline(
                        stale,
                        "READONLY",
                        "GET c",
                        "SET c 4",
                        "GET a",
                        "KEYS *",
                        "SCAN 0",
                        "CLUSTER GETKEYSINSLOT 7365 5",
                        "MULTI",
                        "DBSIZE",
                        "EXEC",
                        "FLUSHALL"));
        assertEquals(2L, nodes.connectToUsualPort(0).call("DBSIZE"));
    }

    @Test
    void fenceAbortsATransactionOfAShardWhetherItComesBeforeOrAfterTheQueueing() throws Exception {
        RespTestClient admin = nodes.connectToUsualPort(3);
        RespTestClient client = nodes.connectToMaster(1);
        assertEquals("[OK, QUEUED]", pipeline(client, "MULTI", "SET c 1"));
        assertEquals("OK", admin.call("REPLICATION", "FENCE", "new:1"));
        try {
            assertContains(client.call("EXEC"), "EXECABORT Transaction discarded because of: READONLY");
            assertEquals("[OK, READONLY, EXECABORT]", pipeline(admin, "MULTI", "SET c 1", "EXEC"));
            assertEquals("[OK, QUEUED, EXECABORT]", pipeline(client, "MULTI", "EXISTS c", "EXEC"));
        } finally {
            admin.call("REPLICATION", "UNFENCE");
        }
        assertEquals("[OK, QUEUED, [OK]]", pipeline(client, "MULTI", "SET c 1", "EXEC"));
    }

    @Test
    void commandsForTheWholeClusterCoverAllShardsAtTheirPortsEvenWithoutAReplica() throws Exception {
        nodes.assertThatFenceCoversAllShards(nodes.connectToMaster(0));
        nodes.assertThatFenceCoversAllShards(nodes.connect(3, 1));

        RespTestClient other = nodes.connectToUsualPort(0);
        assertEquals("[OK, OK]", pipeline(other, "RAFT GROUP USE shard-2", "IMPORT BEGIN run"));
        assertEquals("[OK]", pipeline(nodes.connectToMaster(0), "IMPORT END"));
        assertEquals("OK", other.call("SET", "a", 1));
    }

    @Test
    void fenceThatOneShardLacksIsNotReported() throws Exception {
        RespTestClient admin = nodes.connectToUsualPort(0);
        assertEquals(
                "[OK, OK, OK, OK]",
                pipeline(
                        admin,
                        "REPLICATION FENCE new:1",
                        "RAFT GROUP USE shard-2",
                        "REPLICATION UNFENCE",
                        "RAFT GROUP USE default"));
        try {
            for (RespTestClient client : List.of(admin, nodes.connect(0, 0))) {
                Object status = client.call("REPLICATION", "STATUS");
                assertContains(status, "moved-to, , ");
                assertContains(status, "fence-missing-in, [shard-2]");
                Object info = client.call("INFO", "follow");
                assertContains(info, "\nfenced:0");
                assertContains(info, "partly_fenced:1");
            }
        } finally {
            admin.call("REPLICATION", "UNFENCE");
        }
    }

    @Test
    void commandHasRoutingTipsOnlyAtAClusterPort() throws Exception {
        Object[] names = {"COMMAND", "INFO", "dbsize", "script|load", "replication|fence", "get"};
        assertEquals(
                List.of(
                        List.of("request_policy:all_shards", "response_policy:agg_sum"),
                        List.of("request_policy:all_nodes", "response_policy:all_succeeded"),
                        List.of(),
                        List.of()),
                tips(nodes.connect(0, 0).call(names)));
        assertEquals(
                Collections.nCopies(4, List.of()),
                tips(nodes.connectToUsualPort(0).call(names)));
    }

    /** The keys {@code b} and {@code f} have different slots of shard 0. */
    @Test
    void scriptUsesItsWholeShardOnlyAtThatShardsPort() throws Exception {
        RespTestClient usual = nodes.connectToUsualPort(0);
        assertEquals(
                "[OK, OK, OK]",
                pipeline(usual, "SET a 1", "MSET b 2 f 3", "ACL SETUSER limited on nopass +@all -config -dbsize ~*"));
        String keys = "return(redis.call('keys','*'))";
        String other = "return(redis.call('get','f'))";
        assertEquals("[ERR, ERR]", pipeline(usual, "EVAL " + keys + " 1 b", "EVAL " + other + " 1 b"));

        RespTestClient master = nodes.connectToMaster(0);
        for (String user : List.of("default", "limited")) {
            assertEquals("OK", master.call("AUTH", user, "any"));
            assertEquals(
                    "[[b, f], [b, f], 3, ERR, OK, QUEUED, [[0, [b, f]]]]",
                    pipeline(
                            master,
                            "EVAL " + keys + " 0",
                            "EVAL_RO " + keys + " 1 b",
                            "EVAL " + other + " 1 b",
                            "EVAL return(redis.call('get','a')) 1 b",
                            "MULTI",
                            "EVAL return(redis.call('scan',0)) 0",
                            "EXEC"));
        }
        assertContains(master.call("EVAL", "return redis.call('dbsize')", 0), "no permissions");
        assertEquals(List.of("b", "f"), master.call("EVAL", "#!lua\n" + keys, 1, "b"));
        assertContains(master.call("EVAL", "#!lua\n" + other, 1, "b"), "non local key");
        assertEquals("3", master.call("EVAL", "#!lua flags=allow-cross-slot-keys\n" + other, 1, "b"));

        Object session = usual.call("RAFT", "SESSION", "OPEN");
        String increment = "RAFT SESSION DO " + session + " 1 1 EVAL return(redis.call('incr','b')) 1 b";
        assertEquals("[3, 3]", pipeline(nodes.connectToMaster(0), increment, increment));
    }

    private static List<?> tips(Object descriptions) {
        return ((List<?>) descriptions)
                .stream().map(each -> ((List<?>) each).get(7)).toList();
    }

    private static long epoch(RespTestClient client) throws IOException {
        return Long.parseLong(
                client.call("CLUSTER", "INFO").toString().replaceAll("(?s).*cluster_my_epoch:(\\d+).*", "$1"));
    }

    @Test
    void eachMasterHasItsReplicasAndANodeWithoutReplicasListsOnlyItself() throws Exception {
        List<?> slots = (List<?>) nodes.connect(3, 0).call("CLUSTER", "SLOTS");
        assertEquals(
                List.of(6, 5, 5),
                slots.stream().map(range -> ((List<?>) range).size()).toList());
        String lines = nodes.connect(0, 2).call("CLUSTER", "NODES").toString();
        assertEquals(9, lines.lines().map(line -> line.split(" ")[0]).distinct().count());
        assertEquals(1, lines.lines().filter(line -> line.contains("myself")).count());
        RespTestClient master = nodes.connectToMaster(2);
        assertEquals(2, ((List<?>) master.call("CLUSTER", "REPLICAS", master.call("CLUSTER", "MYID"))).size());
    }

    @Test
    void subscribersAndClientsAreCountedAtTheirOwnPort() throws Exception {
        RespTestClient subscriber = nodes.connect(1, 0);
        assertEquals("[OK, [subscribe, news, 1]]", pipeline(subscriber, "CLIENT SETNAME reader", "SUBSCRIBE news"));
        assertEquals(
                "[[news, 1], [news], 1]",
                pipeline(nodes.connect(1, 0), "PUBSUB NUMSUB news", "PUBSUB CHANNELS", "PUBLISH news x"));
        assertContains(nodes.connect(1, 0).call("CLIENT", "LIST"), "name=reader");
        for (RespTestClient other : List.of(nodes.connect(1, 1), nodes.connect(2, 0))) {
            assertEquals(
                    "[[news, 0], [], 0, , 0]",
                    pipeline(
                            other,
                            "PUBSUB NUMSUB news",
                            "PUBSUB CHANNELS",
                            "PUBLISH news x",
                            "CLIENT LIST TYPE pubsub",
                            "CLIENT KILL TYPE pubsub"));
        }
        assertEquals("[[news, 1], 1]", pipeline(nodes.connectToUsualPort(2), "PUBSUB NUMSUB news", "PUBLISH news x"));
        for (int i = 0; i < 4; i++) {
            assertEquals(List.of("message", "news", "x"), subscriber.receive());
        }
    }

    @Test
    void keyEventArrivesOnceAtItsShardsPortWhileLeadersChange() throws Exception {
        RespTestClient writer = nodes.connectToUsualPort(3);
        writer.call("CONFIG", "SET", "notify-keyspace-events", "E$");
        List<RespTestClient> subscribers = List.of(nodes.connectToMaster(0), nodes.connectToMaster(1));
        for (RespTestClient subscriber : subscribers) {
            subscriber.call("SUBSCRIBE", "__keyevent@0__:set");
        }
        FutureTask<?> transfers = new FutureTask<>(() -> {
            for (int i = 0; i < 6; i++) {
                nodes.transfer(0, (nodes.leader(0) + 1) % 3);
            }
            return null;
        });
        new Thread(transfers).start();
        int written = 0;
        while (!transfers.isDone()) {
            List<Object[]> batch = IntStream.range(written, written + 20)
                    .mapToObj(i -> new Object[] {"SET", "{b}" + i, 1})
                    .toList();
            assertEquals(Collections.nCopies(20, "OK"), writer.pipeline(batch));
            for (Object[] command : batch) {
                assertEquals(
                        List.of("message", "__keyevent@0__:set", command[1]),
                        subscribers.get(0).receive());
            }
            written += batch.size();
        }
        transfers.get();
        writer.call("SET", "c", 1);
        assertEquals(
                List.of("message", "__keyevent@0__:set", "c"),
                subscribers.get(1).receive());
        writer.call("CONFIG", "SET", "notify-keyspace-events", "");
    }

    @Test
    void evaluatedScriptIsKnownInEveryShardUntilItIsFlushed() throws Exception {
        RespTestClient client = nodes.connectToUsualPort(3);
        String script = "return redis.call('INCR', KEYS[1])";
        String sha = ReplicatedScriptCache.name(script.getBytes(StandardCharsets.UTF_8));
        assertEquals(1L, client.call("EVAL", script, 1, "a"));
        client.call("SCRIPT", "LOAD", "return 'another'");
        assertEquals(
                "[OK, QUEUED, QUEUED, [1, 2]]", pipeline(client, "MULTI", "EVALSHA " + sha + " 1 b", "INCR b", "EXEC"));
        assertEquals("[1, [1]]", pipeline(client, "EVALSHA " + sha + " 1 c", "SCRIPT EXISTS " + sha));
        assertEquals("[OK, NOSCRIPT]", pipeline(client, "SCRIPT FLUSH", "EVALSHA " + sha + " 1 b"));
    }

    @Test
    void eachMasterConfirmsAChangeOfTheLibrariesOnce() throws Exception {
        List<RespTestClient> masters = List.of(nodes.connectToMaster(0), nodes.connectToMaster(1), nodes.connect(3, 2));
        for (String expected : List.of("one", "already exists")) {
            for (RespTestClient master : masters) {
                Object reply = master.call("FUNCTION", "LOAD", LIBRARY);
                assertTrue(
                        expected.equals("one")
                                ? expected.equals(reply)
                                : reply.toString().contains(expected),
                        "" + reply);
            }
        }
        assertContains(nodes.connect(3, 0).call("FUNCTION", "LOAD", LIBRARY + " "), "already exists");
        for (String expected : List.of("[OK]", "[ERR]")) {
            for (RespTestClient master : masters) {
                assertEquals(expected, pipeline(master, "FUNCTION DELETE one"));
            }
        }
    }

    @Test
    void eachMasterConfirmsTheRemovalOfAPasswordAndASelectorIsAddedOnce() throws Exception {
        RespTestClient first = nodes.connectToMaster(0);
        assertEquals("[OK]", pipeline(first, "ACL SETUSER rotated on >old >new"));
        for (int shard = 0; shard < SHARDS; shard++) {
            assertEquals("OK", nodes.connectToMaster(shard).call("ACL", "SETUSER", "rotated", "<old", "(~a* +get)"));
        }
        assertEquals(1, ((List<?>) ((List<?>) first.call("ACL", "GETUSER", "rotated")).get(11)).size());
        assertEquals(
                "[ERR, OK, OK, WRONGPASS]",
                pipeline(
                        first,
                        "ACL SETUSER rotated <typo",
                        "ACL SETUSER rotated >old",
                        "ACL SETUSER rotated <old",
                        "AUTH rotated old"));
    }

    @Test
    void confirmedUserCanLogInAtEveryNode() throws Exception {
        RespTestClient admin = nodes.connectToUsualPort(nodes.cluster.leader());
        List<RespTestClient> others = List.of(nodes.connect(1, 0), nodes.connect(2, 0), nodes.connect(3, 0));
        for (int i = 0; i < 100; i++) {
            assertEquals("OK", admin.call("ACL", "SETUSER", "user" + i, "on", ">secret", "+@all"));
            assertEquals("OK", others.get(i % 3).call("AUTH", "user" + i, "secret"));
        }
    }

    @Test
    void xreadKeepsItsPositionWhileItsShardMoves() throws Exception {
        RespTestClient writer = nodes.connectToUsualPort(0);
        writer.call("XADD", "{a}stream", "1-1", "old", 1);
        List<RespTestClient> readers = new ArrayList<>();
        for (int node = 0; node < 4; node++) {
            RespTestClient reader = nodes.connectToUsualPort(node);
            reader.call("HELLO", 2 + node % 2);
            reader.send("XREAD", "BLOCK", 0, "STREAMS", "{a}none", "{a}stream", "$", "$");
            readers.add(reader);
        }
        awaitBlocked(4);

        nodes.transfer(2, (nodes.leader(2) + 1) % 3);
        place("n0", "n1", "n3");
        writer.call("XADD", "{a}stream", "2-1", "new", 1);
        for (RespTestClient reader : readers) {
            String reply = String.valueOf(reader.receive());
            assertTrue(reply.contains("2-1") && !reply.contains("1-1"), reply);
        }
        place("n0", "n1", "n2");
    }

    @Test
    void clientIsNotYetSentToAReplicaThatHasJustMoved() throws Exception {
        place("n0", "n1", "n3");
        nodes.transfer(2, 3);
        assertEquals("[OK]", pipeline(nodes.connect(0, 2), "SET a 1"));
        place("n0", "n1", "n2");
    }

    /** With the whole timeout after each change, the command would never end. */
    @Test
    void blpopTimesOutAlthoughItsShardKeepsMoving() throws Exception {
        for (boolean movesReplica : List.of(false, true)) {
            RespTestClient popper = nodes.connectToUsualPort(2);
            FutureTask<@Nullable Object> pop = new FutureTask<>(() -> popper.call("BLPOP", "{a}list", 3));
            new Thread(pop).start();
            for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(40); !pop.isDone(); ) {
                assertTrue(System.nanoTime() < end, "BLPOP still waits");
                if (movesReplica) {
                    place("n0", "n1", "n3");
                    place("n0", "n1", "n2");
                } else {
                    nodes.transfer(2, (nodes.leader(2) + 1) % 3);
                }
            }
            assertNull(pop.get());
        }
    }

    private static void place(String... ids) throws Exception {
        groups().place("shard-2", List.of(ids)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static void awaitBlocked(int count) throws Exception {
        RespTestClient client = nodes.connectToUsualPort(0);
        client.call("RAFT", "GROUP", "USE", "shard-2");
        Await.until(
                count + " blocked commands",
                () -> client.call("INFO", "raft").toString().contains("raft_waiting_commands:" + count));
    }
}
