package dev.huck.bench.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.baseline.Scratch;
import dev.huck.bench.cluster.Setup;
import dev.huck.bench.scenarios.stage.Skipped;
import dev.huck.bench.scenarios.stage.Stage;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FindingsTest {
    private static final Finding FOUND = Finding.of("time", 1, "s");

    @TempDir
    private Path folder;

    @Test
    void aScenarioThatFailsIsListedWithItsReasonBehindWhatItHadFound() throws IOException {
        Findings findings = new Findings(file(), Map.of());
        play(findings, new IOException("no leader"));
        assertEquals(
                List.of("| fake | time | 1 s |  |  |  |  |", "| fake | FAILED: no leader |  |  |  |  |  |"), rows());
        assertTrue(findings.areIncomplete());
    }

    @Test
    void aScenarioForWhichTheMachineIsTooSmallIsNoFailure() throws IOException {
        Findings findings = new Findings(file(), Map.of());
        play(findings, new Skipped("no memory"));
        assertEquals("| fake | SKIPPED: no memory |  |  |  |  |  |", rows().get(1));
        assertFalse(findings.areIncomplete());
    }

    @Test
    void whatTheNodesOfAScenarioThatFailsHaveLoggedIsKept() throws IOException {
        play(new Findings(file(), Map.of()), new IOException("no leader"));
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

    private void play(Findings findings, IOException failure) throws IOException {
        Scenario fake = new Scenario() {
            @Override
            public String name() {
                return "fake";
            }

            @Override
            public void play(Stage stage, Consumer<Finding> found) throws IOException {
                found.accept(FOUND);
                Path node = Files.createDirectories(
                        stage.folder().resolve("server1").resolve("2"));
                Files.writeString(node.resolve("err"), "no quorum");
                throw failure;
            }
        };
        Scratch scratch = new Scratch(folder.resolve("run"));
        try (ChildProcesses children = new ChildProcesses(scratch)) {
            Path own = Files.createDirectories(scratch.folder().resolve("fake"));
            findings.of(fake, new Stage(children, new Setup().launcher(), own, true));
        }
    }
}
