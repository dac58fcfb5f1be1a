package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.IntervalThroughput;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures throughput while a fourth node joins a cluster under load and receives a million keys as a snapshot. */
final class NodeJoinScenario implements BenchmarkScenario {
    @Override
    public String name() {
        return "join";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        SetCommandLoad sets = SetCommandLoad.BASE.withKeys(1_000_000);
        try (BenchmarkedHuckCluster cluster = context.cluster(3)) {
            sets.fill(cluster);
            sets.warmUp(cluster, context.seconds(30));
            double before = sets.run(cluster, context.seconds(20)).perSecond();

            HuckNodeProcess node = cluster.add();
            IntervalThroughput joining = IntervalThroughput.until(sets, cluster, cluster::hasLeaderAndAllVoters);
            if (cluster.leader().stat("sent_install_snapshot") == 0) {
                throw new IOException("the new node received no snapshot");
            }
            cluster.remove(node);

            double undisturbed =
                    (before + sets.run(cluster, context.seconds(20)).perSecond()) / 2;
            findings.accept(ScenarioResult.of("while the new node joins", joining.perSecond(), "SET/s")
                    .withBaseline(undisturbed)
                    .atLeast(0.8));
            findings.accept(ScenarioResult.of("time until it is a voter", joining.seconds(), "s"));
        }
    }
}
