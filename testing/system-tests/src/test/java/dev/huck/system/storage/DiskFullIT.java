package dev.huck.system.storage;

import static dev.huck.system.storage.SmallDisks.DISK_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node refuses new data before its disk is full. If the disk fills nevertheless, the node exits with a
 * clear message, starts again, has lost no acknowledged write, and lets its data be deleted.
 */
@Tag("ci")
class DiskFullIT {
    private static final String VALUE = "v".repeat(256 * 1024);
    private static final String REFUSAL = "OOM command not allowed when the disk is nearly full";

    /** The data that must fit, of which the disk has to hold two snapshots. */
    private static final int MIN_KEYS = DISK_BYTES / 4 / VALUE.length();

    @TempDir
    Path folder;

    private final SmallDisks disks = new SmallDisks();

    @AfterEach
    void unmountDisks() throws Exception {
        disks.unmount();
    }

    @Test
    void nodeWithFullDiskStartsAgainAndDeletesData() throws Exception {
        check(Layout.ONE_GROUP, Engine.HUCK, 1);
    }

    @ParameterizedTest
    @MethodSource(Layout.ON_BOTH_ENGINES)
    @Tag("long")
    void clusterWhoseDisksAllFillStartsAgainAndDeletesData(Layout layout, Engine engine) throws Exception {
        check(layout, engine, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lmdb", "chronicle"})
    @Tag("long")
    void lmdbAndChronicleNodesStartAgainAndDeleteData(String backend) throws Exception {
        check(Layout.ONE_GROUP, Engine.HUCK, 1, "--backend", backend);
    }

    @Test
    @Tag("long")
    void electionOnFullDisksKeepsTheTermAndVoteOfRatis() throws Exception {
        disks.mount(folder, 3);
        try (ClusterProcesses cluster =
                Layout.ONE_GROUP.cluster(Engine.RATIS, folder).grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            try (RespTestClient client = Layout.ONE_GROUP.connect(leader)) {
                assertEquals("OK", call(client, "SET", "k", "v"));
            }
            disks.fill();
            leader.kill();
            Await.until("a node that can't store its vote exits", () -> {
                disks.fill();
                return cluster.alive().size() < 2;
            });
            for (NodeProcess node : cluster.others(leader)) {
                if (node.isAlive()) {
                    node.kill();
                } else {
                    assertExitedWithClearMessage(node, Engine.RATIS);
                }
            }
            for (NodeProcess node : cluster.nodes()) {
                node.start();
            }
            try (RespTestClient client = Layout.ONE_GROUP.connect(cluster.awaitLeader())) {
                assertEquals("v", call(client, "GET", "k"));
            }
        }
    }

    private void check(Layout layout, Engine engine, int size, String... options) throws Exception {
        disks.mount(folder, size);
        try (ClusterProcesses cluster = layout.cluster(engine, folder, options).grow(size)) {
            layout.awaitGroups(cluster);
            NodeProcess first = cluster.nodes().get(0);
            int acknowledged = writeUntilRefused(layout, first);
            assertEquals(cluster.nodes(), cluster.alive());

            fillDisksUntilANodeExits(layout, cluster);
            for (NodeProcess node : cluster.nodes()) {
                if (node.isAlive()) {
                    node.kill();
                } else {
                    assertExitedWithClearMessage(node, engine);
                }
            }
            disks.fill();
            for (NodeProcess node : cluster.nodes()) {
                node.start();
            }
            layout.awaitGroups(cluster);

            try (RespTestClient client = Await.retrying("a connection", () -> layout.connect(first))) {
                for (int i = 0; i < acknowledged; i++) {
                    assertEquals(VALUE + i, call(client, "GET", "k" + i), "k" + i + " was acknowledged");
                }
                assertTrue(isRefusal(call(client, "SET", "more", "value")));
                Await.until("the full disk is reported", () -> isReportedFull(first));
                List<Object[]> deletions = new ArrayList<>();
                for (int i = 1; i < acknowledged; i++) {
                    deletions.add(new Object[] {"DEL", "k" + i});
                }
                client.pipelineWithRetry(deletions);
                Await.until("new data is accepted", () -> "OK".equals(call(client, "SET", "more", "value")));
                Await.until("the full disk is no longer reported", () -> !isReportedFull(first));
                assertEquals(2L, call(client, "DBSIZE"));
                assertEquals(VALUE + 0, call(client, "GET", "k0"));
            }
            for (Path disk : disks.all()) {
                Path reserve = (engine == Engine.RATIS ? disk.resolve("ratis") : disk).resolve("node.reserve");
                Await.until("the reserve is complete again", () -> Files.size(reserve) == DISK_BYTES / 10);
            }
            assertEquals(cluster.nodes(), cluster.alive());
        }
    }

    private static boolean isReportedFull(NodeProcess node) throws Exception {
        return String.valueOf(node.ask("RAFT", "HEALTH")).contains("is so full that");
    }

    /** Writes numbered keys, and returns how many were acknowledged. An early refusal must end with a snapshot. */
    private static int writeUntilRefused(Layout layout, NodeProcess node) throws Exception {
        try (RespTestClient client = layout.connect(node)) {
            for (int i = 0; i < MIN_KEYS; i++) {
                Object[] write = {"SET", "k" + i, VALUE + i};
                Await.until("write " + i + " is accepted", () -> "OK".equals(call(client, write)));
            }
            for (int i = MIN_KEYS; ; i++) {
                Object reply = call(client, "SET", "k" + i, VALUE + i);
                if (!"OK".equals(reply)) {
                    assertTrue(isRefusal(reply), String.valueOf(reply));
                    return i;
                }
            }
        }
    }

    /** Takes all free space, as another program would, and lengthens the log with deletions, which are never refused. */
    private void fillDisksUntilANodeExits(Layout layout, ClusterProcesses cluster) throws Exception {
        try (RespTestClient client = layout.connect(cluster.nodes().get(0))) {
            for (int i = 0; cluster.alive().size() == disks.all().size(); i++) {
                assertTrue(i < DISK_BYTES / VALUE.length(), "the disk is never full");
                disks.fill();
                client.call("DEL", VALUE + i);
            }
        } catch (IOException e) {
            Await.until(
                    "a node exits", () -> cluster.alive().size() < disks.all().size());
        }
    }

    private static void assertExitedWithClearMessage(NodeProcess node, Engine engine) throws Exception {
        String told = node.stderr();
        assertEquals(3, node.awaitExit(), told);
        List<String> lines = node.stderrLines();
        String cause = engine == Engine.RATIS ? "No space left on device" : "disk full: .*/data/.* failed: ";
        assertTrue(lines.get(lines.size() - 1).matches("clone: stopped: .*" + cause + ".*"), told);
        assertFalse(told.contains("damaged"), told);
        assertFalse(engine == Engine.HUCK && told.contains("\tat "), told);
    }

    private static Object call(RespTestClient client, Object... words) throws IOException {
        return client.pipelineWithRetry(List.<Object[]>of(words)).get(0);
    }

    private static boolean isRefusal(Object reply) {
        return reply instanceof RespTestClient.ErrorReply error
                && error.message().startsWith(REFUSAL);
    }
}
