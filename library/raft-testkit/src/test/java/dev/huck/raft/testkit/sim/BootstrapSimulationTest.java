package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates the bootstrap of clusters under faults. To run more seeds, set {@code -Dhuck.forming.seeds=10000}. */
@Tag("ci")
class BootstrapSimulationTest {
    private static final long FIRST = Long.getLong("huck.forming.first", 1);
    private static final long SEEDS = Long.getLong("huck.forming.seeds", 150);

    @Test
    void emptyNodesBootstrapExactlyOneClusterDespiteFaults() throws IOException {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            run(seed);
        }
    }

    private static void run(long seed) throws IOException {
        String wrong = new BootstrapSimulation(seed, null).run();
        if (wrong != null) {
            List<String> trace = new ArrayList<>();
            new BootstrapSimulation(seed, trace::add).run();
            fail("seed " + seed + ": " + wrong + "; see "
                    + Files.write(Path.of("target", "forming-" + seed + ".txt"), trace));
        }
    }
}
