package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.SnapshotAfterSnapshot;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Compares SET latency while the leader continuously takes snapshots of a million keys with the latency without
 * snapshots.
 */
final class Snapshots implements Scenario {
    private static final int ROUNDS = 5;

    @Override
    public String name() {
        return "snapshot";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        Sets sets = Sets.BASE.over(1_000_000);
        // Disables automatic snapshots, so that only the requested snapshots are taken.
        try (HuckCluster cluster = stage.cluster(3, "--snapshot-every", "1000gb")) {
            sets.fill(cluster);
            sets.settle(cluster, stage.seconds(30));
            double most = sets.run(cluster, stage.seconds(20)).perSecond();
            Sets half = sets.at(most / 2);
            Rounds without = new Rounds();
            Rounds with = new Rounds();
            int taken = 0;
            for (int i = 0; i < ROUNDS; i++) {
                without.add(p99(half, cluster, stage));
                try (SnapshotAfterSnapshot running = new SnapshotAfterSnapshot(cluster.leader())) {
                    with.add(p99(half, cluster, stage));
                    taken += running.end();
                }
            }
            findings.accept(Finding.of("99th percentile at half the maximum rate", with.median(), "µs")
                    .beside(without.median())
                    .atMost(2));
            findings.accept(Finding.of("half the maximum rate", most / 2, "SET/s"));
            findings.accept(Finding.of("snapshots taken meanwhile", taken, ""));
        }
    }

    private static double p99(Sets sets, HuckCluster cluster, Stage stage) throws IOException {
        return sets.run(cluster, stage.seconds(20)).latency().p99();
    }
}
