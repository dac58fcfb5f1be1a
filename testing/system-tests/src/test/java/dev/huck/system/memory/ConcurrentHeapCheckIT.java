package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node with a large heap finds that heap full, and free again, without a full collection. */
@Timeout(300)
@Tag("long")
class ConcurrentHeapCheckIT {
    private static final int VALUE_BYTES = 2_000;
    private static final String VALUE = "v".repeat(VALUE_BYTES);
    private static final int BATCH = 500;

    @Test
    void nodeRefusesAndResumesWritesWithoutAFullCollection(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("gc.log");
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder.resolve("nodes"))) {
            cluster.jvm("-Xmx1g -Xlog:gc:file=" + log);
            cluster.grow(1);
            try (RespTestClient client =
                    new RespTestClient(cluster.awaitLeader().port())) {
                int batches = 0;
                while (setBatch(client, batches)) {
                    batches++;
                }
                long stored = (long) batches * BATCH * VALUE_BYTES;
                assertTrue(stored > 512 << 20, "only " + stored + " bytes fit");

                // Each region of the heap keeps most of its values.
                for (int batch = 0; batch < batches; batch++) {
                    int number = batch;
                    client.pipeline(IntStream.range(0, BATCH / 3)
                            .mapToObj(i -> new Object[] {"DEL", number + ":" + 3 * i})
                            .toList());
                }
                ClusterProcesses.await(
                        "a write", () -> "OK".equals(client.call("SET", "again", VALUE)) ? client : null);
            }
        }
        String collections = Files.readString(log);
        assertTrue(collections.contains("(System.gc())"), collections);
        assertFalse(collections.contains("Pause Full"), collections);
    }

    private static boolean setBatch(RespTestClient client, int batch) throws IOException {
        List<Object> replies = client.pipeline(IntStream.range(0, BATCH)
                .mapToObj(i -> new Object[] {"SET", batch + ":" + i, VALUE})
                .toList());
        return !replies.toString().contains("OOM command not allowed");
    }
}
