package dev.huck.bench.peers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class BenchmarkedRaftLibraryTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void everyNodeAppliesEachCommandOnce(BenchmarkedRaftLibrary library) throws IOException {
        Path data = folder.resolve("nodes");
        try (ChildProcesses children = new ChildProcesses(new ScratchFolder(data));
                RaftLibraryCluster cluster = new RaftLibraryCluster(children, data, library)) {
            assertTrue(cluster.load(16, Duration.ofMillis(500)).perSecond() > 0);
            cluster.verifyAppliedOnce();
        }
    }
}
