package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.Baselines;
import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.load.LoadResult.Latency;
import dev.huck.bench.report.Figures;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Stage;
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
final class SetLatency implements Scenario {
    private static final int ROUNDS = 5;

    @Override
    public String name() {
        return "latency";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        Sets one = Sets.BASE.through(1, 1);
        Baselines baselines = new Baselines();
        List<Latency> latencies = new ArrayList<>();
        try (HuckCluster cluster = stage.cluster(3)) {
            one.settle(cluster, stage.seconds(30));
            for (int i = 0; i < ROUNDS; i++) {
                Path folder = Files.createDirectories(stage.folder().resolve("baseline" + i));
                baselines.measure(folder);
                latencies.add(one.run(cluster, stage.seconds(10)).latency());
            }
        }
        findings.accept(Finding.of(
                        "median, compared with two appends and two round trips",
                        Figures.median(latencies, Latency::p50),
                        "µs")
                .beside(baselines.twoAppendsAndRoundTrips())
                .atMost(1));
        findings.accept(Finding.of("99th percentile", Figures.median(latencies, Latency::p99), "µs"));
    }
}
