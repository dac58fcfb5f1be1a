package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends more valid commands than fit into a node's heap: the node must refuse some, stay up, and keep serving a
 * well-behaved client.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("ci")
class ClientOverloadIT {
    /**
     * Writes get {@code OOM} above a share of the old generation. The full budgets stay well below that share only if the young
     * generation is small, and if a collection leaves no garbage.
     */
    private static final String SMALL_HEAP = "-Xms16m -Xmx64m -Xmn4m -XX:MarkSweepDeadRatio=0"
            + " -XX:+ExitOnOutOfMemoryError -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
            + " -XX:-UsePerfData -Xlog:disable -Xlog:all=warning:stderr";

    private static final int CLIENTS = 1_000;
    private static final int HUGE_VALUE_BYTES = 900_000;

    @AutoClose
    private static NodeProcess node;

    private WellBehavedClient wellBehavedClient;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = new NodeProcess(folder, Ports.free(), List.of("--join-timeout", "20s")).jvm(SMALL_HEAP);
        node.start();
        ClusterProcesses.await("a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
    }

    @BeforeEach
    void startBystander() throws Exception {
        ClusterProcesses.await("no commands of an earlier test", () -> inFlightBytes() == 0 ? node : null);
        wellBehavedClient = new WellBehavedClient(node.port());
    }

    @AfterEach
    void end() throws Exception {
        try {
            wellBehavedClient.assertServed();
        } finally {
            wellBehavedClient.stop();
        }
        System.out.println(wellBehavedClient);
        assertTrue(node.isAlive(), () -> "the node has ended");
        assertFalse(node.stderr().contains("\tat "), "the node logged a stack trace: " + node.stderr());
    }

    private long inFlightBytes() {
        return Long.parseLong(node.info("memory").getOrDefault("commands_under_way_bytes", "-1"));
    }

    @Test
    void commandsQueuedAfterASlowCommandStayWithinTheMemoryBudget() throws Exception {
        String echo = "*2\r\n$4\r\nECHO\r\n$1000000\r\n" + "x".repeat(1_000_000) + "\r\n";
        List<SocketChannel> clients = new ArrayList<>();
        try (RespTestClient blockedClient =
                new RespTestClient(node.host(), node.port(), (int) ClusterProcesses.TIMEOUT.toMillis())) {
            blockedClient.sendRaw("RAFTADDPEER 127.0.0.1:" + Ports.free() + "\r\n" + echo + "PING\r\n");
            for (int i = 0; i < 12; i++) {
                SocketChannel client = FloodingClients.connectNonReading(node.port());
                clients.add(client);
                client.write(ByteBuffer.wrap(
                        ("RAFTADDPEER 127.0.0.1:" + Ports.free() + "\r\n").getBytes(StandardCharsets.US_ASCII)));
            }
            // The node stops reading from a single client long before the heap is full; together the clients use up the
            // budget.
            assertTrue(FloodingClients.sendUntilBackpressure(clients.get(0), echo), "closed");
            long budget = Long.parseLong(node.info("memory").get("commands_under_way_limit"));
            assertTrue(budget <= 8L << 20, budget + " bytes of 64 MB, whatever the option says");
            long one = inFlightBytes();
            assertTrue(one > budget / 8 && one < budget, one + " bytes for one client");
            ByteBuffer[] rest = new ByteBuffer[clients.size()];
            for (int i = 1; i < clients.size(); i++) {
                rest[i] = ByteBuffer.wrap(echo.repeat(5).getBytes(StandardCharsets.US_ASCII));
            }
            // Sends for longer if the node has been starved of CPU.
            for (int round = 0; round < 300 || (round < 2_000 && inFlightBytes() <= budget / 2); round++) {
                for (int i = 1; i < clients.size(); i++) {
                    clients.get(i).write(rest[i]);
                }
                Thread.sleep(5); // The sleep lets the node read the data.
            }
            long all = inFlightBytes();
            assertTrue(all > budget / 2 && all <= budget + budget / 8, all + " bytes for all");
            wellBehavedClient.assertServed();
            assertEquals("PONG", node.ask("PING"));
            System.out.println("under way: " + one + " bytes of one client, " + all + " bytes of all");

            assertTrue(assertInstanceOf(RespTestClient.ErrorReply.class, blockedClient.receive())
                    .message()
                    .startsWith("UNKNOWN"));
            assertEquals(1_000_000, ((String) blockedClient.receive()).length());
            assertEquals("PONG", blockedClient.receive());
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
        }
        ClusterProcesses.await("all in-flight memory to be released", () -> inFlightBytes() == 0 ? node : null);
    }

    @Test
    void largeRepliesToManyClientsAtOnceDoNotExhaustTheHeap() throws Exception {
        String huge = "v".repeat(HUGE_VALUE_BYTES);
        assertEquals("OK", node.ask("SET", "huge", huge));
        List<SocketChannel> clients = new ArrayList<>();
        int whole = 0;
        try {
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(FloodingClients.connectNonReading(node.port()));
            }
            // Pauses the node, so that all requests arrive in as few event-loop iterations as possible.
            node.pause();
            for (SocketChannel client : clients) {
                client.write(ByteBuffer.wrap("GET huge\r\n".getBytes(StandardCharsets.US_ASCII)));
            }
            node.resume();
            wellBehavedClient.assertServed();
            for (SocketChannel client : clients) {
                whole += readsCompleteReply(client) ? 1 : 0;
            }
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
        }
        System.out.println(whole + " of " + CLIENTS + " clients got their whole reply");
        assertTrue(whole > 0, "no client got a reply");
        assertEquals(huge, node.ask("GET", "huge"));
    }

    /** Reads a reply to its end; returns false if the node closes the connection first. */
    private static boolean readsCompleteReply(SocketChannel client) throws IOException {
        client.configureBlocking(true);
        ByteBuffer some = ByteBuffer.allocate(1 << 20);
        int left = HUGE_VALUE_BYTES + "$900000\r\n\r\n".length();
        try {
            while (left > 0) {
                some.clear();
                int read = client.read(some);
                if (read < 0) {
                    return false;
                }
                left -= read;
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
