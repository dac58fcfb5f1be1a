package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the directory lock against other processes, and opening a log that a killed process has left. */
@Tag("ci")
class ChronicleMultiProcessTest {
    @TempDir
    private Path folder;

    /**
     * A process loses its file lock as soon as it closes any channel on the lock file, which a refused second open
     * might do.
     */
    @Test
    void refusedSecondOpenDoesNotReleaseTheDirectoryLock() throws Exception {
        Path log = folder.resolve("log");
        try (ChronicleLogStore store = ChronicleTestLogs.open(log)) {
            assertThrows(IOException.class, () -> ChronicleTestLogs.open(log));
            Process other = new ProcessBuilder(
                            ChildJvmCommandLines.onTheModulePath(ChildJvmCommandLines.shippedFlags(), log))
                    .start();
            try (BufferedReader out = other.inputReader()) {
                assertEquals(log.toRealPath() + " is locked by another process", out.readLine());
            } finally {
                other.destroyForcibly();
            }
            store.append(ChronicleTestLogs.entries(1, 1, 1));
        }
    }

    /** Simulates a container, in which every restarted process has PID 1. Needs root on Linux. */
    @Test
    @Timeout(60)
    void logOfAKilledProcessIsOpenedByAProcessWithTheSamePid() throws Exception {
        List<String> namespace = List.of("unshare", "--pid", "--fork", "--kill-child=KILL");
        boolean possible = isPossible(namespace);
        if (!possible) {
            System.out.println("SKIPPED chronicle with a reused PID: can't make a namespace here");
        }
        assumeTrue(possible, "can't make a namespace");
        for (int start = 1; start <= 3; start++) {
            List<String> command = new ArrayList<>(namespace);
            List<String> flags = ChildJvmCommandLines.shippedFlags();
            flags.add("-XX:-UsePerfData"); // The JVM's perf data file is named after the PID.
            command.addAll(ChildJvmCommandLines.onTheModulePath(flags, folder.resolve("log"), "and wait"));
            Process process = new ProcessBuilder(command).start();
            try (BufferedReader out = process.inputReader()) {
                assertEquals("opened", out.readLine());
                assertEquals("process 1, last " + start, out.readLine());
                // Process.destroyForcibly would close the stream that is read here.
                process.toHandle().destroyForcibly();
                assertEquals(null, out.readLine(), "the killed process must have exited");
            } finally {
                process.destroyForcibly();
            }
            assertTrue(process.waitFor(10, TimeUnit.SECONDS));
        }
    }

    private static boolean isPossible(List<String> namespace) throws InterruptedException {
        try {
            List<String> command = new ArrayList<>(namespace);
            command.add("true");
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException e) {
            return false; // The command unshare is not installed.
        }
    }
}
