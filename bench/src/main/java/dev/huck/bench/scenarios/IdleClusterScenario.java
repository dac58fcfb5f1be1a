package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.load.ResourceUsage;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures the CPU time and memory of three nodes that receive no requests. */
final class IdleClusterScenario implements BenchmarkScenario {
    private static final double SETTLE_SECONDS = 10;
    private static final double SECONDS = 60;
    private static final double MICROS_PER_PERCENT = 1e4;

    @Override
    public String name() {
        return "idle";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.cluster(3)) {
            BenchmarkScenarioContext.sleep(SETTLE_SECONDS);
            double seconds = context.seconds(SECONDS);
            ResourceUsage usage = BenchmarkScenarioContext.measureIdle(cluster, seconds);
            double micros = usage.servers().stream()
                    .mapToDouble(ProcessResourceUsage::micros)
                    .max()
                    .orElseThrow();
            findings.accept(
                    ScenarioResult.of("CPU of the busiest node", micros / seconds / MICROS_PER_PERCENT, "% of a core")
                            .atMost(0.7));
            findings.accept(MemoryUsageScenario.anonymousMemory("anonymous memory of the largest node", usage)
                    .atMost(60));
        }
    }
}
