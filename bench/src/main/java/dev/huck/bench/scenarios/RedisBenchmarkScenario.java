package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ExternalPrograms;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs the default tests of {@code redis-benchmark} with pipelines of 16, alternating between three Huck nodes and
 * redis-server.
 */
final class RedisBenchmarkScenario implements BenchmarkScenario {
    private static final int ROUNDS = 3;
    private static final String SHORT_REPLIES =
            "ping,set,get,incr,lpush,rpush,lpop,rpop,sadd,hset,spop,zadd,zpopmin,mset";

    @Override
    public String name() {
        return "commands";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (RedisBaselineServer redis = context.redis();
                BenchmarkedHuckCluster huck = context.cluster(3)) {
            for (int i = 0; i < (context.isQuick() ? 1 : 2); i++) {
                round(context, huck, new LinkedHashMap<>()); // Warms up the JIT compiler.
            }
            Map<String, RepeatedMeasurements> ofHuck = new LinkedHashMap<>();
            Map<String, RepeatedMeasurements> ofRedis = new LinkedHashMap<>();
            for (int i = 0; i < ROUNDS; i++) {
                round(context, redis, ofRedis);
                round(context, huck, ofHuck);
            }
            RepeatedMeasurements ratios = new RepeatedMeasurements();
            ofRedis.forEach((test, baseline) -> {
                double rate =
                        ofHuck.getOrDefault(test, new RepeatedMeasurements()).median();
                findings.accept(ScenarioResult.of(test, rate, "/s")
                        .withBaseline(baseline.median())
                        .atLeast(0.5));
                ratios.add(rate / baseline.median());
            });
            findings.accept(ScenarioResult.of("the median of these ratios", ratios.median(), "×")
                    .atLeast(0.7));
        }
    }

    private static void round(
            BenchmarkScenarioContext context, ServerUnderTest server, Map<String, RepeatedMeasurements> rates)
            throws IOException {
        ExternalPrograms.redis("redis-cli", server, null, "flushall");
        run(server, SHORT_REPLIES, (long) context.seconds(200_000), rates);
        run(server, "lrange", (long) context.seconds(10_000), rates);
    }

    private static void run(
            ServerUnderTest server, String tests, long requests, Map<String, RepeatedMeasurements> rates)
            throws IOException {
        String printed = ExternalPrograms.redis(
                "redis-benchmark", server, null, "--csv", "-P", "16", "-n", "" + requests, "-t", tests);
        for (String line : printed.split("\n")) {
            String[] cells = line.replace("\"", "").split(",");
            // The LPUSH that prepares LRANGE is too short to be measured.
            if (cells.length > 1 && cells[1].matches("[0-9.]+") && !cells[0].contains("needed")) {
                rates.computeIfAbsent(cells[0].split(" ")[0], test -> new RepeatedMeasurements())
                        .add(Double.parseDouble(cells[1]));
            }
        }
    }
}
