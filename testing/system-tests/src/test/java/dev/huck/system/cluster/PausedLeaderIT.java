package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.TestScale;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a leader that was suspended during an election, and still believes it leads, serves no stale read when it
 * resumes.
 */
@Tag("ci")
class PausedLeaderIT {
    private static final int PAUSE_MILLIS = TestScale.of("huck.it.pause", 2_000, 10_000);
    private static final int PENDING_READS = 20;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"high", "medium"})
    void resumedOldLeaderServesNoStaleRead(String consistency) throws Exception {
        List<RespTestClient> waiting = new ArrayList<>();
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--consistency", consistency).grow(3)) {
            NodeProcess old = cluster.awaitLeader();
            assertEquals("OK", old.askWithRetry("SET", "k", "old"));
            for (int i = 0; i < PENDING_READS; i++) {
                waiting.add(new RespTestClient(old.port()));
                assertEquals("old", waiting.get(i).call("GET", "k"));
            }

            old.pause();
            // These reads wait in the socket buffers, and are the first input that the old leader sees when it resumes.
            for (RespTestClient wire : waiting) {
                wire.send("GET", "k");
            }
            NodeProcess leader = cluster.awaitLeader(cluster.others(old));
            assertEquals("OK", leader.askWithRetry("SET", "k", "new"));
            Thread.sleep(PAUSE_MILLIS);
            old.resume();

            for (RespTestClient wire : waiting) {
                assertNotStale(wire, null);
            }
            for (int i = 0; i < 50; i++) {
                try (RespTestClient wire = new RespTestClient(old.port())) {
                    assertNotStale(wire, "k");
                }
            }
            cluster.awaitCaughtUp();
            assertEquals("new", cluster.awaitLeader().askWithRetry("GET", "k"));
        } finally {
            for (RespTestClient wire : waiting) {
                wire.close();
            }
        }
    }

    /** Accepts the new value, an error or a closed connection, but not the old value. */
    private static void assertNotStale(RespTestClient wire, String key) throws IOException {
        Object reply;
        try {
            if (key != null) {
                wire.send("GET", key);
            }
            reply = wire.receive();
        } catch (java.net.SocketTimeoutException e) {
            throw new AssertionError("neither an answer nor a close", e);
        } catch (IOException e) {
            return;
        }
        assertTrue("new".equals(reply) || reply instanceof RespTestClient.ErrorReply, "answered " + reply);
    }
}
