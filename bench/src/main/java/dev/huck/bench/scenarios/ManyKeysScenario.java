package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures how much more CPU time a SET takes with ten million keys than with a thousand, on Huck and on redis-server.
 */
final class ManyKeysScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;
    private static final SetCommandLoad FEW = SetCommandLoad.BASE.withKeys(1_000);
    private static final long MANY = 10_000_000;
    /** The memory per key that three nodes and a redis-server need together. */
    private static final long BYTES_PER_KEY = 2_000;

    @Override
    public String name() {
        return "keys";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        SetCommandLoad many = SetCommandLoad.BASE.withKeys(context.isQuick() ? MANY / 10 : MANY);
        long megabytes = many.keys() * BYTES_PER_KEY / (1 << 20);
        if (BenchmarkHost.availableMb() < megabytes) {
            throw new ScenarioSkippedException(
                    "%,d keys on three nodes and a redis-server need %,d MB of memory, but only %,d are free"
                            .formatted(many.keys(), megabytes, BenchmarkHost.availableMb()));
        }
        try (RedisBaselineServer redis = context.redis();
                BenchmarkedHuckCluster huck = context.largeCluster()) {
            // The warm-up is longer than in other scenarios, because a JVM that is still getting faster would hide the
            // cost of more keys.
            FEW.warmUp(huck, context.seconds(90));
            CpuTimePerSet few = CpuTimePerSet.measure(context, FEW, huck, redis);
            many.fill(redis);
            many.fill(huck);
            many.warmUp(huck, context.seconds(30));
            CpuTimePerSet more = CpuTimePerSet.measure(context, many, huck, redis);

            findings.accept(ScenarioResult.of(
                            "CPU time per SET with %,d keys, relative to %,d keys, compared with redis-server"
                                    .formatted(many.keys(), FEW.keys()),
                            more.huck() / few.huck(),
                            "×")
                    .withBaseline(more.redis() / few.redis())
                    .atMost(1.2));
            findings.accept(
                    ScenarioResult.of("CPU time per SET", more.huck(), "µs").withBaseline(more.redis()));
        }
    }

    /** The median CPU time per SET on Huck and on redis-server, in microseconds. */
    private record CpuTimePerSet(double huck, double redis) {
        static CpuTimePerSet measure(
                BenchmarkScenarioContext context,
                SetCommandLoad sets,
                BenchmarkedHuckCluster huck,
                RedisBaselineServer redis)
                throws IOException {
            RepeatedMeasurements ofHuck = new RepeatedMeasurements();
            RepeatedMeasurements ofRedis = new RepeatedMeasurements();
            for (int i = 0; i < ROUNDS; i++) {
                ofRedis.add(sets.cpuMicrosPerSet(redis, context.seconds(10)));
                ofHuck.add(sets.cpuMicrosPerSet(huck, context.seconds(10)));
            }
            return new CpuTimePerSet(ofHuck.median(), ofRedis.median());
        }
    }
}
