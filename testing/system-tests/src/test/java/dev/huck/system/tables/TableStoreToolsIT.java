package dev.huck.system.tables;

import static dev.huck.system.tables.TableServer.DISK;
import static dev.huck.system.tables.TableServer.HEAP;
import static dev.huck.system.tables.TableServer.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.StateComparisons;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups, restores and {@code huck-log} with tables on disk. */
@Tag("long")
class TableStoreToolsIT {
    private static final int LENGTH = 100;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {DISK, HEAP})
    void backupWithArchivedLogIsRestoredIntoEitherStore(String source) throws Exception {
        Path backups = folder.resolve("backups");
        try (ClusterProcesses cluster = cluster("source", STORE, source).grow(1)) {
            NodeProcess node = cluster.awaitLeader();
            generate(node, 0);
            assertEquals(1L, node.askWithRetry("HUCK.ONCE", "in-backup", "ISSUE"));
            node.terminate();
            node.start("--backup-dir", backups.toString());
            TableServer.awaitMetric(node, "huck_backup_age_seconds", age -> age >= 0);
            Await.until("a full backup", () -> huckLog("verify", backups).code() == 0);
            generate(node, 1_000);
            assertEquals(2L, node.askWithRetry("HUCK.ONCE", "in-archive", "ISSUE"));
            assertEquals(0, node.terminate());
        }
        assertTrue(succeed("table", "--name", "documents", backups).contains(Documents.text(999, LENGTH)));
        for (String target : List.of(DISK, HEAP)) {
            try (ClusterProcesses cluster = cluster(target, STORE, target)) {
                NodeProcess node = cluster.add("--restore", backups.toString());
                assertHasDocuments(node, 2_000);
                assertEquals(1L, node.askWithRetry("HUCK.ONCE", "in-backup", "ISSUE"));
                assertEquals(2L, node.askWithRetry("HUCK.ONCE", "in-archive", "ISSUE"));
                assertEquals(
                        target.equals(DISK) ? 1 : 0,
                        TableServer.storesIn(node.data()).size());
                node.kill();
                assertHasDocuments(node.start(), 2_000);
            }
        }
    }

    @Test
    void huckLogHandlesADirectoryWithTablesOnDisk() throws Exception {
        try (ClusterProcesses cluster = cluster("nodes", STORE, DISK).grow(2)) {
            NodeProcess node = cluster.awaitLeader();
            generate(node, 0);
            node.terminate();
            node.start();
            generate(node, 1_000);
            node.kill();
            cluster.others(node).get(0).kill();

            assertTrue(succeed("info", node.data()).contains(node.address()));
            assertTrue(succeed("verify", node.data()).contains("corrupt=0"));
            ProgramResult table = huckLog("table", "--name", "documents", node.data());
            assertEquals(2, table.code(), table.toString());
            assertTrue(table.err().contains("keeps its state on disk: use a backup"), table.toString());
            succeed("convert", "--yes", "--to", "lmdb", node.data());
            succeed("force-config", "--yes", node.data());

            node.withoutOption("-j");
            assertHasDocuments(node.start(), 2_000);
            NodeProcess joined = cluster.add();
            Await.until(
                    "the new node has the rows",
                    () -> Long.valueOf(2_000).equals(TableServer.readLocally(joined, "COUNT")));
            StateComparisons.assertNoAlarm(cluster);
        }
    }

    private ClusterProcesses cluster(String name, String... options) {
        return TableServer.cluster(folder.resolve(name), Documents.class, 128, options);
    }

    private static void generate(NodeProcess node, int first) throws Exception {
        assertEquals("OK", node.askWithRetry("GENERATE", first, 1_000, LENGTH));
    }

    private static void assertHasDocuments(NodeProcess node, long count) throws Exception {
        assertEquals(count, node.askWithRetry("COUNT"));
        for (long id : List.of(0L, count / 2, count - 1)) {
            assertEquals(Documents.text(id, LENGTH), node.askWithRetry("GET", id));
        }
    }

    private String succeed(Object... arguments) throws Exception {
        ProgramResult result = huckLog(arguments);
        assertEquals(0, result.code(), result.toString());
        return result.out();
    }

    private ProgramResult huckLog(Object... arguments) throws Exception {
        return ProgramResult.of(
                folder,
                Stream.concat(Stream.of(RepositoryPaths.bin("huck-log")), Stream.of(arguments))
                        .map(String::valueOf)
                        .toList());
    }
}
