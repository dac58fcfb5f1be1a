package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.load.ResourceUsage;
import dev.huck.bench.scenarios.support.ScenarioContext;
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
    public void run(ScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (HuckCluster cluster = context.cluster(3)) {
            ScenarioContext.sleep(SETTLE_SECONDS);
            double seconds = context.seconds(SECONDS);
            ResourceUsage usage = ScenarioContext.measureIdle(cluster, seconds);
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
