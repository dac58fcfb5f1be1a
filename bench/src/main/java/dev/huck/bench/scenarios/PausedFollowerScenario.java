package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.IntervalThroughput;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures throughput while a follower is paused for a minute, as if its host were suspended, and while the follower
 * catches up.
 */
final class PausedFollowerScenario implements BenchmarkScenario {
    @Override
    public String name() {
        return "pause";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.cluster(3)) {
            SetCommandLoad.BASE.warmUp(cluster, context.seconds(30));
            double before =
                    SetCommandLoad.BASE.run(cluster, context.seconds(20)).perSecond();

            HuckNodeProcess follower = cluster.follower();
            follower.pause();
            double paused =
                    SetCommandLoad.BASE.run(cluster, context.seconds(60)).perSecond();
            long missed = cluster.leader().stat("commit_index");
            follower.resume();
            IntervalThroughput back = IntervalThroughput.until(
                    SetCommandLoad.BASE, cluster, () -> follower.stat("applied_index") >= missed);

            double undisturbed = (before
                            + SetCommandLoad.BASE
                                    .run(cluster, context.seconds(20))
                                    .perSecond())
                    / 2;
            findings.accept(
                    ScenarioResult.of("follower paused for %.0f s".formatted(context.seconds(60)), paused, "SET/s")
                            .withBaseline(undisturbed)
                            .atLeast(0.8));
            findings.accept(ScenarioResult.of("while it catches up", back.perSecond(), "SET/s")
                    .withBaseline(undisturbed)
                    .atLeast(0.8));
            findings.accept(ScenarioResult.of("time to catch up", back.seconds(), "s"));
        }
    }
}
