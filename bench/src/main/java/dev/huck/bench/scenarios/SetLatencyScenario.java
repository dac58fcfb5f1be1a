package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HostBaselines;
import dev.huck.bench.load.LoadResult.Latency;
import dev.huck.bench.report.PerformanceMetrics;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the latency of one client's sequential SETs, and compares it with the host's minimum time for the disk
 * writes and round trips involved.
 */
final class SetLatencyScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;

    @Override
    public String name() {
        return "latency";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        SetCommandLoad one = SetCommandLoad.BASE.withConnections(1, 1);
        HostBaselines baselines = new HostBaselines();
        List<Latency> latencies = new ArrayList<>();
        try (BenchmarkedHuckCluster cluster = context.cluster(3)) {
            one.warmUp(cluster, context.seconds(30));
            for (int i = 0; i < ROUNDS; i++) {
                Path folder = Files.createDirectories(context.folder().resolve("baseline" + i));
                baselines.measure(folder);
                latencies.add(one.run(cluster, context.seconds(10)).latency());
            }
        }
        findings.accept(ScenarioResult.of(
                        "median, compared with two appends and two round trips",
                        PerformanceMetrics.median(latencies, Latency::p50),
                        "µs")
                .withBaseline(baselines.twoAppendsAndRoundTrips())
                .atMost(1));
        findings.accept(ScenarioResult.of("99th percentile", PerformanceMetrics.median(latencies, Latency::p99), "µs"));
    }
}
