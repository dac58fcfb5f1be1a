package dev.huck.system.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.BinProgram;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the kill-store campaign of {@code bin/huck-crash}, which tests log stores without a node. */
@Tag("long")
class StoreKillsIT {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void aLogOutlivesFourKills(String backend) throws Exception {
        try (BinProgram program = new BinProgram(
                "huck-crash",
                "--dir",
                folder.toString(),
                "--campaign",
                "kill-store",
                "--backend",
                backend,
                "--cycles",
                "4")) {
            String all = program.printed("cycles=");
            assertEquals(0, program.awaitExit(), all);
            assertTrue(all.contains("cycles=4 lost=0 violations=0 "), all);
        }
    }
}
