package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.LauncherProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.testkit.cluster.Ports;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the core units of Redis's own test suite against one node, without and with shards. The suite is downloaded if it
 * is available.
 */
@Tag("long")
class RedisSuiteIT {
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void redisTestSuiteHasOnlyTheExpectedFailures() throws Exception {
        runSuite(0);
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void redisTestSuiteInClusterModeHasOnlyTheExpectedFailuresWithSixShards() throws Exception {
        runSuite(6);
    }

    private static void runSuite(int shards) throws Exception {
        RequiredPrograms.require("tclsh");
        String port = Integer.toString(Ports.free());
        // Other tests keep the CPUs busy, so a unit may take several times as long as it takes alone.
        try (LauncherProcess suite = new LauncherProcess(
                "redis-suite", "--shards", Integer.toString(shards), "--port", port, "--timeout", "600")) {
            String printed = suite.readUntil("| all |");
            int skipped = printed.indexOf("SKIPPED: ");
            if (skipped >= 0) {
                RequiredPrograms.skip(printed.substring(skipped + 9).strip());
            }
            assertEquals(0, suite.awaitExit(), printed);
        }
    }
}
