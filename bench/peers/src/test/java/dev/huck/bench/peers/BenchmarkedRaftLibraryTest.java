package dev.huck.bench.peers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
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
        try (RaftLibraryCluster cluster = new RaftLibraryCluster(folder.resolve("nodes"), LibrarySetup.of(library))) {
            cluster.pause();
            cluster.resume();
            assertTrue(cluster.candidate(16).load().run(0.5).rate() > 0);
            cluster.verify();
        }
    }
}
