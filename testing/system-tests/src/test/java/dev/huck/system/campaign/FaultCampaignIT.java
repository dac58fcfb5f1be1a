package dev.huck.system.campaign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.LauncherProcess;
import dev.huck.harness.RequiredPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@code bin/huck-campaign} as a user would: five nodes keep their guarantees for ten cycles, and planted bugs are
 * detected.
 */
@Tag("long")
class FaultCampaignIT {
    private static final String FAULTS =
            "kill-leader,kill-follower,kill-minority,kill-all,pause-leader,pause-followers,"
                    + "isolate-leader,bridge,demote,replace";

    @TempDir
    Path folder;

    private LauncherProcess start(String[] options, String... more) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("--dir", folder.resolve("run").toString()));
        arguments.addAll(Arrays.asList(options));
        arguments.addAll(Arrays.asList(more));
        return new LauncherProcess("huck-campaign", arguments.toArray(String[]::new));
    }

    @Test
    void campaignResumesAfterBeingKilledAndFindsNoViolationInTenCycles() throws Exception {
        String[] options = {
            "--cycles",
            "10",
            "--faults",
            FAULTS,
            "--ledger",
            folder.resolve("ledger").toString()
        };
        long killed;
        try (LauncherProcess program = start(options)) {
            killed = program.pid();
            String before = program.readUntil("cycle=2 ");
            assertTrue(before.contains("cycle=2 "), before);
            program.kill();
        }
        List<ProcessHandle> left = nodes();
        assertEquals(
                5, left.stream().filter(ProcessHandle::isAlive).count(), "nodes left behind by the killed campaign");

        long next;
        try (LauncherProcess program = start(options)) {
            next = program.pid();
            String all = program.readUntil("election-timeout=");
            assertEquals(0, program.awaitExit(), all);
            assertFalse(all.contains("cycle=2 "), "a cycle in the ledger was repeated: " + all);
            assertTrue(all.contains("cycle=3 ") && all.contains("cycles=10 "), all);
            assertTrue(all.contains(" lost=0 stale=0 violations=0 unavailability "), all);
        }
        if (RequiredPrograms.exists("ip")) {
            assertFalse(namespaces().contains("huck-" + killed + "-"), "namespaces of the killed campaign");
            assertFalse(namespaces().contains("huck-" + next + "-"), "namespaces of the resumed campaign");
        }
        left.addAll(nodes());
        assertEquals(List.of(), left.stream().filter(ProcessHandle::isAlive).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--groups=3", "--shards=6"})
    void nothingIsLostOrStaleWhileReplicasMove(String layout) throws Exception {
        String[] options = {
            "--nodes", "4", "--cycles", "4", "--faults", "kill-leader,kill-follower,kill-all,pause-leader"
        };
        try (LauncherProcess program = start(options, layout)) {
            String all = program.readUntil("election-timeout=");
            assertEquals(0, program.awaitExit(), all);
            assertTrue(all.contains("cycles=4 moves="), all);
            assertTrue(all.contains(" lost=0 stale=0 violations=0 unavailability "), all);
        }
    }

    @Test
    void campaignDetectsWritesCommittedWithoutQuorum() throws Exception {
        // In about one cycle of three, no client writes to the isolated leader and nothing is lost; then more cycles
        // are run.
        String[] options = {"--nodes", "3", "--faults", "kill-isolated-leader", "--planted", "commit-without-quorum"};
        String ledger = folder.resolve("ledger").toString();
        for (int cycles = 2; cycles <= 14; cycles += 2) {
            try (LauncherProcess program = start(options, "--cycles", "" + cycles, "--ledger", ledger)) {
                String all = program.readUntil("election-timeout=");
                if (all.startsWith("SKIPPED ")) {
                    RequiredPrograms.skip("detecting this bug needs a network partition");
                }
                int exit = program.awaitExit();
                assertTrue(all.contains("cycles="), all);
                if (all.matches("(?s).*cycles=.* lost=[1-9].*")) {
                    assertEquals(1, exit, all);
                    assertTrue(all.contains("NOT_LINEARIZABLE") && all.contains("history: "), all);
                    return;
                }
            }
        }
        throw new AssertionError("no loss was seen:\n" + Files.readString(Path.of(ledger)));
    }

    @Test
    void campaignDetectsStaleFollowerReadsAndKillsItsNodesOnSigterm() throws Exception {
        String[] options = {"--nodes", "3", "--cycles", "30", "--faults", "kill-follower"};
        try (LauncherProcess program = start(options, "--planted", "follower-reads-own-commit")) {
            String all = program.readUntil("stale read ");
            assertTrue(all.contains("stale read "), all);
            List<ProcessHandle> nodes = nodes();
            assertTrue(nodes.size() >= 2, "the next cycle may have killed one, and no more: " + nodes);
            assertTrue(program.terminate());
            assertEquals(
                    List.of(), nodes.stream().filter(ProcessHandle::isAlive).toList());
        }
    }

    private static String namespaces() throws IOException {
        Process list = new ProcessBuilder("ip", "netns", "list").start();
        return new String(list.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Returns the processes of the most recently started nodes. */
    private List<ProcessHandle> nodes() throws IOException {
        List<ProcessHandle> nodes = new ArrayList<>();
        try (Stream<Path> folders = Files.list(folder.resolve("run").resolve("nodes"))) {
            for (Path node : folders.toList()) {
                String pid = Files.readString(node.resolve("pid")).split(" ")[0];
                ProcessHandle.of(Long.parseLong(pid)).ifPresent(nodes::add);
            }
        }
        return nodes;
    }
}
