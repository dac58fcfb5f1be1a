package dev.huck.bench.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.cluster.ClusterBenchOptions;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScenarioReportTest {
    private static final ScenarioResult FOUND = ScenarioResult.of("time", 1, "s");

    @TempDir
    private Path folder;

    @Test
    void reportListsScenarioFailureAfterTheScenariosEarlierResults() throws IOException {
        ScenarioReport findings = new ScenarioReport(file(), Map.of());
        play(findings, new IOException("no leader"));
        assertEquals(
                List.of("| fake | time | 1 s |  |  |  |  |", "| fake | FAILED: no leader |  |  |  |  |  |"), rows());
        assertTrue(findings.hasFailures());
    }

    @Test
    void skippedScenarioDoesNotCountAsAFailure() throws IOException {
        ScenarioReport findings = new ScenarioReport(file(), Map.of());
        play(findings, new ScenarioSkippedException("no memory"));
        assertEquals("| fake | SKIPPED: no memory |  |  |  |  |  |", rows().get(1));
        assertFalse(findings.hasFailures());
    }

    @Test
    void nodeLogsOfAFailedScenarioAreKept() throws IOException {
        play(new ScenarioReport(file(), Map.of()), new IOException("no leader"));
        assertEquals("no quorum", Files.readString(folder.resolve("logs").resolve("fake-server1-2.log")));
    }

    private Path file() {
        return folder.resolve("scenarios.md");
    }

    private List<String> rows() throws IOException {
        return Files.readAllLines(file()).stream()
                .filter(line -> line.startsWith("| fake"))
                .toList();
    }

    private void play(ScenarioReport findings, IOException failure) throws IOException {
        BenchmarkScenario fake = new BenchmarkScenario() {
            @Override
            public String name() {
                return "fake";
            }

            @Override
            public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> found) throws IOException {
                found.accept(FOUND);
                Path node = Files.createDirectories(
                        context.folder().resolve("server1").resolve("2"));
                Files.writeString(node.resolve("err"), "no quorum");
                throw failure;
            }
        };
        ScratchFolder scratch = new ScratchFolder(folder.resolve("run"));
        try (ChildProcesses children = new ChildProcesses(scratch)) {
            Path own = Files.createDirectories(scratch.folder().resolve("fake"));
            findings.runScenario(
                    fake, new BenchmarkScenarioContext(children, new ClusterBenchOptions().launcher(), own, true));
        }
    }
}
