package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Measures the throughput and CPU time of clusters of three, five and seven nodes on this host. */
final class ClusterSizeScenario implements BenchmarkScenario {
    @Override
    public String name() {
        return "nodes";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        for (int size : List.of(3, 5, 7)) {
            try (BenchmarkedHuckCluster cluster = context.cluster(size)) {
                SetCommandLoad.BASE.warmUp(cluster, context.seconds(30));
                LoadResult result = SetCommandLoad.BASE.run(cluster, context.seconds(20));
                findings.accept(ScenarioResult.of(size + " nodes", result.perSecond(), "SET/s"));
                findings.accept(ScenarioResult.of(
                        size + " nodes: CPU time per SET, all nodes",
                        result.usage().serverMicros(),
                        "µs"));
            }
        }
    }
}
