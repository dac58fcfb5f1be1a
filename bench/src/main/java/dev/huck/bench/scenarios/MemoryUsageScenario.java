package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.load.ResourceUsage;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures the memory that three nodes use for a million values. */
final class MemoryUsageScenario implements BenchmarkScenario {
    private static final SetCommandLoad MILLION = SetCommandLoad.BASE.withKeys(1_000_000);
    private static final double SECONDS = 60;

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.cluster(3)) {
            MILLION.fill(cluster);
            ResourceUsage filled = BenchmarkScenarioContext.measureIdle(cluster, 1);
            findings.accept(anonymousMemory("anonymous memory of the largest node, 1 million values", filled)
                    .atMost(400));
            double mapped = filled.servers().stream()
                    .mapToDouble(use -> use.rssMb() - use.anonymousMb())
                    .max()
                    .orElseThrow();
            findings.accept(ScenarioResult.of("its mapped files, which the operating system may evict", mapped, "MB"));
            double seconds = context.seconds(SECONDS);
            ResourceUsage overwritten = MILLION.run(cluster, seconds).usage();
            findings.accept(
                    anonymousMemory("anonymous memory after another %.0f s of SETs".formatted(seconds), overwritten));
        }
    }

    static ScenarioResult anonymousMemory(String what, ResourceUsage usage) {
        return ScenarioResult.of(
                what,
                usage.servers().stream()
                        .mapToDouble(ProcessResourceUsage::anonymousMb)
                        .max()
                        .orElseThrow(),
                "MB");
    }
}
