package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.load.ProcessUse;
import dev.huck.bench.load.Usage;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures the CPU time and memory of three nodes that receive no requests. */
final class Idle implements Scenario {
    private static final double CALM_SECONDS = 10;
    private static final double SECONDS = 60;
    private static final double MICROS_A_PERCENT = 1e4;

    @Override
    public String name() {
        return "idle";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        try (HuckCluster cluster = stage.cluster(3)) {
            Stage.rest(CALM_SECONDS);
            double seconds = stage.seconds(SECONDS);
            Usage usage = Stage.alone(cluster, seconds);
            double micros = usage.servers().stream()
                    .mapToDouble(ProcessUse::micros)
                    .max()
                    .orElseThrow();
            findings.accept(Finding.of("CPU of the busiest node", micros / seconds / MICROS_A_PERCENT, "% of a core")
                    .atMost(0.7));
            findings.accept(Memory.anonymous("anonymous memory of the largest node", usage)
                    .atMost(60));
        }
    }
}
