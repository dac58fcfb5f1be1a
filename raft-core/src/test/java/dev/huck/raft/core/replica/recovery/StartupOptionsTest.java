package dev.huck.raft.core.replica.recovery;

import static dev.huck.raft.core.replica.recovery.StartupFixtures.lastRun;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests how the options decide a new node's identity, and which options a directory refuses. */
class StartupOptionsTest {
    private static NodeRecord firstStart(Options.Builder options) throws IOException {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        try (NodeFile file = NodeFile.open(world.disk());
                StartupLogRecovery log = StartupLogRecovery.open(world, file, Durability.HIGH)) {
            return NodeStartup.loadOrCreateIdentity(world, options.build(), file, null, log, "host:1");
        }
    }

    private static void assertRefused(String text, Executable start) {
        String message = String.valueOf(
                assertThrows(HuckException.StartFailed.class, start).getMessage());
        assertTrue(message.contains(text), message);
    }

    @Test
    void newNodeCreatesAClusterOnlyIfItIsNotToldToFindOne() throws IOException {
        assertNotEquals(0, firstStart(Options.builder()).clusterId());
        assertEquals(0, firstStart(Options.builder().join("host:2")).clusterId());
        assertEquals(0, firstStart(Options.builder().discover("shop")).clusterId());
    }

    @Test
    void newLearnerOrReadmittedNodeNeedsAClusterToJoin() throws IOException {
        assertRefused(
                "a learner can't create a cluster",
                () -> firstStart(Options.builder().learner(true)));
        assertRefused(
                "(--readmit) needs the address",
                () -> firstStart(Options.builder().readmit(true)));
        assertEquals(
                0, firstStart(Options.builder().join("host:2").learner(true)).clusterId());
        assertEquals(
                0, firstStart(Options.builder().join("host:2").readmit(true)).clusterId());
    }

    @Test
    void directoryAcceptsOnlyTheIdOfItsNode() {
        NodeRecord named = lastRun(Durability.HIGH, true);
        assertDoesNotThrow(
                () -> NodeStartup.checkOptions(Options.builder().id("n").build(), named));
        assertRefused(
                "belongs to node 'n', not 'm'",
                () -> NodeStartup.checkOptions(Options.builder().id("m").build(), named));
    }

    @Test
    void nodeWithALogInMemoryDiscardsTheSnapshotsOfAnEarlierRun() throws IOException {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store) {
            @Override
            public boolean isLogVolatile() {
                return true;
            }
        };
        world.disk().open("snapshots/1-7").close();

        // With a log on disk, a snapshot without a node file would fail the start.
        world.open().close();

        assertEquals(List.of(), world.disk().list("snapshots"));
    }
}
