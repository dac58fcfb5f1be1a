package dev.huck.simulator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("ci")
class HuckSimTest {
    @TempDir
    private Path folder;

    record CliResult(int code, List<String> lines, List<String> errors) {
        String last() {
            return lines.get(lines.size() - 1);
        }

        String hash() {
            return last().replaceAll(".* hash=", "");
        }
    }

    static CliResult run(String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        CommandLine line = HuckSim.commandLine(out);
        StringWriter errors = new StringWriter();
        line.setErr(new PrintWriter(errors, true));
        int code = line.execute(arguments);
        return new CliResult(
                code,
                bytes.toString(StandardCharsets.UTF_8).lines().toList(),
                errors.toString().lines().toList());
    }

    private static void assertUsageError(String message, String... arguments) {
        assertEquals(new CliResult(2, List.of(), List.of(message)), run(arguments));
    }

    @Test
    void lastOutputLineSummarisesSeedsAndViolations() {
        CliResult run = run("--seeds", "2", "--from", "5");
        assertEquals(0, run.code);
        assertTrue(
                run.last().matches("seeds=2 from=5 violations=0 events=\\d+ seconds=\\d+\\.\\d hash=[0-9a-f]{16}"),
                run.last());
    }

    @Test
    void hashDoesNotDependOnNumberOfThreads() {
        String alone = run("--seeds", "4", "--threads", "1").hash();
        assertEquals(alone, run("--seeds", "4", "--threads", "3").hash());
        assertNotEquals(
                alone, run("--seeds", "4", "--from", "2", "--threads", "3").hash());
    }

    @Test
    void tracedRunHasSameHashAsUntracedRun() {
        CliResult traced = run("--seed", "3", "--trace");
        assertTrue(traced.lines.size() > 100, "a transcript of " + traced.lines.size() + " lines");
        assertEquals(run("--seed", "3").hash(), traced.hash());
    }

    @Test
    void freshSeedsDifferEachTimeAndAreRecordedInLedger() throws IOException {
        String ledger = folder.resolve("ledger.txt").toString();
        // The test does not require these seeds to pass, because different seeds are run each time.
        CliResult first = run("--fresh", "2", "--ledger", ledger);
        CliResult second = run("--fresh", "1", "--ledger", ledger);
        assertTrue(first.last().matches("seeds=2 from=\\d+000000 .*"), first.last());
        assertNotEquals(first.last().split(" ")[1], second.last().split(" ")[1]);
        List<String> noted = Files.readAllLines(Path.of(ledger));
        assertEquals(2, noted.size());
        assertTrue(noted.get(0).startsWith(first.last().split(" ")[1] + " seeds=2 "), noted.get(0));
        assertTrue(second.lines.stream().anyMatch(line -> line.startsWith("ledger: 3 seeds, ")), second::toString);
    }

    @Test
    void noMoreSeedsAreStartedAfterTimeLimit() {
        CliResult run = run("--seeds", "100000", "--for", "0.5s");
        long count = Long.parseLong(run.last().replaceAll("seeds=(\\d+) .*", "$1"));
        assertTrue(count < 100_000, run.last());
        assertEquals(run("--seeds", Long.toString(count)).hash(), run.hash());
    }

    @Test
    void searchStopsAtTheFirstSeedThatReachesAMark() {
        CliResult search = run("--seeds", "100000", "--threads", "1", "--reach", "log-truncated-at-damage");
        String first = search.last().replaceAll("seeds=(\\d+) .*", "$1");
        assertEquals(0, search.code);
        assertTrue(search.lines.contains("seed " + first + " reaches log-truncated-at-damage"), search::toString);
        assertEquals(0, run("--seed", first, "--reach", "log-truncated-at-damage").code);
    }

    @Test
    void runThatMissesARequiredMarkFails() {
        CliResult run = run("--seed", "1", "--faults", "none", "--reach", "learner-promoted,log-set-aside");
        assertEquals(1, run.code);
        assertTrue(run.last().contains(" violations=0 "), run.last());
        assertTrue(
                run.lines.stream()
                        .anyMatch(line -> line.matches("MISSED \\S+ \\S+: no single run reached all of them")),
                run::toString);
    }

    @Test
    void markMayBeSpelledLikeItsConstantInAnyCase() {
        CliResult run =
                run("--seed", "1", "--faults", "none", "--millis", "1", "--reach", "LEARNER_PROMOTED,Learner_promoted");
        assertEquals(0, run.code);
        assertTrue(run.lines.contains("seed 1 reaches learner-promoted"), run::toString);
    }

    @Test
    void missedMarksAreListedButFailOnlyIfAllAreRequired() {
        CliResult listed = run("--seeds", "2", "--faults", "none");
        String missed = listed.lines.get(listed.lines.size() - 2);
        assertEquals(0, listed.code);
        assertTrue(missed.matches("marks never reached \\(\\d+ of \\d+\\): .* log-set-aside .*"), missed);
        assertFalse(missed.contains("learner-promoted") || missed.contains("group-"), missed);
        assertEquals(1, run("--seeds", "2", "--faults", "none", "--reach", "all").code);
    }

    @Test
    void shrunkRunStillReachesItsMark() {
        String shrunk = run("--seed", "1", "--faults", "crash,loss", "--reach", "learner-promoted", "--shrink")
                .last();
        assertEquals("--seed 1 --faults none --millis 1 --reach learner-promoted", shrunk);
        assertEquals(0, run(shrunk.split(" ")).code);
    }

    @Test
    void unknownMarkIsUsageErrorWithoutTheHelp() {
        assertUsageError("there is no mark 'nowhere'; --help lists them", "--seed", "1", "--reach", "nowhere");
    }

    @Test
    void groupMarkWithoutGroupsIsRefusedBeforeTheLedgerIsOpened() {
        Path ledger = folder.resolve("ledger.txt");
        assertUsageError(
                "only runs with groups reach 'group-folder-lost'; add --groups",
                "--fresh",
                "1",
                "--ledger",
                ledger.toString(),
                "--reach",
                "group-folder-lost");
        assertFalse(Files.exists(ledger));
    }

    @Test
    void shrinkingToAllMarksIsUsageError() {
        assertUsageError(
                "--shrink can't be combined with --reach all; name the marks that the run must keep",
                "--seed",
                "1",
                "--reach",
                "all",
                "--shrink");
    }

    @Test
    void invalidFreshAndTimeOptionsAreUsageErrors() {
        assertEquals(2, run("--fresh", "2", "--from", "7").code);
        assertEquals(2, run("--fresh", "0").code);
        assertEquals(2, run("--seeds", "2", "--for", "soon").code);
    }

    @Test
    void unknownOptionIsUsageError() {
        assertEquals(2, run("--sedes", "2").code);
    }
}
