package dev.huck.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class HuckNodeProcessTest {
    private static final String STOPPED = "T";

    @TempDir
    private Path folder;

    @Test
    void pausedNodeProcessStaysStoppedUntilResumed() throws IOException {
        try (ChildProcesses children = children();
                HuckNodeProcess node = node(children)) {
            node.pause();
            awaitState(node, true);
            node.resume();
            awaitState(node, false);
        }
    }

    @Test
    void restartedNodeKeepsItsAddressAndDataFolder() throws IOException {
        try (ChildProcesses children = children();
                HuckNodeProcess node = node(children)) {
            String address = node.address();
            long first = node.pid();
            awaitStarts(1);
            node.kill();
            node.restart();
            assertNotEquals(first, node.pid());
            assertEquals(address, node.address());
            String port = address.substring(address.indexOf(':') + 1);
            String start = "-p " + port + " -d data";
            assertEquals(List.of(start, start), awaitStarts(2));
        }
    }

    private List<String> awaitStarts(int count) throws IOException {
        return Await.retrying("start " + count, () -> {
            List<String> starts = Files.readAllLines(folder.resolve("run/node/starts"));
            return starts.size() == count ? starts : null;
        });
    }

    private ChildProcesses children() throws IOException {
        return new ChildProcesses(new ScratchFolder(folder.resolve("run")));
    }

    /** Starts a fake node: a script that records its arguments and then sleeps. */
    private HuckNodeProcess node(ChildProcesses children) throws IOException {
        Path program = folder.resolve("clone");
        Files.writeString(program, "#!/bin/sh\necho \"$*\" >> starts\nexec sleep 600\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return new HuckNodeProcess(children, new NodeLauncher(program, null), folder.resolve("run/node"), List.of());
    }

    private static void awaitState(HuckNodeProcess node, boolean stopped) throws IOException {
        Await.retrying("node whose state is another", () -> {
            String stat = Files.readString(Path.of("/proc", "" + node.pid(), "stat"));
            String state = stat.substring(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
            return state.equals(STOPPED) == stopped ? state : null;
        });
    }
}
