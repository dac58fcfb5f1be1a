package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.bench.scenarios.support.ShardLayout;
import dev.huck.harness.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Adds three nodes to three with six shards, and rebalances, under half of the load that the three nodes can serve. */
final class ShardGrowthScenario implements BenchmarkScenario {
    private static final SetCommandLoad SETS = SetCommandLoad.BASE;
    private static final int SHARDS = 6;
    private static final double FULL_LOAD_SECONDS = 3;
    private static final double WARM_UP_SECONDS = 12;
    private static final double UNDISTURBED_SECONDS = 3;

    @Override
    public String name() {
        return "shard-growth";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.cluster(3, "--shards", "" + SHARDS)) {
            ShardLayout layout = new ShardLayout(cluster, SHARDS);
            layout.awaitSettled();
            List<String> targets = cluster.addresses();
            fullRate(cluster, context.seconds(WARM_UP_SECONDS));
            double rate = fullRate(cluster, context.seconds(FULL_LOAD_SECONDS));
            SetCommandLoad half = SETS.withRate(rate / 2);
            LoadResult before = LoadGenerator.runUntil(
                    half.spec(targets, context.seconds(UNDISTURBED_SECONDS)), () -> false, cluster.resourceMonitor());
            findings.accept(ScenarioResult.of("half load", rate / 2, "SET/s"));
            findings.accept(ScenarioResult.of(
                    "slowest write, undisturbed", before.latency().max() / 1e3, "ms"));

            ResourceMonitor monitor = cluster.resourceMonitor();
            long begin = System.nanoTime();
            CompletableFuture<Long> grown =
                    CompletableFuture.supplyAsync(() -> grow(layout), task -> new Thread(task, "growth").start());
            try {
                LoadSpec load = half.spec(targets, (double) Await.TIMEOUT.toSeconds());
                report(LoadGenerator.runUntil(load, grown::isDone, monitor), before, findings);
                findings.accept(ScenarioResult.of("until six nodes are balanced", (grown.join() - begin) / 1e9, "s"));
            } catch (CompletionException e) {
                throw new IOException("the cluster has not grown: " + e.getCause(), e);
            } finally {
                grown.exceptionally(failure -> 0L)
                        .join(); // The thread must start no node after the cluster has stopped.
            }
        }
    }

    /** Returns the time at which the replicas and leaders were balanced. */
    private static long grow(ShardLayout layout) {
        try {
            for (int i = 0; i < 3; i++) {
                BenchmarkedHuckCluster cluster = layout.cluster();
                cluster.add();
                Await.retrying("further node", () -> cluster.hasLeaderAndAllVoters() ? cluster : null);
            }
            layout.rebalance();
            return System.nanoTime();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void report(LoadResult during, LoadResult before, Consumer<ScenarioResult> findings) {
        String first = during.firstError() == null ? "" : ", first " + during.firstError();
        findings.accept(ScenarioResult.of(
                        "errors while three nodes become six" + first,
                        (double) (during.errors() + during.unanswered()),
                        "")
                .atMost(0));
        findings.accept(
                ScenarioResult.of("slowest write meanwhile", during.latency().max() / 1e3, "ms")
                        .atMost(500));
        findings.accept(
                ScenarioResult.of("99th percentile meanwhile", during.latency().p99() / 1e3, "ms")
                        .withBaseline(before.latency().p99() / 1e3));
    }

    private static double fullRate(BenchmarkedHuckCluster cluster, double seconds) throws IOException {
        LoadSpec load = SETS.spec(cluster.addresses(), seconds);
        return Await.retrying("load without errors", () -> LoadGenerator.run(load, cluster.resourceMonitor()))
                .perSecond();
    }
}
