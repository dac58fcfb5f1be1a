package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.RespCommandProtocol;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.bench.scenarios.support.ShardLayout;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/** Compares two shards on one node with one shard, under scripts that keep the processor busy. */
final class ShardScriptsScenario implements ComparingScenario {
    private static final SetCommandLoad CLIENTS = SetCommandLoad.BASE.withConnections(16, 4);
    private static final double WARM_UP_SECONDS = 5;
    private static final String SCRIPT =
            """
            local sum = 0
            for i = 1, 20000 do sum = (sum + i * i) % 1009 end
            return redis.call('SET', KEYS[1], sum)""";

    @Override
    public String name() {
        return "shard-scripts";
    }

    @Override
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        try (BenchmarkedHuckCluster one = turns.start(() -> context.pausableCluster(1, "--shards", "1"))) {
            new ShardLayout(one, 1).awaitSettled();
            try (BenchmarkedHuckCluster two = turns.start(() -> context.pausableCluster(1, "--shards", "2"))) {
                new ShardLayout(two, 2).awaitSettled();
                turns.warmUp(List.of(scripts(one), scripts(two)), context.seconds(WARM_UP_SECONDS));
                results.compare(
                        turns,
                        new Subject("busy scripts, two shards", "one shard").rateAtLeast(1.6),
                        scripts(two),
                        scripts(one));
            }
        }
    }

    private static BenchmarkSubject scripts(BenchmarkedHuckCluster cluster) {
        SplittableRandom random = new SplittableRandom();
        LoadProtocol calls = RespCommandProtocol.of(
                () -> random.nextLong(CLIENTS.keys()), "EVAL", SCRIPT, "1", "sum:" + RespCommandProtocol.NUMBER);
        return new BenchmarkSubject(cluster, seconds -> LoadGenerator.run(
                        CLIENTS.spec(cluster.addresses(), seconds), calls, cluster.resourceMonitor())
                .slice());
    }
}
