package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a clone that a mistyped {@code --join} or directory leads to a coordinator, and the reverse. */
@Tag("long")
class OtherProgramIT {
    @ParameterizedTest
    @EnumSource(Engine.class)
    void nodeOfAnotherProgramIsRefusedAndLeavesTheClusterAsItWas(Engine engine, @TempDir Path folder) throws Exception {
        try (ClusterProcesses clones = engine.cluster(folder.resolve("clones")).grow(1);
                ClusterProcesses coordinators = engine.cluster(folder.resolve("coordinators"))
                        .launcher("coordinator")
                        .grow(1)) {
            assertJoinIsRefused(clones, coordinators, "'coordinator', and this node runs 'clone'");
            assertJoinIsRefused(coordinators, clones, "'clone', and this node runs 'coordinator'");
        }
    }

    @ParameterizedTest
    @EnumSource(Engine.class)
    void startOnAnotherProgramsSnapshotSuggestsTheDirectoryAsTheCause(Engine engine, @TempDir Path folder)
            throws Exception {
        try (ClusterProcesses cluster = engine.cluster(folder).grow(1)) {
            NodeProcess node = cluster.awaitLeader();
            KeyAssertions.writeKeys(node, "key:", 10);
            KeyAssertions.takeSnapshot(node);
            node.terminate();
            node.launcher("coordinator").launch();
            assertEquals(1, node.awaitExit(), node.stderr());
            assertTrue(node.stderr().contains("the directory is not that of another program"), node.stderr());
            node.launcher("clone").start();
            KeyAssertions.assertHasKeys(cluster.awaitLeader(), "key:", 10);
        }
    }

    private static void assertJoinIsRefused(ClusterProcesses own, ClusterProcesses other, String programs)
            throws Exception {
        NodeProcess leader = other.awaitLeader();
        NodeProcess joiner = own.prepare(own.options());
        joiner.launch("-j", leader.address());
        assertEquals(1, joiner.awaitExit(), joiner.stderr());
        assertTrue(joiner.stderr().contains("the cluster runs the program " + programs), joiner.stderr());
        assertEquals(2, ((List<?>) leader.ask("RAFTPEERS")).size());
    }
}
