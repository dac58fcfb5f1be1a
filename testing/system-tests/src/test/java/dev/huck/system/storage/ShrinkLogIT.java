package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the space of log entries is freed: by RAFTSHRINKLOG, and when the logs of a node exceed its budget. */
@Tag("long")
class ShrinkLogIT {
    private static final int KEYS = 20;
    private static final String VALUE = "v".repeat(500_000);

    @Test
    void raftShrinkLogFreesSpaceOfEntriesCoveredBySnapshots(@TempDir Path folder) throws Exception {
        check(Layout.ONE_GROUP, "segment", folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lmdb", "chronicle"})
    void raftShrinkLogFreesSpaceOnLmdbAndChronicle(String backend, @TempDir Path folder) throws Exception {
        check(Layout.ONE_GROUP, backend, folder);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDS", "OWN_GROUP"})
    void raftShrinkLogFreesSpaceOfTheSelectedGroup(Layout layout, @TempDir Path folder) throws Exception {
        check(layout, "segment", folder);
    }

    private static void check(Layout layout, String backend, Path folder) throws Exception {
        try (ClusterProcesses cluster = layout.cluster(Engine.HUCK, folder, "--backend", backend, "--log-tail", "0")) {
            // Uses small segments, because only whole segments can be deleted.
            cluster.jvm(NodeProcess.FAST_START_JVM_FLAGS
                    + " -Dhuck.log.chronicle.segment-bytes=1000000 -Dhuck.log.segment.bytes=100000");
            layout.awaitGroups(cluster.grow(1));
            NodeProcess node = cluster.nodes().get(0);
            try (RespTestClient client = layout.connect(node)) {
                for (int i = 0; i < KEYS; i++) {
                    assertEquals("OK", client.call("SET", "key " + i, VALUE + i));
                }
            }
            long before = logUsage(node);
            assertTrue(before > (long) KEYS * VALUE.length(), before + " bytes");

            sendToEachGroup(layout, node, "RAFTSNAPSHOT");
            KeyAssertions.writeKeys(layout, node, "more:", KEYS);
            sendToEachGroup(layout, node, "RAFTSNAPSHOT");
            sendToEachGroup(layout, node, "RAFTSHRINKLOG");
            long after = logUsage(node);
            assertTrue(after < before / 5, before + " bytes, and then " + after);

            node.kill();
            node.start();
            layout.awaitGroups(cluster);
            KeyAssertions.assertHasKeys(layout, node, "more:", KEYS);
            try (RespTestClient client = layout.connect(node)) {
                assertEquals(VALUE + 7, client.call("GET", "key 7"));
            }
        }
    }

    private static void sendToEachGroup(Layout layout, NodeProcess node, String command) throws IOException {
        for (String group : layout.groups()) {
            try (RespTestClient client = new RespTestClient(node.port())) {
                assertEquals("OK", client.call("RAFT", "GROUP", "USE", group));
                assertEquals("OK", client.call(command));
            }
        }
    }

    /** Two intervals and the tail are 32 MB. Each shard alone would keep at least one interval, which makes 96 MB. */
    @ParameterizedTest
    @EnumSource(Engine.class)
    void twelveShardsShareTheLogSpaceOfOneGroup(Engine engine, @TempDir Path folder) throws Exception {
        try (ClusterProcesses cluster =
                engine.cluster(folder, "--shards", "12", "--snapshot-every", "8mb", "--max-command", "1mb")) {
            NodeProcess node = cluster.grow(1).nodes().get(0);
            KeyAssertions.writeKeys(node, "key ", 200);
            String value = "v".repeat(10_000);
            List<Object[]> writes = IntStream.range(0, 200)
                    .mapToObj(i -> new Object[] {"SET", "key " + i, value})
                    .toList();
            try (RespTestClient client = new RespTestClient(node.port())) {
                for (int round = 0; round < 80; round++) {
                    client.pipelineWithRetry(writes).forEach(reply -> assertEquals("OK", reply));
                    Await.until("the logs are within their budget", () -> logUsage(node) < 56 << 20);
                }
            }
        }
    }

    /**
     * Measures allocated blocks with du, because the files of LMDB and Chronicle are sparse and have their maximum
     * length.
     */
    private static long logUsage(NodeProcess node) throws Exception {
        Process du = new ProcessBuilder(
                        "du",
                        "-s",
                        "--block-size=1",
                        "--exclude=snapshots",
                        "--exclude=node.reserve",
                        node.data().toString())
                .start();
        String said = new String(du.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        du.waitFor(); // The exit code is 1 if the node deletes a file meanwhile.
        return Long.parseLong(said.split("\t")[0]);
    }
}
