package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reruns the simulation runs that once found a bug, which are listed in {@code failed-runs.txt}. */
@Tag("ci")
class RegressionSeedsTest {
    static List<String> runs() throws IOException {
        try (InputStream in = RegressionSeedsTest.class.getResourceAsStream("failed-runs.txt")) {
            assertNotNull(in);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("runs")
    void runThatOnceFoundABugPasses(String run) {
        assertNull(
                new Simulation(SimulationRunSpec.parse(run), null).run().violation(),
                () -> "replay it: bin/huck-sim " + run + " --trace");
    }
}
