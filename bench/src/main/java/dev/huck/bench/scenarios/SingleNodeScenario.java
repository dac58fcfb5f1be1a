package dev.huck.bench.scenarios;

import static dev.huck.bench.load.protocol.LoadOperationMix.GET;
import static dev.huck.bench.load.protocol.LoadOperationMix.RATE_LIMITER;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET;
import static dev.huck.bench.load.protocol.LoadOperationMix.ZADD;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Compares one node with one redis-server that syncs every write. The servers take turns. */
final class SingleNodeScenario implements BenchmarkScenario {
    private static final List<ComparedLoad> LOADS = List.of(
            new ComparedLoad("one node: SET", SET, 1, 1),
            new ComparedLoad("one node: SET", SET, 16, 1.3),
            new ComparedLoad("one node: GET", GET, 1, 0.9),
            new ComparedLoad("one node: GET", GET, 16, 0.9));

    private static final List<ComparedLoad> OPTIONAL_LOADS = List.of(
            new ComparedLoad("one node: ZADD into one set", ZADD, 16, ComparedLoad.NO_GOAL),
            new ComparedLoad("one node: a rate limiter by EVAL", RATE_LIMITER, 16, ComparedLoad.NO_GOAL));

    @Override
    public String name() {
        return "single";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        MeasurementPlan plan = context.plan();
        List<ComparedLoad> loads = new ArrayList<>(LOADS);
        if (!plan.isBrief()) {
            loads.addAll(OPTIONAL_LOADS);
        }
        try (RedisBaselineServer redis = context.redis();
                BenchmarkedHuckCluster huck = context.cluster(1)) {
            SetCommandLoad.BASE.fill(redis);
            SetCommandLoad.BASE.fill(huck);
            ComparedLoad.warmUp(loads.stream().map(load -> load.on(huck)).toList(), plan.warmUp());
            for (ComparedLoad load : loads) {
                load.compare(plan, load.on(huck), "one Redis", load.on(redis), findings);
            }
        }
    }
}
