package dev.huck.system.tables;

import static dev.huck.system.tables.TableServer.DISK;
import static dev.huck.system.tables.TableServer.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RespTestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a node serves about its table stores at {@code /metrics}. */
@Tag("long")
class TableStoreMetricsIT {
    @Test
    void eachGroupReportsItsStore(@TempDir Path folder) throws Exception {
        try (ClusterProcesses cluster = TableServer.cluster(
                        folder, Documents.class, 128, STORE, DISK, "--table-store-memory", "16mb")
                .grow(1)) {
            Layout.OWN_GROUP.awaitGroups(cluster);
            NodeProcess node = cluster.awaitLeader();
            try (RespTestClient client = Layout.OWN_GROUP.connect(node)) {
                for (int first = 0; first < 4_000; first += 100) {
                    assertEquals("OK", client.call("GENERATE", first, 100, 8_000));
                }
                for (int i = 0; i < 200; i++) {
                    assertEquals(Documents.text(i / 2, 8_000), client.call("GET", i / 2));
                }
            }
            String own = "{group=\"own\"}";
            TableServer.awaitMetric(node, "huck_table_store_bytes" + own, bytes -> bytes > 10 << 20);
            TableServer.awaitMetric(node, "huck_table_store_bytes", bytes -> bytes > 0 && bytes < 10 << 20);
            TableServer.awaitMetric(node, "huck_table_store_cache_hits_total" + own, hits -> hits > 0);
            TableServer.awaitMetric(node, "huck_table_store_cache_misses_total" + own, misses -> misses > 0);
            TableServer.awaitMetric(node, "huck_table_store_stalled_seconds_total" + own, seconds -> seconds >= 0);

            List<String> onDashboard = Pattern.compile("huck_table_store_[a-z_]+")
                    .matcher(Files.readString(RepositoryPaths.resolve("deploy/grafana/dashboard.json")))
                    .results()
                    .map(MatchResult::group)
                    .toList();
            assertTrue(onDashboard.size() > 3);
            for (String name : onDashboard) {
                TableServer.awaitMetric(node, name, value -> value >= 0);
            }
        }
    }
}
