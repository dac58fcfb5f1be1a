package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundKeyWriter;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades released nodes one by one under a write load, and downgrades one again. No acknowledged write may be lost.
 */
class RollingUpgradeIT {
    @TempDir
    Path folder;

    static List<RecordedReleaseFiles> olderReleases() {
        return RecordedReleaseFiles.all().subList(0, RecordedReleaseFiles.all().size() - 1);
    }

    @Test
    @Tag("ci")
    void rollingUpgradeFromNewestReleaseLosesNoWrite() throws Exception {
        upgradeFrom(RecordedReleaseFiles.newest());
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    @Tag("long")
    void rollingUpgradeFromOlderReleaseLosesNoWrite(RecordedReleaseFiles release) throws Exception {
        upgradeFrom(release);
    }

    private void upgradeFrom(RecordedReleaseFiles release) throws Exception {
        List<String> released = release.cloneCommand();
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess first = cluster.prepare(List.of()).program(released).start();
            for (int i = 1; i < 3; i++) {
                cluster.prepare(List.of("-j", first.address()))
                        .program(released)
                        .start();
            }
            cluster.awaitVoters(3);
            try (BackgroundKeyWriter writer = new BackgroundKeyWriter("live:", cluster::nodes)) {
                writer.awaitAcknowledgedSince(System.nanoTime());
                for (NodeProcess node : cluster.nodes()) {
                    restart(
                            cluster,
                            node.useCurrentBuild().withOption("--protocol-max", release.property("protocol")),
                            writer);
                }
                restart(cluster, first.program(released), writer);
                restart(cluster, first.useCurrentBuild().withoutOption("--protocol-max"), writer);
                writer.stop();
                KeyAssertions.assertHasKeys(cluster.awaitLeader(), writer);
            }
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
        Await.until(node.address() + " to lead", () -> {
            NodeProcess leader = cluster.awaitLeader();
            return leader == node || "OK".equals(leader.ask("RAFT", "TRANSFER", node.address()));
        });
        writer.awaitAcknowledgedSince(System.nanoTime());
    }
}
