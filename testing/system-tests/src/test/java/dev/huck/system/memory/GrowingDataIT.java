package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.harness.Await;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a node with default settings treats hundreds of megabytes of data that are overwritten again and again. */
@Timeout(900)
@Tag("long")
class GrowingDataIT {
    private static final int KEYS = 4_000;
    private static final String VALUE = "v".repeat(100_000);
    private static final long DATA_BYTES = (long) KEYS * VALUE.length();
    private static final int OVERWRITES = 5;

    @ParameterizedTest
    @MethodSource(Layout.ON_BOTH_ENGINES)
    void snapshotsAndMemoryFollowTheSizeOfTheData(Layout layout, Engine engine, @TempDir Path folder) throws Exception {
        assumeTrue(ProcessMemorySampler.isSupported(), "this system does not report the memory of a process");
        try (LayoutCluster cluster = new LayoutCluster(layout, layout.cluster(engine, folder))) {
            NodeProcess node = cluster.processes()
                    .prepare(cluster.processes().options())
                    .useDefaultJvmFlags()
                    .start();
            layout.awaitGroups(cluster.processes());
            cluster.awaitWrites();
            writeAllKeys(cluster);
            for (String group : layout.groups()) {
                cluster.askGroup(group, "RAFTSNAPSHOT"); // This may only wait for a snapshot that began earlier.
                String reply = String.valueOf(cluster.askGroup(group, "RAFTSNAPSHOT"));
                assertTrue(reply.matches("OK|.*Nothing new.*"), reply);
            }
            long before = cluster.sumOfStats("snapshots_taken");
            ProcessMemorySampler memory = new ProcessMemorySampler(node.pid());
            for (int i = 0; i < OVERWRITES; i++) {
                writeAllKeys(cluster);
            }
            memory.stop();

            long snapshots = cluster.sumOfStats("snapshots_taken") - before;
            assertTrue(
                    snapshots > 0
                            && snapshots <= 2L * OVERWRITES * layout.groups().size(),
                    snapshots + " snapshots");
            assertTrue(memory.peakBytes() < 4 * DATA_BYTES, (memory.peakBytes() >> 20) + " MiB");
        }
    }

    /** Writes each key once, and pauses while a snapshot is written, so that only the interval limits their number. */
    private static void writeAllKeys(LayoutCluster cluster) throws Exception {
        try (RespTestClient client = cluster.connect()) {
            for (int key = 0; key < KEYS; key++) {
                assertEquals("OK", client.call("SET", "key" + key, VALUE));
                for (String group : key % 100 == 0 ? cluster.layout().groups() : List.<String>of()) {
                    Await.until(
                            "the end of the snapshot",
                            () -> LayoutCluster.field(
                                            cluster.askGroup(group, "INFO", "persistence"), "rdb_bgsave_in_progress")
                                    == 0);
                }
            }
        }
    }
}
