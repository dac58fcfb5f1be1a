package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that say nothing, stop in the middle of a command or never read harm nobody else. {@code bin/huck-bench scenarios --only
 * crowd} measures the same with thousands.
 */
@Timeout(600)
@Tag("ci")
class CrowdIT {
    private static final int SILENT = 600;
    private static final int DEAF = 100;
    /** Each wants 6 MB, all together four times what the JVM has. */
    private static final int QUESTIONS = 100;

    private static final String HEAP = " -Xmx160m";

    @TempDir
    Path folder;

    @Test
    void othersAreServedBesideClientsThatStopOrNeverRead() throws Exception {
        List<Socket> crowd = new ArrayList<>();
        try (ClusterProcesses cluster = ClusterProcesses.steady(folder)) {
            cluster.jvm(NodeProcess.QUICK_JVM + HEAP);
            cluster.grow(3);
            NodeProcess leader = cluster.awaitLeader();
            int port = Integer.parseInt(leader.address().split(":")[1]);
            try (Wire client = new Wire(port)) {
                assertEquals("OK", client.call("SET", "long", "x".repeat(64 << 10)));
                for (int i = 0; i < SILENT; i++) {
                    crowd.add(say(port, i % 2 == 0 ? "" : "*2\r\n$3\r\nGET\r\n$1000\r\nabc"));
                }
                for (int i = 0; i < DEAF; i++) {
                    crowd.add(say(port, "GET long\r\n".repeat(QUESTIONS)));
                }
                for (int i = 0; i < 500; i++) {
                    assertEquals("OK", client.call("SET", "own", "" + i));
                    assertEquals("" + i, client.call("GET", "own"));
                }
            }
            cluster.awaitCaughtUp();
            for (NodeProcess node : cluster.nodes()) {
                assertTrue(node.isAlive());
                assertFalse(node.complained().matches("(?s).*(Exception|Error).*"), node.complained());
            }
        } finally {
            for (Socket each : crowd) {
                each.close();
            }
        }
    }

    private static Socket say(int port, String text) throws IOException {
        Socket socket = new Socket();
        // What the node has sent must not end in this side's buffers.
        socket.setReceiveBufferSize(4 << 10);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
