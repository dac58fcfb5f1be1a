package dev.huck.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are given no peer address find each other by multicast DNS, on the loopback interface only. */
@Tag("long")
class MdnsDiscoveryIT {
    @TempDir
    Path folder;

    @Test
    void nodesWithSameDiscoveryNameFormOneCluster() throws Exception {
        String[] options = {"--discover", UUID.randomUUID().toString(), "--expect", "3"};
        try (ClusterProcesses cluster =
                new ClusterProcesses(folder, options).launcher("coordinator").grow(3)) {
            assertEquals("[OK 0]", CoordinatorShell.text(cluster.awaitLeader().result("BLOB", "PUT", "/found", "yes")));
            for (NodeProcess node : cluster.nodes()) {
                Await.until("the value at " + node.address(), () -> "[yes 0]".equals(value(node)));
            }
        }
    }

    private static String value(NodeProcess node) {
        return CoordinatorShell.text(node.result("BLOB", "GET", "/found"));
    }
}
