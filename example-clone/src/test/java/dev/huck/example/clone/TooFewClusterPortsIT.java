package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no node runs with a cluster port for several shards, at which a client's {@code SCAN} would miss keys. */
@Tag("long")
class TooFewClusterPortsIT {
    @TempDir
    Path folder;

    @Test
    void optionsNeedAPortForEachShard() {
        Options.Builder options = Options.builder().shards(2).clusterPort(8100);
        String message =
                assertThrows(HuckException.StartFailed.class, options::build).getMessage();
        assertTrue(message.contains("8100-8101"), message);
    }

    @Test
    void nodeStopsWhenItsClusterGetsShardsAndStartsAgainOnlyWithEnoughPorts() throws Exception {
        int port = Ports.freeRange(2);
        String range = port + "-" + (port + 1);
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            cluster.add();
            NodeProcess node = cluster.add("--cluster-port", "" + port);
            cluster.awaitVoters(2);
            cluster.add("--shards", "2");
            assertNotEquals(0, node.awaitExit());
            assertTrue(node.stderr().contains("--cluster-port " + range), node.stderr());

            node.launch();
            assertNotEquals(0, node.awaitExit());

            node.withoutOption("--cluster-port")
                    .withOption("--cluster-port", range)
                    .start();
            ClusterProcesses.await("the shards", () -> node.ask("DEL", "a", "b") instanceof Long ? node : null);
        }
    }
}
