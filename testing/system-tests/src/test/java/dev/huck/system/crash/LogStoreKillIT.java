package dev.huck.system.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.LauncherProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the kill-store campaign of {@code bin/huck-crash}, which tests log stores without a node. */
@Tag("long")
class LogStoreKillIT {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void logStoreLosesNothingWhenItsProcessIsKilledFourTimes(String backend) throws Exception {
        try (LauncherProcess program = new LauncherProcess(
                "huck-crash",
                "--dir",
                folder.toString(),
                "--campaign",
                "kill-store",
                "--backend",
                backend,
                "--cycles",
                "4")) {
            String all = program.readUntil("cycles=");
            assertEquals(0, program.awaitExit(), all);
            assertTrue(all.contains("cycles=4 lost=0 violations=0 "), all);
        }
    }
}
