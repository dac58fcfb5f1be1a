package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundKeyWriter;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.StateComparisons;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades released nodes one by one under a write load, downgrades one again, and then ends the upgrade. No acknowledged write may be lost, and every group must reach the newest versions
 * with equal states.
 */
class RollingUpgradeIT {
    private static final long NEWEST_PROTOCOL = 7;

    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource(Layout.ON_BOTH_ENGINES)
    @Tag("long")
    void rollingUpgradeLosesNoWrite(Layout layout, Engine engine) throws Exception {
        RecordedReleaseFiles release = RecordedReleaseFiles.newest();
        try (ClusterProcesses cluster = layout.cluster(engine, folder)) {
            List<String> released = release.cloneCommand(engine);
            NodeProcess first =
                    cluster.prepare(cluster.options()).program(released).start();
            for (int voters = 2; voters <= 3; voters++) {
                cluster.prepare(cluster.options())
                        .withOption("-j", first.address())
                        .program(released)
                        .start();
                cluster.awaitVoters(voters);
            }
            layout.awaitGroups(cluster);
            SampleData.CLONE.writeWithSnapshots(cluster.nodes(), layout);
            try (BackgroundKeyWriter writer = new BackgroundKeyWriter("live:", cluster::nodes, layout)) {
                writer.awaitAcknowledgedSince(System.nanoTime());
                String protocol = release.property("protocol");
                for (NodeProcess node : cluster.nodes()) {
                    restart(cluster, node.useCurrentBuild().withOption("--protocol-max", protocol), writer);
                }
                for (String group : layout.groups()) {
                    assertEquals(protocol, String.valueOf(config(first, group, "protocol")), group);
                }
                restart(cluster, first.program(released).withoutOption("--protocol-max"), writer);
                SampleData.CLONE.write(first, layout, "mixed");
                restart(cluster, first.useCurrentBuild(), writer);
                for (NodeProcess node : cluster.others(first)) {
                    restart(cluster, node.withoutOption("--protocol-max"), writer);
                }
                awaitNewestVersions(first, layout);
                writer.stop();
                KeyAssertions.assertHasKeys(cluster.awaitLeader(), writer);
                SampleData.CLONE.write(first, layout, "upgraded");
                StateComparisons.assertNoAlarm(cluster);
            }
        }
    }

    @Test
    @Tag("long")
    void clusterWithAnOlderProtocolIsRefusedNodeByNodeAndUpgradedAsAWhole() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            List<String> released = RecordedReleaseFiles.newest().cloneCommand();
            cluster.customizeWith(node -> node.program(released).withOption("--protocol-max", "5"));
            NodeProcess leader = cluster.grow(3).awaitLeader();
            assertEquals("OK", leader.askWithRetry("SET", "key", "value"));

            NodeProcess first = cluster.others(leader).get(0);
            assertEquals(0, first.terminate(), first.stderr());
            first.useCurrentBuild().launch();
            assertEquals(2, first.awaitExit(), first.stderr());
            assertTrue(first.stderr().contains("upgrade to 1.0.0 first"), first.stderr());
            first.withoutOption("--protocol-max").launch();
            Await.until("the new node's advice", () -> first.stderr().contains("stop all nodes before you upgrade"));
            assertEquals("OK", leader.askWithRetry("SET", "other", "value"));

            for (NodeProcess node : cluster.nodes()) {
                node.terminate();
            }
            for (NodeProcess node : cluster.nodes()) {
                node.useCurrentBuild().withoutOption("--protocol-max").start();
            }
            awaitNewestVersions(first, Layout.ONE_GROUP);
            assertEquals(List.of("value", "value"), first.askWithRetry("MGET", "key", "other"));
        }
    }

    private static void awaitNewestVersions(NodeProcess node, Layout layout) throws Exception {
        for (String group : layout.groups()) {
            Await.until("the newest protocol in " + group, () -> hasNewestProtocol(node, group));
        }
        try (RespTestClient client = layout.connect(node)) {
            Await.until("the newest commands", () -> Long.valueOf(0).equals(client.call("DELIFEQ", "lock", "owner")));
        }
    }

    static boolean hasNewestProtocol(NodeProcess node, String group) throws IOException {
        return Long.valueOf(NEWEST_PROTOCOL).equals(config(node, group, "protocol"));
    }

    /** Returns a field of a group's {@code RAFT CONFIG}. */
    static @Nullable Object config(NodeProcess node, String group, String field) throws IOException {
        try (RespTestClient client = new RespTestClient(node.port())) {
            assertEquals("OK", client.call("RAFT", "GROUP", "USE", group));
            return client.call("RAFT", "CONFIG") instanceof List<?> fields
                    ? fields.get(fields.indexOf(field) + 1)
                    : null;
        }
    }

    /**
     * Restarts a node and makes it the leader, so that each version leads followers of the other version while writes
     * continue.
     */
    private static void restart(ClusterProcesses cluster, NodeProcess node, BackgroundKeyWriter writer)
            throws Exception {
        assertEquals(0, node.terminate(), node.stderr());
        writer.awaitAcknowledgedSince(System.nanoTime());
        node.start();
        cluster.awaitCaughtUp();
        Await.until("the replicas of " + node.address(), () -> "OK".equals(node.ask("RAFT", "READY", "GROUPS")));
        transferLeadership(cluster, node);
        writer.awaitAcknowledgedSince(System.nanoTime());
    }

    static void transferLeadership(ClusterProcesses cluster, NodeProcess node) throws Exception {
        Await.until(node.address() + " to lead", () -> {
            NodeProcess leader = cluster.awaitLeader();
            return leader == node || "OK".equals(leader.ask("RAFT", "TRANSFER", node.address()));
        });
    }
}
