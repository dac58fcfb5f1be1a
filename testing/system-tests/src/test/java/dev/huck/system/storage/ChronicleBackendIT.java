package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that are started through the launcher with Chronicle Queue as their log store. */
@Tag("long")
class ChronicleBackendIT {
    private static final int KEYS = 3_000;

    @TempDir
    Path folder;

    @Test
    void chronicleLogsNoWarningsAndIsDetectedOnRestartWithoutBackendOption() throws Exception {
        try (NodeProcess node = new NodeProcess(
                folder, "127.0.0.1", Ports.free(), List.of("--backend", "chronicle", "-l", "warning"))) {
            node.start();
            awaitLeadership(node);
            assertEquals("OK", node.ask("SET", "kept", "value"));
            assertEquals(0, node.terminate(), node.stderr());
            assertEquals(List.of(), node.stderrLines());
        }
        try (NodeProcess node = new NodeProcess(folder, "127.0.0.1", Ports.free(), List.of("-l", "warning"))) {
            node.start();
            awaitLeadership(node);
            assertEquals("value", node.ask("GET", "kept"));
            assertFalse(Files.exists(node.data().resolve("log/data.mdb")));
        }
    }

    private static void awaitLeadership(NodeProcess node) throws Exception {
        ClusterProcesses.await("a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
    }

    @Test
    void killingAllThreeNodesAtOnceLosesNoAcknowledgedWrite() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--backend", "chronicle").grow(3)) {
            KeyAssertions.writeKeys(cluster.awaitLeader(), "before:", KEYS);
            List<NodeProcess> nodes = cluster.alive();
            for (NodeProcess node : nodes) {
                node.kill();
            }
            for (NodeProcess node : nodes) {
                node.start();
            }
            KeyAssertions.assertHasKeys(cluster.awaitLeader(), "before:", KEYS);
        }
    }
}
