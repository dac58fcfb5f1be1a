package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.BinProgram;
import dev.huck.harness.Programs;
import dev.huck.raft.testkit.cluster.Ports;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The core units of Redis's own tests, against one node. What they need is downloaded, if it can be had. */
@Tag("long")
class RedisSuiteIT {
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void onlyThoseTestsFailThatAreExpectedTo() throws Exception {
        Programs.require("tclsh");
        String port = Integer.toString(Ports.free());
        // Other tests keep the processors busy, so a unit may take several times as long as alone.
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
