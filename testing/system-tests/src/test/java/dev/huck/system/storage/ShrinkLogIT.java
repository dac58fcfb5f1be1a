package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that RAFTSHRINKLOG frees the disk space of log entries that two snapshots cover. */
@Tag("ci")
class ShrinkLogIT {
    private static final int KEYS = 20;
    private static final String VALUE = "v".repeat(500_000);

    @Test
    void raftShrinkLogFreesSpaceOfEntriesCoveredBySnapshots(@TempDir Path folder) throws Exception {
        check("segment", folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lmdb", "chronicle"})
    @Tag("long")
    void raftShrinkLogFreesSpaceOnLmdbAndChronicle(String backend, @TempDir Path folder) throws Exception {
        check(backend, folder);
    }

    private static void check(String backend, Path folder) throws Exception {
        List<String> options = List.of("--backend", backend, "--log-tail", "0");
        // Uses small segments, because only whole segments can be deleted.
        String smallFiles = NodeProcess.FAST_START_JVM_FLAGS
                + " -Dhuck.log.chronicle.segment-bytes=1000000 -Dhuck.log.segment.bytes=100000";
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), options)) {
            node.jvm(smallFiles).start();
            ClusterProcesses.await(
                    "a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
            for (int i = 0; i < KEYS; i++) {
                assertEquals("OK", node.ask("SET", "key " + i, VALUE + i));
            }
            long before = diskUsage(node.data().resolve("log"));
            assertTrue(before > (long) KEYS * VALUE.length(), before + " bytes");
            assertEquals("OK", node.ask("RAFTSNAPSHOT"));
            assertEquals("OK", node.ask("SET", "more", "value"));
            assertEquals("OK", node.ask("RAFTSNAPSHOT"));
            assertEquals("OK", node.ask("RAFTSHRINKLOG"));
            long after = diskUsage(node.data().resolve("log"));
            assertTrue(after < before / 5, before + " bytes, and then " + after);
            node.kill();
            node.start();
            ClusterProcesses.await(
                    "a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
            assertEquals(VALUE + 7, node.ask("GET", "key 7"));
            assertEquals("value", node.ask("GET", "more"));
        }
    }

    /**
     * Measures allocated blocks with du, because the files of LMDB and Chronicle are sparse and have their maximum
     * length.
     */
    private static long diskUsage(Path folder) throws Exception {
        Process du = new ProcessBuilder("du", "-s", "--block-size=1", folder.toString()).start();
        String said = new String(du.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        assertEquals(0, du.waitFor());
        return Long.parseLong(said.split("\t")[0]);
    }
}
