package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.PerTargetProtocol;
import dev.huck.bench.scenarios.support.AlternatingLoads;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.bench.scenarios.support.ShardLayout;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Compares three shards, at both ports, with one group. Then optionally uses the warm clusters to measure the {@link ShardCosts}. */
final class ShardThroughputScenario implements BenchmarkScenario {
    private static final SetCommandLoad SETS = SetCommandLoad.BASE;
    private static final int SHARDS = 3;

    @Override
    public String name() {
        return "shards";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster plain = context.cluster(3)) {
            try (BenchmarkedHuckCluster sharded = context.cluster(3, "--shards", "" + SHARDS)) {
                ShardLayout layout = new ShardLayout(sharded, SHARDS);
                layout.awaitSettled();
                List<LoadProtocol> sets = layout.setsByShard(SETS);
                compare(context, plain, layout, new PerTargetProtocol(sets), findings);
                if (context.plan().isBrief()) {
                    return;
                }
                ShardCosts.measureCommands(context, layout, sets.get(0), findings);
            }
            ShardCosts.measureIdleMembers(context, plain, findings);
        }
    }

    private static void compare(
            BenchmarkScenarioContext context,
            BenchmarkedHuckCluster plain,
            ShardLayout layout,
            LoadProtocol sets,
            Consumer<ScenarioResult> findings)
            throws IOException {
        BenchmarkedHuckCluster sharded = layout.cluster();
        AlternatingLoads.Load oneGroup =
                seconds -> LoadGenerator.run(SETS.spec(List.of(plain.address()), seconds), plain.resourceMonitor());
        AlternatingLoads.Load clusterPort = seconds -> {
            List<String> leaders = layout.leaders().stream()
                    .map(HuckNodeProcess::clusterAddress)
                    .toList();
            return LoadGenerator.run(SETS.spec(leaders, seconds), sets, sharded.resourceMonitor());
        };
        AlternatingLoads.Load usualPort =
                seconds -> LoadGenerator.run(SETS.spec(sharded.addresses(), seconds), sharded.resourceMonitor());
        List<AlternatingLoads.Load> loads = List.of(oneGroup, clusterPort, usualPort);
        AlternatingLoads.measure(2, context.plan().warmUp() / 2, loads);
        List<AlternatingLoads.Medians> medians =
                AlternatingLoads.measure(context.plan().rounds(), context.plan().seconds(), loads);
        findings.accept(
                ScenarioResult.of("three shards, cluster port", medians.get(1).rate(), "SET/s")
                        .withBaseline("one group", medians.get(0).rate())
                        .atLeast(0.8));
        findings.accept(
                ScenarioResult.of("three shards, usual port", medians.get(2).rate(), "SET/s")
                        .withBaseline("one group", medians.get(0).rate())
                        .atLeast(0.55));
        findings.accept(ScenarioResult.of(
                        "CPU time per SET, cluster port", medians.get(1).cpuMicros(), "µs")
                .withBaseline("one group", medians.get(0).cpuMicros()));
        findings.accept(
                ScenarioResult.of("CPU time per SET, usual port", medians.get(2).cpuMicros(), "µs")
                        .withBaseline("one group", medians.get(0).cpuMicros()));
    }
}
