package dev.huck.example.clone;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that {@code PUBLISH}, {@code PUBSUB}, {@code CLIENT LIST} and {@code CLIENT KILL} see all nodes' clients. */
@Tag("ci")
class ClusterWideClientsTest {
    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(3, CloneMachine::new).options(options -> options.forward(true));

    private final int leader = CLUSTER.leader();

    /** Connects to the leader for 0, and to a follower for 1 and 2. */
    private RespTestClient connect(int node) throws IOException {
        return new RespTestClient(port(node));
    }

    private int port(int node) {
        return Integer.parseInt(CLUSTER.node((leader + node) % 3).address().split(":")[1]);
    }

    @Test
    void confirmedSubscriptionsAreCountedAtOnceAtAnotherNode() throws IOException {
        for (int node = 0; node < 3; node++) {
            try (RespTestClient subscriber = connect(node);
                    RespTestClient client = connect(node + 1)) {
                for (int i = 0; i < 5; i++) {
                    String news = "news" + node + i;
                    subscriber.call("SUBSCRIBE", news);
                    assertEquals(List.of(news, 1L), client.call("PUBSUB", "NUMSUB", news));
                    assertEquals(1L, client.call("PUBLISH", news, "a"));
                    assertEquals(List.of("message", news, "a"), subscriber.receive());
                    subscriber.call("UNSUBSCRIBE");
                    assertEquals(0L, client.call("PUBLISH", news, "b"));
                }
            }
        }
    }

    @Test
    void subscriptionGetsMessagesBeforeItsClientHasReadAnyConfirmation() throws IOException {
        try (RespTestClient subscriber = connect(1);
                RespTestClient client = connect(1)) {
            subscriber.call("SUBSCRIBE", "result0");
            for (int i = 1; i <= 30; i++) {
                subscriber.send("UNSUBSCRIBE", "result" + (i - 1));
                subscriber.send("SUBSCRIBE", "result" + i, "extra" + i);
                // The node's own count shows the subscription before the cluster counts it.
                String active = "pubsub_channels:" + (i + 1) + "\r";
                await().pollInSameThread()
                        .pollInterval(Duration.ZERO)
                        .until(() ->
                                String.valueOf(client.call("INFO", "stats")).contains(active));
                client.call("PUBLISH", "result" + i, "done");
                assertEquals(List.of("unsubscribe", "result" + (i - 1), i - 1L), subscriber.receive());
                assertEquals(List.of("subscribe", "result" + i, (long) i), subscriber.receive());
                assertEquals(List.of("subscribe", "extra" + i, i + 1L), subscriber.receive());
                assertEquals(List.of("message", "result" + i, "done"), subscriber.receive());
            }
            subscriber.send("UNSUBSCRIBE");
            for (int i = 0; i <= 30; i++) {
                subscriber.receive();
            }
        }
    }

    @Test
    void scriptsAndTransactionsCountTheSubscribersOfAllNodes() throws IOException {
        try (RespTestClient one = connect(0);
                RespTestClient other = connect(1);
                RespTestClient client = connect(2)) {
            one.call("SUBSCRIBE", "job:1");
            one.call("PSUBSCRIBE", "job:*");
            other.call("PSUBSCRIBE", "job:*");
            other.call("SSUBSCRIBE", "job:1");
            String publish = "return redis.call('PUBLISH', 'job:1', 'a')";
            assertEquals(3L, client.call("EVAL", publish, 0));
            assertEquals(1L, client.call("EVAL_RO", "return redis.call('PUBSUB', 'NUMPAT')", 0));
            client.call("MULTI");
            client.call("SPUBLISH", "job:1", "a");
            client.call("PUBSUB", "CHANNELS", "job*");
            client.call("PUBSUB", "SHARDNUMSUB", "job:1");
            assertEquals(List.of(1L, List.of("job:1"), List.of("job:1", 1L)), client.call("EXEC"));
            Object session = client.call("RAFT", "SESSION", "OPEN");
            assertEquals(3L, client.call("RAFT", "SESSION", "DO", session, 1, 1, "EVAL", publish, 0));
        }
        await().until(() -> CLUSTER.send("PUBLISH", "job:1", "a").asLong() == 0);
    }

    @Test
    void infoInATransactionDescribesTheClientsNode() throws IOException {
        try (RespTestClient client = connect(1)) {
            client.call("MULTI");
            client.call("SET", "with-info", "a");
            assertEquals("QUEUED", client.call("INFO", "server"));
            List<?> replies = (List<?>) client.call("EXEC");
            assertEquals("OK", replies.get(0));
            assertTrue(((String) replies.get(1)).contains("tcp_port:" + port(1) + "\r\n"), replies.toString());
        }
    }

    @Test
    void clientListShowsAndClientKillClosesAClientOfAnotherNode() throws IOException {
        try (RespTestClient worker = connect(1);
                RespTestClient other = connect(0);
                RespTestClient admin = connect(2)) {
            worker.call("CLIENT", "SETNAME", "worker");
            other.call("CLIENT", "SETNAME", "other");
            Object id = worker.call("CLIENT", "ID");
            String all = (String) admin.call("CLIENT", "LIST");
            assertTrue(all.contains(" name=worker ") && all.contains(" name=other "), all);
            String line = (String) admin.call("CLIENT", "LIST", "ID", id);
            assertTrue(line.contains(" name=worker "), line);
            assertEquals(1, line.lines().count(), line);

            assertEquals(1L, admin.call("CLIENT", "KILL", "ID", id));
            assertEquals("", worker.readUntilClosed());
            String address = ((String) other.call("CLIENT", "INFO")).replaceAll("(?s).* addr=(\\S+) .*", "$1");
            assertEquals("OK", admin.call("CLIENT", "KILL", address));
            assertEquals("", other.readUntilClosed());
            assertEquals(new RespTestClient.ErrorReply("ERR No such client"), admin.call("CLIENT", "KILL", "none:1"));
        }
    }

    @Test
    void clientKillClosesOneOfSeveralClientsWithTheSameAddress() throws IOException {
        try (Socket first = connectFrom(0, 0);
                Socket second = connectFrom(first.getLocalPort(), 1);
                Socket third = connectFrom(first.getLocalPort(), 2);
                RespTestClient admin = connect(0);
                RespTestClient other = connect(1)) {
            String address = "127.0.0.1:" + first.getLocalPort();
            assertEquals("OK", admin.call("CLIENT", "KILL", address));
            awaitClosed(first, admin, 2);
            String refusal = String.valueOf(admin.call("CLIENT", "KILL", "ADDR", address));
            assertTrue(refusal.contains("clients of several nodes have this address"), refusal);

            assertEquals(1L, other.call("CLIENT", "KILL", "ADDR", address));
            awaitClosed(second, admin, 1);
            assertEquals(0L, admin.call("CLIENT", "KILL", "ADDR", address, "TYPE", "pubsub"));
            assertEquals(1L, admin.call("CLIENT", "KILL", "ADDR", address, "TYPE", "normal"));
            awaitClosed(third, admin, 0);
        }
    }

    private static void awaitClosed(Socket socket, RespTestClient admin, int left) throws IOException {
        assertEquals(-1, socket.getInputStream().read());
        String field = " addr=127.0.0.1:" + socket.getLocalPort() + " ";
        await().until(() -> ((String) admin.call("CLIENT", "LIST")).split(field, -1).length == left + 1);
    }

    private Socket connectFrom(int localPort, int node) throws IOException {
        Socket socket = new Socket();
        socket.setReuseAddress(true);
        socket.setSoTimeout(30_000);
        socket.bind(new InetSocketAddress("127.0.0.1", localPort));
        socket.connect(new InetSocketAddress("127.0.0.1", port(node)));
        socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
        assertEquals("+PONG\r\n", new String(socket.getInputStream().readNBytes(7), StandardCharsets.US_ASCII));
        return socket;
    }

    @Test
    void clientsOfADeadNodeAreNeitherCountedNorListed() throws IOException {
        try (RespTestClient subscriber = connect(1);
                RespTestClient client = connect(2)) {
            subscriber.call("CLIENT", "SETNAME", "doomed");
            subscriber.call("SUBSCRIBE", "last");
            CLUSTER.kill((leader + 1) % 3);
            try {
                assertFalse(((String) client.call("CLIENT", "LIST")).contains("doomed"));
                await().until(() -> List.of("last", 0L).equals(client.call("PUBSUB", "NUMSUB", "last")));
            } finally {
                CLUSTER.restart((leader + 1) % 3);
            }
            // The other tests share the cluster, and need the clients of every node.
            try (RespTestClient returned = connect(1)) {
                returned.call("CLIENT", "SETNAME", "returned");
                await().until(() -> "OK".equals(returned.call("RAFT", "READY"))
                        && ((String) client.call("CLIENT", "LIST")).contains("returned"));
            }
        }
    }
}
