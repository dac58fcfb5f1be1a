package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node with default settings treats hundreds of megabytes of data that are overwritten again and again. */
@Timeout(300)
@Tag("long")
class GrowingDataIT {
    private static final int KEYS = 4_000;
    private static final String VALUE = "v".repeat(100_000);
    private static final long DATA_BYTES = (long) KEYS * VALUE.length();
    private static final int OVERWRITES = 5;

    @Test
    void snapshotsAndMemoryFollowTheSizeOfTheData(@TempDir Path folder) throws Exception {
        assumeTrue(ProcessMemorySampler.isSupported(), "this system does not report the memory of a process");
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of())
                .useDefaultJvmFlags()
                .start()) {
            ClusterProcesses.await(
                    "a leader", () -> "Leader".equals(node.stats().get("state")) ? node : null);
            writeAllKeys(node);
            ClusterProcesses.await("a snapshot of all keys", () -> hasSnapshotOfEverything(node) ? node : null);
            long before = snapshotsTaken(node);
            ProcessMemorySampler memory = new ProcessMemorySampler(node.pid());
            for (int i = 0; i < OVERWRITES; i++) {
                writeAllKeys(node);
            }
            memory.stop();

            long snapshots = snapshotsTaken(node) - before;
            assertTrue(snapshots > 0 && snapshots <= 2 * OVERWRITES, snapshots + " snapshots");
            assertTrue(memory.peakBytes() < 4 * DATA_BYTES, (memory.peakBytes() >> 20) + " MiB");
        }
    }

    /** Writes each key once, and pauses while a snapshot is written, so that only the interval limits their number. */
    private static void writeAllKeys(NodeProcess node) throws Exception {
        try (RespTestClient client = new RespTestClient(node.port())) {
            for (int key = 0; key < KEYS; key++) {
                assertEquals("OK", client.call("SET", "key" + key, VALUE));
                if (key % 100 == 0) {
                    ClusterProcesses.await(
                            "the end of the snapshot",
                            () -> "0".equals(node.info("persistence").get("rdb_bgsave_in_progress")) ? node : null);
                }
            }
        }
    }

    private static boolean hasSnapshotOfEverything(NodeProcess node) throws IOException {
        return String.valueOf(node.ask("RAFTSNAPSHOT")).contains("Nothing new");
    }

    private static long snapshotsTaken(NodeProcess node) {
        return Long.parseLong(node.stats().get("snapshots_taken"));
    }
}
