package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.LauncherProcess;
import dev.huck.harness.RepositoryPaths;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code bin/huck-campaign} on Ratis, with groups and with shards. */
@Tag("long")
class RatisCampaignIT {
    private static final Path JARS = RepositoryPaths.resolve("plugins/engine-ratis/target/app/lib");

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"--groups=3", "--shards=6"})
    void nothingIsLostOrStaleWhileReplicasMove(String layout) throws Exception {
        try (LauncherProcess program = new LauncherProcess(
                Map.of("HUCK_JARS", JARS.toString()),
                "huck-campaign",
                "--engine=ratis",
                "--nodes=4",
                "--cycles=4",
                "--faults=kill-leader,kill-follower,pause-leader,kill-all",
                "--dir=" + folder,
                layout)) {
            String all = program.readUntil("election-timeout=");
            assertEquals(0, program.awaitExit(), all);
            assertTrue(all.contains("cycles=4 moves="), all);
            assertTrue(all.contains(" lost=0 stale=0 violations=0 unavailability "), all);
        }
    }
}
