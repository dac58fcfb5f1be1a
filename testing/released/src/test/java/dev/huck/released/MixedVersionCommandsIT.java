package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands that the first release lacks, in a cluster in which some nodes still run that release. */
@Tag("long")
class MixedVersionCommandsIT {
    private static final String OLDER =
            "ERR not done: some nodes of this cluster are older and lack this command, or an"
                    + " option of it; update them, then try again";

    @TempDir
    Path folder;

    @Test
    void newCommandsAreRefusedUntilAllNodesSupportThem() throws Exception {
        List<String> release = RecordedReleaseFiles.first().cloneCommand();
        try (ClusterProcesses cluster = new ClusterProcesses(folder)) {
            // The first node sets the timeouts for the cluster. Long timeouts keep the upgraded node the leader for as
            // long as the test needs.
            NodeProcess first = cluster.prepare(ClusterProcesses.LONG_TIMEOUTS)
                    .program(release)
                    .start();
            NodeProcess second = cluster.prepare(List.of("-j", first.address()))
                    .program(release)
                    .start();
            NodeProcess updated = cluster.add();
            cluster.awaitVoters(3);
            transferLeadershipTo(cluster, updated);

            assertEquals("OK", updated.ask("SET", "key", "value"));
            assertEquals(new RespTestClient.ErrorReply(OLDER), updated.ask("LPUSH", "list", "a"));
            assertEquals(new RespTestClient.ErrorReply(OLDER), updated.ask("SET", "key", "value", "EX", "100"));
            assertTransactionRefused(updated);
            Thread.sleep(2_500); // The nodes run a divergence check once a second.

            for (NodeProcess old : List.of(first, second)) {
                assertEquals(0, old.terminate(), old.stderr());
                old.useCurrentBuild().start();
                cluster.awaitCaughtUp();
            }
            NodeProcess leader = cluster.awaitLeader();
            ClusterProcesses.await(
                    "the new commands", () -> Long.valueOf(1).equals(leader.ask("LPUSH", "list", "a")) ? leader : null);
            assertEquals("OK", leader.ask("SET", "key", "value", "EX", "100"));
            for (NodeProcess node : cluster.nodes()) {
                assertFalse(node.stderr().contains("differ"), node.stderr());
            }

            cluster.awaitCaughtUp(); // The other two nodes may have agreed on the new version without the third.
            second.terminate();
            second.program(release).launch();
            assertTrue(second.awaitExit() != 0, "a node of the release can't follow any more");
            assertTrue(second.stderr().contains("version 3"), second.stderr());
        }
    }

    private static void assertTransactionRefused(NodeProcess node) throws IOException {
        try (RespTestClient wire = new RespTestClient(node.port())) {
            assertEquals("OK", wire.call("MULTI"));
            assertEquals("QUEUED", wire.call("SET", "key", "other"));
            assertEquals(new RespTestClient.ErrorReply(OLDER), wire.call("EXEC"));
            assertEquals("value", wire.call("GET", "key"));
        }
    }

    private static void transferLeadershipTo(ClusterProcesses cluster, NodeProcess node) throws Exception {
        ClusterProcesses.await(node.address() + " to lead", () -> {
            NodeProcess leader = cluster.awaitLeader();
            return leader == node || "OK".equals(leader.ask("RAFT", "TRANSFER", node.address())) ? node : null;
        });
        ClusterProcesses.await(node.address() + " leads", () -> cluster.awaitLeader() == node ? node : null);
    }
}
