package dev.huck.simulator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.simulator.cli.HuckSimTest.CliResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the cases in which the simulator once found a bug, which are listed in {@code failed-runs.txt}. */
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
    void recordedRunReachesItsCaseAndViolatesNothing(String run) {
        assertTrue(run.matches("--seed .* --reach \\S+"), "a recorded run must end with --reach and its marks");
        CliResult result = HuckSimTest.run(run.split(" +"));
        assertTrue(result.last().contains(" violations=0 "), () -> String.join("\n", result.lines()));
        String search = (run.contains("--groups") ? "--groups " : "") + run.substring(run.indexOf("--reach"));
        assertEquals(
                0,
                result.code(),
                () -> "the run no longer reaches its case. Find another seed S with bin/huck-sim --seeds 5000 " + search
                        + ", and replace the line by the output of bin/huck-sim --seed S --shrink " + search);
    }
}
