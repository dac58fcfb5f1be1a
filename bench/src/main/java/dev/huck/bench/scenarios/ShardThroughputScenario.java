package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.PerTargetProtocol;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.bench.scenarios.support.ShardLayout;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Compares three shards, at both ports, with one group. Then optionally measures the {@link ShardCosts}. */
final class ShardThroughputScenario implements ComparingScenario {
    private static final SetCommandLoad SETS = SetCommandLoad.BASE;
    private static final int SHARDS = 3;

    /** The election timeout covers only one turn of the other cluster, because a move of a leader may wait for it. */
    private static final String[] SHARDED = {
        "--shards", "" + SHARDS, "--election-timeout-min", "6s", "--election-timeout-max", "7s"
    };

    @Override
    public String name() {
        return "shards";
    }

    @Override
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        try (BenchmarkedHuckCluster plain = turns.start(() -> context.pausableCluster(3));
                BenchmarkedHuckCluster sharded = turns.start(() -> context.cluster(3, SHARDED))) {
            ShardLayout layout = new ShardLayout(sharded, SHARDS);
            layout.awaitSettled();
            LoadProtocol sets = new PerTargetProtocol(layout.setsByShard(SETS));
            // If a shard's leader changes, the load fails with MOVED.
            List<HuckNodeProcess> masters = layout.leaders();
            List<String> leaders = IntStream.range(0, SHARDS)
                    .mapToObj(shard -> masters.get(shard).clusterAddress(shard))
                    .toList();
            BenchmarkSubject oneGroup = new ComparedLoad(LoadOperationMix.SET, SETS.pipeline()).on(plain);
            BenchmarkSubject clusterPort = new BenchmarkSubject(
                    sharded,
                    seconds -> LoadGenerator.run(SETS.spec(leaders, seconds), sets, sharded.resourceMonitor())
                            .slice());
            BenchmarkSubject usualPort = new BenchmarkSubject(
                    sharded,
                    seconds -> LoadGenerator.run(SETS.spec(sharded.addresses(), seconds), sharded.resourceMonitor())
                            .slice());
            turns.warmUp(
                    List.of(oneGroup, clusterPort, oneGroup, usualPort),
                    context.plan().warmUp() / 2);
            List<List<LoadSlice>> slices = turns.measure(
                    List.of(oneGroup, clusterPort, usualPort), context.plan().seconds());
            results.add(
                    new Subject("three shards, cluster port", "one group").rateAtLeast(0.8),
                    slices.get(1),
                    slices.get(0));
            results.add(new Subject("three shards, usual port", "one group"), slices.get(2), slices.get(0));
        }
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        ComparingScenario.super.run(context, findings);
        if (context.plan().isBrief()) {
            return;
        }
        // The cost of an idle member depends on the election timeout, so these clusters have the default.
        try (BenchmarkedHuckCluster sharded = context.cluster(3, "--shards", "" + SHARDS)) {
            ShardLayout layout = new ShardLayout(sharded, SHARDS);
            layout.awaitSettled();
            SETS.warmUp(sharded, context.plan().warmUp());
            ShardCosts.measureCommands(context, layout, layout.setsByShard(SETS).get(0), findings);
        }
        try (BenchmarkedHuckCluster plain = context.cluster(3)) {
            SETS.warmUp(plain, context.plan().warmUp());
            ShardCosts.measureIdleMembers(context, plain, findings);
        }
    }
}
