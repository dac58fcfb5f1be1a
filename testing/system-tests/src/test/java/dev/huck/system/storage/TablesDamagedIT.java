package dev.huck.system.storage;

import static dev.huck.system.tables.TableServer.DISK;
import static dev.huck.system.tables.TableServer.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.StateComparisons;
import dev.huck.system.tables.Documents;
import dev.huck.system.tables.TableServer;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a node whose table store is damaged while it runs gives no wrong answer, stops, and is rebuilt by the others. */
@Tag("long")
class TablesDamagedIT {
    /** Together more than the store's memory, so that most documents are only in files. */
    private static final int DOCUMENTS = 4_000;

    private static final int LENGTH = 8_000;

    enum FoundBy {
        READ,
        WRITE,
        COMPARISON
    }

    @ParameterizedTest
    @EnumSource(FoundBy.class)
    void damagedStoreStopsTheNodeAndIsRebuilt(FoundBy foundBy, @TempDir Path folder) throws Exception {
        String[] options = {STORE, DISK, "--table-store-memory", "16mb", "--compare-interval", "0", "--log-tail", "0"};
        try (ClusterProcesses cluster =
                TableServer.cluster(folder, Documents.class, 128, options).grow(3)) {
            NodeProcess leader = cluster.awaitLeader();
            for (int first = 0; first < DOCUMENTS; first += 100) {
                assertEquals("OK", leader.askWithRetry("GENERATE", first, 100, LENGTH));
            }
            cluster.awaitCaughtUp();
            leader = cluster.awaitLeader();
            NodeProcess victim = cluster.others(leader).get(0);
            for (int attempt = 0; victim.isAlive(); attempt++) {
                assertTrue(attempt < 500, "the damage is never found");
                int id = attempt * 101 % DOCUMENTS;
                damageFiles(victim);
                switch (foundBy) {
                    case READ -> assertNoWrongAnswer(victim, id);
                    case WRITE -> assertEquals("OK", leader.askWithRetry("GENERATE", id, 1, LENGTH));
                    case COMPARISON -> {
                        String reply = String.valueOf(leader.ask("RAFT", "COMPARE"));
                        assertFalse(reply.contains("differs"), reply);
                    }
                }
            }
            assertEquals(3, victim.awaitExit(), victim.stderr());
            List<String> lines = victim.stderrLines();
            assertFalse(victim.stderr().contains("application code"), victim.stderr());
            assertTrue(lines.get(lines.size() - 1).matches("tables: stopped: .*damaged.*"), victim.stderr());

            victim.start();
            assertTrue(victim.stderr().contains("gets them again"), victim.stderr());
            Await.until(
                    "the node has its rows again",
                    () -> Long.valueOf(DOCUMENTS).equals(TableServer.readLocally(victim, "COUNT")));
            assertEquals(Documents.text(1, LENGTH), TableServer.readLocally(victim, "GET", 1));
            StateComparisons.assertNoAlarm(cluster);
            assertEquals(cluster.nodes(), cluster.alive());
        }
    }

    private static void assertNoWrongAnswer(NodeProcess node, int id) throws Exception {
        try {
            Object reply = TableServer.readLocally(node, "GET", id);
            if (reply instanceof RespTestClient.ErrorReply error) {
                assertTrue(error.message().contains("ask another node"), error.message());
            } else {
                assertEquals(Documents.text(id, LENGTH), reply);
                return;
            }
        } catch (IOException e) {
            // The node has closed the connection, because it stops.
        }
        node.awaitExit();
    }

    /** Overwrites a few bytes of each document in the first half of each file, and so leaves the files' indexes whole. */
    private static void damageFiles(NodeProcess node) throws IOException {
        File store = node.data().resolve("state.tables-" + DISK).toFile();
        for (File file : store.listFiles((folder, name) -> name.endsWith(".sst"))) {
            try (RandomAccessFile content = new RandomAccessFile(file, "rw")) {
                for (long at = 1_000; at < content.length() / 2; at += LENGTH) {
                    content.seek(at);
                    content.writeBytes("damage");
                }
            }
        }
    }
}
