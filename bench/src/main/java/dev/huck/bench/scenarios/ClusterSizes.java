package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Measures the throughput and CPU time of clusters of three, five and seven nodes on this host. */
final class ClusterSizes implements Scenario {
    @Override
    public String name() {
        return "nodes";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        for (int size : List.of(3, 5, 7)) {
            try (HuckCluster cluster = stage.cluster(size)) {
                Sets.BASE.settle(cluster, stage.seconds(30));
                LoadResult result = Sets.BASE.run(cluster, stage.seconds(20));
                findings.accept(Finding.of(size + " nodes", result.perSecond(), "SET/s"));
                findings.accept(Finding.of(
                        size + " nodes: CPU time per SET, all nodes",
                        result.usage().serverMicros(),
                        "µs"));
            }
        }
    }
}
