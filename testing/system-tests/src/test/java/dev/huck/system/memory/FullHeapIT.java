package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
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
 * with that data. {@link DataOutgrowsHeapIT} runs the tests of data in all layouts.
 */
@Timeout(120)
@Tag("long")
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

    @Test
    void nodeRefusesWritesThatDoNotFitAndRestartsWithItsData(@TempDir Path folder) throws Exception {
        new DataOutgrowsHeapIT()
                .nodeRefusesWritesThatDoNotFitAndRestartsWithItsData(Layout.ONE_GROUP, Engine.HUCK, folder);
    }

    @Test
    void valuesThatLeaveAThirdOfEachRegionEmptyAreRefusedInTime(@TempDir Path folder) throws Exception {
        try (ClusterProcesses own = ClusterProcesses.withStableLeader(folder)) {
            own.jvm("-XX:+UseG1GC -XX:TieredStopAtLevel=1 -Xmx128m");
            NodeProcess node = own.grow(1).awaitLeader();
            String value = "v".repeat(350_000);
            long keys = 0;
            Object reply = node.ask("SET", "key0", value);
            while ("OK".equals(reply)) {
                keys++;
                reply = node.ask("SET", "key" + keys, value);
            }
            assertTrue(String.valueOf(reply).contains("OOM "), String.valueOf(reply));

            node.kill();
            node.start();
            assertEquals(keys, node.askWithRetry("DBSIZE"));
        }
    }

    @Test
    void usersAreRefusedWhileTheNodeCanStillRestartWithThem(@TempDir Path folder) throws Exception {
        try (ClusterProcesses own = ClusterProcesses.withStableLeader(folder, "--durability", "low")) {
            own.jvm(SMALL_HEAP_FLAGS);
            NodeProcess node = own.grow(1).awaitLeader();
            Object reply = "OK";
            for (int user = 0; "OK".equals(reply); user++) {
                reply = node.ask("ACL", "SETUSER", "u" + user, "~" + user + "x".repeat(20_000));
            }
            assertTrue(String.valueOf(reply).contains("OOM the users fill"), String.valueOf(reply));
            node.kill();
            node.start();
            assertEquals("OK", node.askWithRetry("ACL", "SETUSER", "u0", "off"));
            assertEquals(1L, node.askWithRetry("ACL", "DELUSER", "u0"));
        }
    }

    @Test
    void writingScriptsAreRefusedWhenTheHeapIsFull(@TempDir Path folder) throws Exception {
        new DataOutgrowsHeapIT().writingScriptsAreRefusedWhenTheHeapIsFull(Layout.ONE_GROUP, Engine.HUCK, folder);
    }

    @Test
    void shortCommandsThatCreateHugeValuesDoNotCrashTheNode(@TempDir Path folder) throws Exception {
        new DataOutgrowsHeapIT()
                .shortCommandsThatCreateHugeValuesDoNotCrashTheNode(Layout.ONE_GROUP, Engine.HUCK, folder);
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
                                        && error.message()
                                                .matches("EXECABORT .* the reply is too long.*Nothing was executed"),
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
        assertEquals("1", follower.ask("GET", "done"));
        assertEquals(3, cluster.alive().size());
    }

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
}
