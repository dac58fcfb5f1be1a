package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.RespCommandProtocol;
import dev.huck.bench.scenarios.support.AlternatingLoads;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.bench.scenarios.support.ShardLayout;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Compares two shards on one node with one shard, under scripts that keep the processor busy. */
final class ShardScriptsScenario implements BenchmarkScenario {
    private static final SetCommandLoad CLIENTS = SetCommandLoad.BASE.withConnections(16, 4);
    private static final int ROUNDS = 5;
    private static final double ROUND_SECONDS = 0.8;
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
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster one = context.cluster(1, "--shards", "1");
                BenchmarkedHuckCluster two = context.cluster(1, "--shards", "2")) {
            new ShardLayout(one, 1).awaitSettled();
            new ShardLayout(two, 2).awaitSettled();
            List<AlternatingLoads.Load> loads = List.of(scripts(one), scripts(two));
            AlternatingLoads.measure(1, context.seconds(WARM_UP_SECONDS), loads);
            List<AlternatingLoads.Medians> medians =
                    AlternatingLoads.measure(ROUNDS, context.seconds(ROUND_SECONDS), loads);
            findings.accept(ScenarioResult.of(
                            "busy scripts, two shards against one",
                            medians.get(1).rate(),
                            "/s")
                    .withBaseline(medians.get(0).rate())
                    .atLeast(1.6));
        }
    }

    private static AlternatingLoads.Load scripts(BenchmarkedHuckCluster cluster) {
        SplittableRandom random = new SplittableRandom();
        LoadProtocol calls = RespCommandProtocol.of(
                () -> random.nextLong(CLIENTS.keys()), "EVAL", SCRIPT, "1", "sum:" + RespCommandProtocol.NUMBER);
        return seconds ->
                LoadGenerator.run(CLIENTS.spec(cluster.addresses(), seconds), calls, cluster.resourceMonitor());
    }
}
