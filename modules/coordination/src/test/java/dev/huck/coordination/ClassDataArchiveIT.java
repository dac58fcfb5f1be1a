package dev.huck.coordination;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.NodeProcess;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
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
            String command = ProcessHandle.of(node.start().pid())
                    .flatMap(process -> process.info().commandLine())
                    .orElseThrow();
            assertTrue(command.contains(".jsa"), command);
        }
    }
}
