package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.harness.Checks;
import dev.huck.harness.ClusterProcesses;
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
class ChronicleIT {
    private static final int KEYS = 3_000;

    @TempDir
    Path folder;

    @Test
    void nodeSaysNothingOfWhatChronicleDoesAndFindsItsLogAgainWithoutBeingTold() throws Exception {
        try (NodeProcess node = new NodeProcess(
                folder, "127.0.0.1", Ports.free(), List.of("--backend", "chronicle", "-l", "warning"))) {
            node.start();
            lead(node);
            assertEquals("OK", node.ask("SET", "kept", "value"));
            assertEquals(0, node.terminate(), node.complained());
            assertEquals(List.of(), node.complaints());
        }
        try (NodeProcess node = new NodeProcess(folder, "127.0.0.1", Ports.free(), List.of("-l", "warning"))) {
            node.start();
            lead(node);
            assertEquals("value", node.ask("GET", "kept"));
            assertFalse(Files.exists(node.data().resolve("log/data.mdb")));
        }
    }

    private static void lead(NodeProcess node) throws Exception {
        ClusterProcesses.await("a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
    }

    @Test
    void allThreeKilledAtOnceLoseNothing() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--backend", "chronicle").grow(3)) {
            Checks.fill(cluster.awaitLeader(), "before:", KEYS);
            List<NodeProcess> nodes = cluster.alive();
            for (NodeProcess node : nodes) {
                node.kill();
            }
            for (NodeProcess node : nodes) {
                node.start();
            }
            Checks.holds(cluster.awaitLeader(), "before:", KEYS);
        }
    }
}
