package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Node;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a client relies on in one Redis, at a leader, at a follower and at the usual port of shards. */
@Tag("ci")
class OneRedisTest {
    private static final long HEAP = 64 << 20;

    @RegisterExtension
    static final TestCluster PLAIN =
            TestCluster.of(2, () -> new CloneMachine(HEAP)).options(options -> options.forward(true));

    @RegisterExtension
    static final TestCluster SHARDED =
            TestCluster.of(1, () -> new CloneMachine(HEAP)).options(options -> options.shards(2));

    private final List<RespTestClient> clients = new ArrayList<>();

    private RespTestClient connect(String where) throws IOException {
        Node node = where.equals("shards")
                ? SHARDED.node(0)
                : PLAIN.node(where.equals("leader") ? PLAIN.leader() : 1 - PLAIN.leader());
        RespTestClient client =
                new RespTestClient(Integer.parseInt(node.address().split(":", -1)[1]));
        clients.add(client);
        return client;
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RespTestClient client : clients) {
            client.close();
        }
        PLAIN.send("FLUSHALL").orThrow();
        SHARDED.send("FLUSHALL").orThrow();
    }

    private static void awaitBlocked(RespTestClient client) throws Exception {
        Await.until(
                "a client is blocked",
                () -> String.valueOf(client.call("INFO", "clients")).contains("blocked_clients:1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower", "shards"})
    void transactionWithTooLongAReplyPopsPublishesAndWakesNothing(String where) throws Exception {
        RespTestClient client = connect(where);
        RespTestClient worker = connect(where);
        RespTestClient subscriber = connect(where);
        for (int i = 0; i < 3; i++) {
            client.call("RPUSH", "{a}long", "x".repeat(3 << 20));
        }
        subscriber.call("SUBSCRIBE", "news");
        worker.send("BLPOP", "{a}jobs", 0);
        awaitBlocked(client);

        client.call("MULTI");
        client.call("RPUSH", "{a}jobs", "undone");
        client.call("PUBLISH", "news", "undone");
        for (int i = 0; i < 3; i++) {
            client.call("LPOP", "{a}long");
        }

        assertTrue(
                String.valueOf(client.call("EXEC")).matches(".*EXECABORT .*reply is too long.*Nothing was executed.*"));
        assertEquals(3L, client.call("LLEN", "{a}long"));
        client.call("PUBLISH", "news", "later");
        client.call("RPUSH", "{a}jobs", "later");
        assertEquals(List.of("message", "news", "later"), subscriber.receive());
        assertEquals(List.of("{a}jobs", "later"), worker.receive());
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower", "shards"})
    void jobIsNotLostToAClientWhoseConnectionIsNoLongerRead(String where) throws Exception {
        RespTestClient client = connect(where);
        RespTestClient worker = connect(where);
        worker.send("BLPOP", "jobs", 0);
        awaitBlocked(client);
        worker.send("ECHO", new byte[17 << 20]);
        Await.until(
                "the node has stopped reading",
                () -> String.valueOf(client.call("INFO", "everything"))
                        .matches("(?s).*commands_under_way_bytes:\\d{8}.*"));

        client.call("RPUSH", "jobs", "job");

        Await.until("the job is back", () -> List.of("job").equals(client.call("LRANGE", "jobs", 0, -1)));
    }

    /** The keys a and b are in different shards. */
    @Test
    void commandWaitsForTheEarlierOneInAnotherShard() throws Exception {
        RespTestClient producer = connect("shards");
        RespTestClient other = connect("shards");
        producer.sendRaw("BLPOP a 0\r\nSET b first\r\nMULTI\r\nAPPEND b +second\r\nEXEC\r\n");
        awaitBlocked(other);
        assertEquals(0L, other.call("APPEND", "b", ""));

        other.call("RPUSH", "a", "go");

        Await.until("the later commands have run", () -> "first+second".equals(other.call("GET", "b")));
    }

    @Test
    void msetIsRefusedOnlyIfItWouldBeTorn() throws IOException {
        RespTestClient client = connect("shards");

        assertTrue(String.valueOf(client.call("MSET", "a", 1, "b", 1)).contains("CROSSSLOT"));
        assertEquals(0L, client.call("EXISTS", "a", "b"));
        assertEquals("OK", client.call("MSET", "b", 1, "c", 1));
        assertEquals("OK", client.call("SET", "a", 1));
        assertEquals(3L, client.call("DEL", "a", "b", "c"));
    }

    @Test
    void pauseHoldsTheWritesOfAnotherNode() throws Exception {
        RespTestClient operator = connect("leader");
        RespTestClient writer = connect("follower");

        assertEquals("OK", operator.call("CLIENT", "PAUSE", 60_000, "WRITE"));
        writer.send("SET", "order", "paid");
        // This write is not paused, and takes as long as the other would.
        PLAIN.node(1 - PLAIN.leader())
                .client()
                .send("SET", "other", 1)
                .toCompletableFuture()
                .join()
                .orThrow();
        assertNull(operator.call("GET", "order"));

        assertEquals("OK", operator.call("CLIENT", "UNPAUSE"));
        assertEquals("OK", writer.receive());
    }
}
