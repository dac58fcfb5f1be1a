package dev.huck.system.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a real JVM uses the class data sharing archive that {@code bin/clone} created with it. */
@Tag("ci")
class ClassDataSharingIT {

    @Test
    void nodeMapsItsClassDataSharingArchive(@TempDir Path folder) throws Exception {
        Path release = Path.of(System.getProperty("java.home"), "release");
        assumeTrue(Files.exists(release), "this Java does not say which it is");
        assumeTrue(Files.exists(Path.of("/proc/self/maps")), "this system does not tell what a process maps");
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of())
                .useDefaultJvmFlags()
                .start()) {
            assertEquals("PONG", node.ask("PING"));
            String maps = Files.readString(Path.of("/proc/" + node.pid() + "/maps"));
            assertTrue(maps.contains("/example-clone/target/app/classes-"), maps);
        }
    }
}
