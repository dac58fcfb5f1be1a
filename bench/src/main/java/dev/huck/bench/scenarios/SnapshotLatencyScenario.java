package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ContinuousSnapshotter;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Compares SET latency while the leader continuously takes snapshots of a million keys with the latency without
 * snapshots.
 */
final class SnapshotLatencyScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;

    @Override
    public String name() {
        return "snapshot";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        SetCommandLoad sets = SetCommandLoad.BASE.withKeys(1_000_000);
        // Disables automatic snapshots, so that only the requested snapshots are taken.
        try (BenchmarkedHuckCluster cluster = context.cluster(3, "--snapshot-every", "1000gb")) {
            sets.fill(cluster);
            sets.warmUp(cluster, context.seconds(30));
            double maxRate = sets.run(cluster, context.seconds(20)).perSecond();
            SetCommandLoad half = sets.withRate(maxRate / 2);
            RepeatedMeasurements without = new RepeatedMeasurements();
            RepeatedMeasurements with = new RepeatedMeasurements();
            int taken = 0;
            for (int i = 0; i < ROUNDS; i++) {
                without.add(p99(half, cluster, context));
                try (ContinuousSnapshotter running = new ContinuousSnapshotter(cluster.leader())) {
                    with.add(p99(half, cluster, context));
                    taken += running.end();
                }
            }
            findings.accept(ScenarioResult.of("99th percentile at half the maximum rate", with.median(), "µs")
                    .withBaseline(without.median())
                    .atMost(2));
            findings.accept(ScenarioResult.of("half the maximum rate", maxRate / 2, "SET/s"));
            findings.accept(ScenarioResult.of("snapshots taken meanwhile", taken, ""));
        }
    }

    private static double p99(SetCommandLoad sets, BenchmarkedHuckCluster cluster, BenchmarkScenarioContext context)
            throws IOException {
        return sets.run(cluster, context.seconds(20)).latency().p99();
    }
}
