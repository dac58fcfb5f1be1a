package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that nodes with a small heap refuse writes and replies that do not fit, keep serving their data, and restart
 * with that data.
 */
@Timeout(120)
@Tag("ci")
class FullHeapIT {
    private static final String SMALL_HEAP_FLAGS = NodeProcess.FAST_START_JVM_FLAGS + " -Xmx64m";
    private static final String VALUE = "v".repeat(200_000);

    private static final int SILENT_CLIENTS = 600;
    private static final int CLIENTS_THAT_NEVER_READ = 100;
    /**
     * The number of requests per client that never reads: 6 MB of replies each, and ten times the heap for all clients
     * together.
     */
    private static final int UNREAD_REPLIES = 100;

    /** Three nodes, shared by the tests that store little data. */
    @AutoClose
    private static ClusterProcesses cluster;

    @BeforeAll
    static void startCluster(@TempDir Path folder) throws Exception {
        cluster = ClusterProcesses.withStableLeader(folder);
        cluster.jvm(SMALL_HEAP_FLAGS);
        cluster.grow(3);
    }

    /** Writes values until the node refuses one with OOM, and returns the number of the refused key. */
    private static int fill(NodeProcess node, int from) throws Exception {
        for (int i = from; i < 1_000; i++) {
            Object reply;
            try {
                reply = node.ask("SET", "key" + i, VALUE);
            } catch (IOException e) {
                throw new AssertionError("the node has ended: " + node.stderr(), e);
            }
            if (!"OK".equals(reply)) {
                assertTrue(String.valueOf(reply).contains("OOM command not allowed"), String.valueOf(reply));
                return i;
            }
        }
        throw new AssertionError("a 64 MB heap accepted 200 MB of writes");
    }

    private static void awaitWrites(NodeProcess node) throws Exception {
        ClusterProcesses.await(
                "a write, and the size of the heap",
                () -> "OK".equals(node.ask("SET", "small", "v"))
                                && !List.of("heap-size", "0").equals(node.ask("CONFIG", "GET", "heap-size"))
                        ? node
                        : null);
    }

    @Test
    void nodeRefusesWritesThatDoNotFitAndRestartsWithItsData(@TempDir Path folder) throws Exception {
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of())
                .jvm(SMALL_HEAP_FLAGS)
                .start()) {
            awaitWrites(node);
            String refusal = String.valueOf(node.ask("SETRANGE", "long", 536_870_000, "x"));
            assertTrue(refusal.contains("half of the heap"), refusal);
            int keys = fill(node, 0);
            assertTrue(keys > 50, () -> "only " + keys + " values fit");
            assertEquals(VALUE, node.ask("GET", "key" + (keys - 1)));
            node.kill();
            node.start();
            ClusterProcesses.await(
                    "a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
            assertEquals((long) keys + 1, node.ask("DBSIZE"));
            for (int i = 0; i < keys / 2; i++) {
                assertEquals(1L, node.ask("DEL", "key" + i));
            }
            awaitWrites(node);
            assertTrue(fill(node, keys) > keys);
        }
    }

    @Test
    void writingScriptsAreRefusedWhenTheHeapIsFull(@TempDir Path folder) throws Exception {
        Object[] push = {"EVAL", "return redis.call('RPUSH', KEYS[1], ARGV[1])", 1, "queue", VALUE};
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of())
                .jvm(SMALL_HEAP_FLAGS)
                .start()) {
            awaitWrites(node);
            ClusterProcesses.await("a script", () -> node.ask("EVAL", "return 1", 0) instanceof Long ? node : null);
            try (RespTestClient wire =
                    new RespTestClient("127.0.0.1", node.port(), (int) ClusterProcesses.TIMEOUT.toMillis())) {
                for (int database = 0; database < 2; database++) {
                    wire.call("SELECT", database);
                    repeatUntilRefused(wire, push);
                    repeatUntilRefused(wire, new Object[] {"MULTI"}, push, new Object[] {"EXEC"});
                }
                assertEquals(1L, wire.call("EVAL_RO", "return 1", 0));
            }
            assertEquals(1L, node.ask("DEL", "queue"));
            awaitWrites(node);
        }
    }

    @Test
    void shortCommandsThatCreateHugeValuesDoNotCrashTheNode(@TempDir Path folder) throws Exception {
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of())
                .jvm(SMALL_HEAP_FLAGS)
                .start()) {
            awaitWrites(node);
            ClusterProcesses.await("a script", () -> node.ask("EVAL", "return 1", 0) instanceof Long ? node : null);
            List<Object[]> copies = new ArrayList<>();
            copies.add(new Object[] {"MULTI"});
            copies.add(new Object[] {"SETRANGE", "long", 4_000_000, "x"});
            for (int i = 0; i < 100; i++) {
                copies.add(new Object[] {"BITOP", "NOT", "copy" + i, "long"});
            }
            copies.add(new Object[] {"EVAL", "for i = 1, 200 do redis.call('SET', i, ('x'):rep(1e6)) end", 0});
            copies.add(new Object[] {"EXEC"});
            try (RespTestClient wire =
                    new RespTestClient("127.0.0.1", node.port(), (int) ClusterProcesses.TIMEOUT.toMillis())) {
                assertTrue(wire.pipeline(copies).toString().contains("half of the heap"));
            }
            Object keys = node.ask("DBSIZE");
            node.kill();
            node.start();
            ClusterProcesses.await("the same keys", () -> keys.equals(node.ask("DBSIZE")) ? node : null);
        }
    }

    @Test
    void oversizedForwardedRepliesBecomeErrorsAndCrashNoNode() throws Exception {
        NodeProcess leader = cluster.awaitLeader();
        NodeProcess follower = cluster.others(leader).get(0);
        assertEquals("OK", follower.askWithRetry("SET", "value", VALUE));
        // The replies range from a twentieth of the heap to twice the heap, because a forwarded reply is copied several
        // times.
        for (int count : new int[] {15, 50, 75, 150, 600}) {
            List<Object[]> transaction = new ArrayList<>();
            transaction.add(new Object[] {"MULTI"});
            transaction.add(new Object[] {"INCR", "done"});
            transaction.addAll(Collections.nCopies(count, new Object[] {"GET", "value"}));
            transaction.add(new Object[] {"EXEC"});
            try (RespTestClient wire =
                    new RespTestClient("127.0.0.1", follower.port(), (int) ClusterProcesses.TIMEOUT.toMillis())) {
                Object reply = wire.pipeline(transaction).get(count + 2);
                assertTrue(
                        count == 15
                                ? reply instanceof List<?> all && all.size() == count + 1
                                : reply instanceof RespTestClient.ErrorReply error
                                        && error.message().startsWith("NOREPLY done, but"),
                        () -> count + ": " + (reply instanceof RespTestClient.ErrorReply ? reply : "no error"));
            }
        }
        List<Object> read = new ArrayList<>(List.of("MGET"));
        read.addAll(Collections.nCopies(50, "value"));
        try (RespTestClient wire =
                new RespTestClient("127.0.0.1", follower.port(), (int) ClusterProcesses.TIMEOUT.toMillis())) {
            wire.call("RAFT", "READ", "MEDIUM"); // Only the leader answers reads at this level.
            String reply = String.valueOf(wire.call(read.toArray()));
            assertTrue(reply.contains("MB that the leader passes to another node"), reply);
        }
        assertEquals("5", follower.ask("GET", "done"));
        assertEquals(3, cluster.alive().size());
    }

    /** {@code bin/huck-bench scenarios --only crowd} measures the same scenario with thousands of clients. */
    @Test
    @Timeout(600)
    void nodeServesAClientWhileOthersStallOrNeverReadReplies() throws Exception {
        List<Socket> idleClients = new ArrayList<>();
        NodeProcess leader = cluster.awaitLeader();
        int port = leader.port();
        try {
            try (RespTestClient client = new RespTestClient(port)) {
                assertEquals("OK", client.call("SET", "long", "x".repeat(64 << 10)));
                for (int i = 0; i < SILENT_CLIENTS; i++) {
                    idleClients.add(connectAndSend(port, i % 2 == 0 ? "" : "*2\r\n$3\r\nGET\r\n$1000\r\nabc"));
                }
                for (int i = 0; i < CLIENTS_THAT_NEVER_READ; i++) {
                    idleClients.add(connectAndSend(port, "GET long\r\n".repeat(UNREAD_REPLIES)));
                }
                for (int i = 0; i < 500; i++) {
                    assertEquals("OK", client.call("SET", "own", "" + i));
                    assertEquals("" + i, client.call("GET", "own"));
                }
            }
            cluster.awaitCaughtUp();
            for (NodeProcess node : cluster.nodes()) {
                assertTrue(node.isAlive());
                assertFalse(node.stderr().matches("(?s).*(Exception|Error).*"), node.stderr());
            }
        } finally {
            for (Socket each : idleClients) {
                each.close();
            }
        }
        ClusterProcesses.await(
                "the end of all connections",
                () -> "1".equals(leader.info("clients").get("connected_clients")) ? leader : null);
    }

    private static Socket connectAndSend(int port, String text) throws IOException {
        Socket socket = new Socket();
        // A small receive buffer keeps the unread replies in the node.
        socket.setReceiveBufferSize(4 << 10);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static void repeatUntilRefused(RespTestClient wire, Object[]... commands) throws Exception {
        for (int i = 0; i < 1_000; i++) {
            if (wire.pipeline(List.of(commands)).toString().contains("OOM command not allowed")) {
                return;
            }
        }
        throw new AssertionError("a 64 MB heap accepted 200 MB of writes");
    }
}
