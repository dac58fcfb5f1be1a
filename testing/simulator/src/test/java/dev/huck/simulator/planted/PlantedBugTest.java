package dev.huck.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class PlantedBugTest {
    private static final List<String> BUG =
            List.of("title: one is two", "file: A.java", "<<<<", "    one();", "====", "    two();", ">>>>");

    @TempDir
    private Path folder;

    @Test
    void patchChangesOnlyTheMatchingLines() throws IOException {
        Files.writeString(folder.resolve("A.java"), "a\n    one();\nb\n");
        assertEquals(
                Map.of("A.java", "a\n    two();\nb\n"),
                PlantedBug.read("x", BUG).plant(List.of(folder)));
    }

    @Test
    void patchThatDoesNotMatchTheSourcesIsAnError() throws IOException {
        Files.writeString(folder.resolve("A.java"), "a\nb\n");
        assertThrows(
                IllegalStateException.class, () -> PlantedBug.read("x", BUG).plant(List.of(folder)));
    }

    @Test
    void patchThatMatchesTwiceIsAnError() throws IOException {
        Files.writeString(folder.resolve("A.java"), "    one();\n    one();\n");
        assertThrows(
                IllegalStateException.class, () -> PlantedBug.read("x", BUG).plant(List.of(folder)));
    }

    @Test
    void everyPlantedBugAppliesToTheSourcesAndCompiles() throws IOException {
        Path home = Path.of(System.getProperty("huck.home"));
        PlantedBugRunner run = new PlantedBugRunner(home, 1, System.out);
        List<PlantedBug> bugs = PlantedBug.all(home.resolve("testing/simulator/src/planted"));
        assertTrue(bugs.size() >= 12, () -> "only " + bugs.size());
        for (PlantedBug bug : bugs) {
            assertTrue(run.compile(bug).size() >= 1, bug::name);
        }
    }

    @Test
    void plantedBugTakesEffectInItsOwnClassLoader() throws IOException {
        PlantedBugRunner run = new PlantedBugRunner(Path.of(System.getProperty("huck.home")), 1, System.out);
        String violation = run.plant("vote-not-persisted")
                .run(SimulationRunSpec.of(1), null)
                .get(0);
        assertTrue(violation.contains("votes are durable"), violation);
    }

    @Test
    void modelCheckerFindsPlantedBugs() throws IOException {
        PlantedBugModelCheck search = new PlantedBugModelCheck(Path.of(System.getProperty("huck.home")), System.out);
        for (String bug : List.of("vote-not-persisted", "commit-old-term", "learner-counted", "no-log-matching")) {
            assertTrue(search.run(bug), bug);
        }
    }
}
