package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.LauncherProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.testkit.cluster.Ports;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the core units of Redis's own test suite against one node. The suite is downloaded if it is available. */
@Tag("long")
class RedisSuiteIT {
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void redisTestSuiteHasOnlyTheExpectedFailures() throws Exception {
        RequiredPrograms.require("tclsh");
        String port = Integer.toString(Ports.free());
        // Other tests keep the CPUs busy, so a unit may take several times as long as it takes alone.
        try (LauncherProcess suite = new LauncherProcess("redis-suite", "--port", port, "--timeout", "600")) {
            String printed = suite.readUntil("| all |");
            int skipped = printed.indexOf("SKIPPED: ");
            if (skipped >= 0) {
                RequiredPrograms.skip(printed.substring(skipped + 9).strip());
            }
            assertEquals(0, suite.awaitExit(), printed);
        }
    }
}
