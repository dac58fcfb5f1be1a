package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that malformed input adds little to the memory of a node that runs with the launcher's default JVM flags. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("long")
class DefaultJvmFlagsMemoryIT {
    private static final long MAX_GROWTH_BYTES = 64L << 20;
    private static final int CLIENTS = 100;

    @Test
    void malformedInputTakesLittleMemory(@TempDir Path folder) throws Exception {
        if (!ProcessMemorySampler.isSupported()) {
            RequiredPrograms.reportSkipped("this system does not report the memory of a process");
            assumeTrue(false);
        }
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of())
                .useDefaultJvmFlags()
                .start()) {
            ClusterProcesses.await(
                    "a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
            WellBehavedClient wellBehavedClient = new WellBehavedClient(node.port());
            // Warms up, so that class loading and JIT compilation for ordinary clients do not count as growth.
            for (int i = 0; i < 1_000; i++) {
                assertEquals("PONG", node.ask("PING"));
            }
            wellBehavedClient.assertServed();
            ProcessMemorySampler memory = new ProcessMemorySampler(node.pid());
            long before = memory.currentBytes();
            sendAll(node);
            wellBehavedClient.assertServed();
            long growth = memory.peakBytes() - before;
            System.out.printf(
                    "anonymous memory: %d MiB before, grew by %d MiB; %s%n",
                    before >> 20, growth >> 20, wellBehavedClient);
            memory.stop();
            wellBehavedClient.stop();
            assertTrue(growth < MAX_GROWTH_BYTES, "memory grew by " + (growth >> 20) + " MiB");
        }
    }

    private static void sendAll(NodeProcess node) throws Exception {
        String[] refused = {
            "*2147483647\r\n", "*1\r\n$9223372036854775807\r\n", "*1\r\n$-1\r\n", "*1\r\n$-9223372036854775808\r\n",
        };
        List<RespTestClient> partialClients = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                for (String input : refused) {
                    try (RespTestClient wire = new RespTestClient(node.port())) {
                        assertTrue(
                                wire.sendRaw(input).readUntilClosed().startsWith("-ERR Protocol error: invalid "),
                                input);
                    }
                }
                try (RespTestClient wire = new RespTestClient(node.port())) {
                    assertEquals(
                            "PONG", wire.sendRaw("*-2147483648\r\nPING\r\n").receive());
                }
                try (RespTestClient wire = new RespTestClient(node.port())) {
                    String answer = wire.sendRaw("GET /none HTTP/1.0\r\n\r\n").readUntilClosed();
                    assertTrue(answer.startsWith("HTTP/1.1 404 "), answer);
                }
                RespTestClient half = new RespTestClient(node.port());
                partialClients.add(half);
                half.sendRaw("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$60000000\r\n" + "v".repeat(100_000));
            }
            for (int i = 0; i < 3; i++) {
                assertEquals(
                        "-ERR Protocol error: too big inline request\r\n",
                        FloodingClients.replyToFlood(node.port(), "SET k "));
            }
        } finally {
            for (RespTestClient half : partialClients) {
                half.close();
            }
        }
    }
}
