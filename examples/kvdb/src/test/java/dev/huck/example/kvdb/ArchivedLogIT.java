package dev.huck.example.kvdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a state on disk from a scheduled backup and the archived log. */
@Tag("long")
class ArchivedLogIT {
    private static final int KEYS = 200;
    private static final String VALUE = "x".repeat(50_000);

    @TempDir
    Path folder;

    @Test
    void stateOnDiskIsRestoredToJustBeforeADeletion() throws Exception {
        String backups = folder.resolve("backups").toString();
        try (ClusterProcesses cluster =
                new ClusterProcesses(folder.resolve("old"), "--backup-dir", backups).launcher("kvdb")) {
            NodeProcess node = cluster.grow(1).awaitLeader();
            Await.until("a backup exists", () -> (node.stdout() + node.stderr()).contains("wrote the backup"));
            for (int i = 0; i < KEYS; i++) {
                node.result("SET", "key" + i, VALUE).orThrow();
            }
            node.result("DEL", "key0").orThrow();
            node.result("SET", "later", "1").orThrow();
            assertEquals(0, node.terminate());
        }
        String huckLog = RepositoryPaths.bin("huck-log").toString();
        String deletion = ProgramResult.of(folder, List.of(huckLog, "commands", backups, "--name", "del"))
                .out();
        List<String> options = List.of("--restore", backups, "--restore-before", deletion.split(" ", 2)[0]);
        try (NodeProcess node = new NodeProcess(folder.resolve("new"), Ports.free(), options).launcher("kvdb")) {
            node.start();
            for (int i = 0; i < KEYS; i++) {
                assertEquals(VALUE, node.askWithRetry("GET", "key" + i));
            }
            assertNull(node.askWithRetry("GET", "later"));
        }
    }
}
