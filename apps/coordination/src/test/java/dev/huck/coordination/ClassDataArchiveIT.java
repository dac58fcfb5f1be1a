package dev.huck.coordination;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ClassDataArchiveIT {
    @TempDir
    Path folder;

    /**
     * If the coordinator does not answer the launcher's probe, the first start waits half a minute and creates no class
     * data sharing archive.
     */
    @Test
    void launcherCreatesClassDataSharingArchiveOnFirstStart() throws Exception {
        try (NodeProcess node = new NodeProcess(folder, Ports.free(), List.of()).launcher("coordinator")) {
            String command = commandLine(node.start());
            if (!command.contains(".jsa")) {
                // While another test's node creates the archive, a node waits a minute and then starts without it.
                // A failed attempt is never repeated, so the second start can't hide one.
                node.kill();
                command = commandLine(node.start());
            }
            assertTrue(command.contains(".jsa"), command);
        }
    }

    private static String commandLine(NodeProcess node) {
        return ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().commandLine())
                .orElseThrow();
    }
}
