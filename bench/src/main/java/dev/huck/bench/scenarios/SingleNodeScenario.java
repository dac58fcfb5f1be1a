package dev.huck.bench.scenarios;

import static dev.huck.bench.load.protocol.LoadOperationMix.GET;
import static dev.huck.bench.load.protocol.LoadOperationMix.RATE_LIMITER;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET;
import static dev.huck.bench.load.protocol.LoadOperationMix.ZADD;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Compares one node with one redis-server that syncs every write. */
final class SingleNodeScenario implements ComparingScenario {
    private record Row(ComparedLoad load, Subject subject) {
        Row(String name, LoadOperationMix command, int pipeline, double goal) {
            this(
                    new ComparedLoad(command, pipeline),
                    new Subject("one node: " + name + ", pipeline " + pipeline, "one Redis").rateAtLeast(goal));
        }
    }

    private static final List<Row> ROWS = List.of(
            new Row("SET", SET, 1, 1),
            new Row("SET", SET, 16, 1.2),
            new Row("GET", GET, 1, 1),
            new Row("GET", GET, 16, 1));
    private static final List<Row> OPTIONAL_ROWS = List.of(
            new Row("ZADD into one set", ZADD, 16, Double.NEGATIVE_INFINITY),
            new Row("a rate limiter by EVAL", RATE_LIMITER, 16, Double.NEGATIVE_INFINITY));

    @Override
    public String name() {
        return "single";
    }

    @Override
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        List<Row> rows = new ArrayList<>(ROWS);
        if (!context.plan().isBrief()) {
            rows.addAll(OPTIONAL_ROWS);
        }
        try (RedisBaselineServer redis = turns.start(context::redis);
                BenchmarkedHuckCluster huck = turns.start(() -> context.pausableCluster(1))) {
            SetCommandLoad.BASE.fill(huck);
            turns.switchTo(redis);
            SetCommandLoad.BASE.fill(redis);
            turns.warmUp(
                    rows.stream().map(row -> row.load.on(huck)).toList(),
                    context.plan().warmUp() / rows.size());
            for (Row row : rows) {
                results.compare(turns, row.subject, row.load.on(huck), row.load.on(redis));
            }
        }
    }
}
