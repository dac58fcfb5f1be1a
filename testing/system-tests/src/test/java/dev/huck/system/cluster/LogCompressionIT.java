package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
class LogCompressionIT {
    private static final int LENGTH = 4 << 20;

    @TempDir
    Path folder;

    @Test
    void compressedLogsAreSmallerAndReadableAfterRestart() throws Exception {
        String value = "{\"name\":\"value\"}".repeat(LENGTH / 16);
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--compression").grow(3)) {
            assertEquals("OK", cluster.awaitLeader().askWithRetry("SET", "documents", value));
            cluster.awaitCaughtUp();
            for (NodeProcess node : cluster.nodes()) {
                long written = Long.parseLong(node.stats().get("log_bytes_written"));
                assertTrue(written < LENGTH / 4, written + " bytes for " + LENGTH);
            }
            cluster.nodes().forEach(NodeProcess::killWithoutWaiting);
            for (NodeProcess node : cluster.nodes()) {
                node.awaitExit();
                node.start("--consistency", "low");
            }
            for (NodeProcess node : cluster.nodes()) {
                ClusterProcesses.await("the value", () -> value.equals(node.ask("GET", "documents")) ? true : null);
            }
        }
    }
}
