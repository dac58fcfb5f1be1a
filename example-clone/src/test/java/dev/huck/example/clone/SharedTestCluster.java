package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;

/** Lets the tests of one class share a three-node cluster and run in any order. */
final class SharedTestCluster {
    private SharedTestCluster() {}

    /** Starts all stopped nodes, deletes all keys, waits until every node has caught up, and returns the leader. */
    static NodeProcess reset(ClusterProcesses cluster) throws Exception {
        if (cluster.nodes().isEmpty()) {
            cluster.grow(3);
        }
        for (NodeProcess node : cluster.nodes()) {
            if (!node.isAlive()) {
                node.start();
            }
        }
        assertEquals("OK", cluster.awaitLeader().askWithRetry("FLUSHALL"));
        cluster.awaitCaughtUp();
        return cluster.awaitLeader();
    }
}
