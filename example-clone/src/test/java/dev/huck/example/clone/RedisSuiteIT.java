package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.BinProgram;
import dev.huck.harness.Programs;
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
    void onlyThoseTestsFailThatAreExpectedTo() throws Exception {
        Programs.require("tclsh");
        String port = Integer.toString(Ports.free());
        // Other tests keep the CPUs busy, so a unit may take several times as long as it takes alone.
        try (BinProgram suite = new BinProgram("redis-suite", "--port", port, "--patience", "600")) {
            String printed = suite.printed("| all |");
            int skipped = printed.indexOf("SKIPPED: ");
            if (skipped >= 0) {
                Programs.skip(printed.substring(skipped + 9).strip());
            }
            assertEquals(0, suite.awaitExit(), printed);
        }
    }
}
