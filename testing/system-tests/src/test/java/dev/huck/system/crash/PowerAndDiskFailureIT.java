package dev.huck.system.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.LauncherProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.TestScale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the power failure and disk fault campaigns of {@code bin/huck-crash} as a user would. */
@Tag("long")
class PowerAndDiskFailureIT {
    /** The number of cycles that the tests run for each campaign. */
    private static final int CYCLES = TestScale.of("huck.it.cycles", 1, 3);

    /** The number of cycles for campaigns whose second cycle differs from the first. */
    private static final int TWO_CYCLES = Math.max(2, CYCLES);

    @TempDir
    Path folder;

    private LauncherProcess start(String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("--dir", folder.resolve("run").toString()));
        arguments.addAll(Arrays.asList(options));
        return new LauncherProcess("huck-crash", arguments.toArray(String[]::new));
    }

    /** Runs huck-crash to completion, asserts its exit code, and returns its output. */
    private String run(int exit, String... options) throws Exception {
        try (LauncherProcess program = start(options)) {
            String all = program.readUntil("cycles=");
            if (all.startsWith("SKIPPED ")) {
                RequiredPrograms.skip(all.strip());
            }
            assertEquals(exit, program.awaitExit(), all);
            return all;
        }
    }

    /** Uses a single node, so that no replica can hide a lost write; other tests use three nodes. */
    @Test
    void powerCutsLoseNoWriteAtHighDurabilityAndKilledCampaignResumes() throws Exception {
        String[] options = {
            "--nodes",
            "1",
            "--cycles",
            "" + TWO_CYCLES,
            "--ledger",
            folder.resolve("ledger").toString()
        };
        try (LauncherProcess program = start(options)) {
            String before = program.readUntil("cycle=1 ");
            if (before.startsWith("SKIPPED ")) {
                RequiredPrograms.skip(before.strip());
            }
            assertTrue(before.contains("cycle=1 "), before);
            program.kill();
        }
        assertEquals(2, mounts(), "mounts left by the killed run: a disk and its parent folder");

        String all = run(0, options);
        assertFalse(all.contains("cycle=1 "), "a cycle in the ledger was repeated: " + all);
        assertTrue(all.contains("cycle=2 ") && all.contains("cycles=" + TWO_CYCLES + " "), all);
        assertTrue(all.matches("(?s).*cycles=" + TWO_CYCLES + " .* lost=0 violations=0 .*"), all);
        assertNothingLeft();
    }

    /** With the default seed, the first cycle hits a follower. */
    @Test
    void powerCutOfLeaderOrFollowerLosesNoWrite() throws Exception {
        assertNothingIsLost("power-one,power-minority", CYCLES, "--nodes", "3");
    }

    /** With the default seed, a follower's disk is frozen first and then the leader's. */
    @Test
    void frozenDiskLosesNoWrite() throws Exception {
        assertNothingIsLost("stall", TWO_CYCLES);
    }

    /** Uses a single node, so that no replica can hide a lost write. */
    @Test
    void fullDiskAndKillLoseNoWrite() throws Exception {
        assertNothingIsLost("full-disk,kill", CYCLES, "--nodes", "1");
    }

    @Test
    void largeLogReopensAfterItsProcessWasKilled() throws Exception {
        assertNothingIsLost("reopen", TWO_CYCLES);
    }

    private void assertNothingIsLost(String campaigns, int each, String... options) throws Exception {
        int cycles = each * campaigns.split(",").length;
        List<String> all = new ArrayList<>(List.of("--campaign", campaigns, "--cycles", "" + cycles, "--load", "200"));
        all.addAll(Arrays.asList(options));
        String printed = run(0, all.toArray(String[]::new));
        assertTrue(printed.matches("(?s).*cycles=" + cycles + " (.* )?lost=0 violations=0 .*"), printed);
        assertNothingLeft();
    }

    /** Uses a single node, so that no replica can hide a lost write. */
    @Test
    void nodeExitsAfterFailedSyncAndLosesNoAcknowledgedWrite() throws Exception {
        int cycles = Math.max(3, CYCLES); // The campaign rotates through three kinds of syncs.
        String all = run(0, "--cycles", "" + cycles, "--nodes", "1", "--campaign", "sync-failure");
        assertTrue(all.contains(".log1 is to fail"), all);
        assertTrue(all.matches("(?s).*cycles=" + cycles + " .* lost=0 violations=0 .*"), all);
    }

    /** At low durability Chronicle leaves flushing to the operating system, so many writes are lost. */
    @Test
    void powerCutAtLowDurabilityLosesOnlyTheLatestAcknowledgedWrites() throws Exception {
        String all = run(0, "--cycles", "1", "--backend", "chronicle", "--durability", "low");
        assertTrue(all.matches("(?s).*cycles=1 .* lost=[1-9]\\d* violations=0 .*"), all);
    }

    private long mounts() throws IOException {
        return Files.readAllLines(Path.of("/proc/mounts")).stream()
                .filter(line -> line.contains(folder.toString()))
                .count();
    }

    private void assertNothingLeft() throws IOException {
        assertEquals(0, mounts());
        try (Stream<Path> files = Files.list(folder.resolve("run"))) {
            assertEquals(
                    List.of(),
                    files.filter(file -> file.getFileName().toString().startsWith("huck-crash-"))
                            .toList());
        }
        try (Stream<Path> devices = Files.list(Path.of("/sys/block"))) {
            for (Path device : devices.toList()) {
                Path file = device.resolve("loop/backing_file");
                assertFalse(Files.exists(file) && Files.readString(file).contains(folder.toString()), "" + device);
            }
        }
        assertFalse(ProcessHandle.allProcesses()
                .anyMatch(process -> process.info()
                        .commandLine()
                        .filter(line -> line.contains(folder.toString()))
                        .isPresent()));
    }
}
