package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.bench.scenarios.support.PeriodicWriter;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Writes ten million keys in random order to three nodes and overwrites them, at full speed and with default settings,
 * then kills and restarts a node. Rates are compared with those on a tenth of the keys, and a node's memory and restart
 * with those of a redis-server. Overwriting every key, and a fourth node that joins under load, are optional.
 */
final class ManyKeysScenario implements BenchmarkScenario {
    /** The memory per key that four nodes need together. */
    private static final long BYTES_PER_KEY = 1_100;

    private static final Object[] OTHER_WRITE = {"SET", "other", "value"};
    /** How many times longer than a round a load runs that is measured only once. */
    private static final int LONG_RUN_FACTOR = 10;

    private static final double MAX_JOIN_SECONDS = 600;

    @Override
    public String name() {
        return "keys";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        SetCommandLoad many = SetCommandLoad.BASE.withKeys(context.plan().manyKeys());
        context.requireMemory(many.keys() * BYTES_PER_KEY);
        RedisFigures redis = measureRedis(context, many);
        try (BenchmarkedHuckCluster huck = context.cluster(3)) {
            measureWrites(context, many, huck, redis, findings);
            measureRestart(huck, redis, findings);
            if (!context.plan().isBrief()) {
                measureJoin(many, huck, findings);
            }
        }
    }

    private record RedisFigures(double peakMb, double slowestMillis, double restart) {}

    private static RedisFigures measureRedis(BenchmarkScenarioContext context, SetCommandLoad many) throws IOException {
        try (RedisBaselineServer redis = context.redis();
                PeriodicWriter other = new PeriodicWriter(redis.address(), OTHER_WRITE)) {
            redis.enableRewrites();
            many.setEachKey(redis);
            LoadResult overwritten = overwrite(context.plan(), many, redis);
            double slowestMillis = other.stop().slowestMillis();
            redis.awaitRewrite();
            redis.kill();
            long start = System.nanoTime();
            redis.restart();
            return new RedisFigures(peakMb(overwritten), slowestMillis, secondsSince(start));
        }
    }

    private static LoadResult overwrite(MeasurementPlan plan, SetCommandLoad many, ServerUnderTest server)
            throws IOException {
        return plan.isBrief() ? many.run(server, LONG_RUN_FACTOR * plan.seconds()) : many.setEachKey(server);
    }

    private static void measureWrites(
            BenchmarkScenarioContext context,
            SetCommandLoad many,
            BenchmarkedHuckCluster huck,
            RedisFigures redis,
            Consumer<ScenarioResult> findings)
            throws IOException {
        SetCommandLoad fewer = many.withKeys(many.keys() / 10);
        try (StabilityMonitor stability = new StabilityMonitor(huck, OTHER_WRITE)) {
            stability.count(fewer.setEachKey(huck));
            // Without a warm-up, a JVM that is still getting faster would hide the cost of more keys.
            stability.count(fewer.run(huck, context.plan().warmUp()));
            LoadResult few = stability.count(
                    fewer.run(huck, LONG_RUN_FACTOR * context.plan().seconds()));
            LoadResult written = stability.count(many.setEachKey(huck));
            LoadResult overwritten = stability.count(overwrite(context.plan(), many, huck));
            String fewerKeys = "%,d keys".formatted(fewer.keys());
            stability.report("%,d keys".formatted(many.keys()), findings);
            findings.accept(ScenarioResult.of("the slowest write on redis-server", redis.slowestMillis(), "ms"));
            findings.accept(ScenarioResult.of("writing", written.perSecond(), "SET/s")
                    .withBaseline(fewerKeys, few.perSecond()));
            findings.accept(ScenarioResult.of("overwriting", overwritten.perSecond(), "SET/s")
                    .withBaseline(fewerKeys, few.perSecond()));
            findings.accept(ScenarioResult.of(
                            "CPU time per overwriting SET", overwritten.usage().serverMicros(), "µs")
                    .withBaseline(fewerKeys, few.usage().serverMicros())
                    .atMost(1.5));
            findings.accept(ScenarioResult.of("peak resident memory of the largest node", peakMb(overwritten), "MB")
                    .withBaseline("Redis", redis.peakMb())
                    .atMost(1.5));
        }
    }

    private static void measureRestart(
            BenchmarkedHuckCluster huck, RedisFigures redis, Consumer<ScenarioResult> findings) throws IOException {
        HuckNodeProcess follower = huck.follower();
        follower.kill();
        long start = System.nanoTime();
        follower.restart();
        Await.retrying("restarted node", () -> isUpToDate(follower) ? follower : null);
        findings.accept(ScenarioResult.of("restart after kill -9, until a read succeeds", secondsSince(start), "s")
                .withBaseline("Redis", redis.restart())
                .atMost(1.5));
    }

    private static void measureJoin(SetCommandLoad many, BenchmarkedHuckCluster huck, Consumer<ScenarioResult> findings)
            throws IOException {
        try (StabilityMonitor stability = new StabilityMonitor(huck, OTHER_WRITE)) {
            long start = System.nanoTime();
            HuckNodeProcess node = huck.add();
            do {
                stability.count(many.run(huck, 2));
                if (secondsSince(start) > MAX_JOIN_SECONDS) {
                    throw new IOException("the fourth node has not joined after " + MAX_JOIN_SECONDS + " s");
                }
            } while (!huck.hasLeaderAndAllVoters());
            double seconds = secondsSince(start);
            stability.count(many.run(huck, 5));
            Await.retrying("joined node", () -> isUpToDate(node) ? node : null);
            stability.report("a fourth node joins", findings);
            findings.accept(ScenarioResult.of("time until the fourth node is a voter", seconds, "s"));
        }
    }

    /** Whether a node answers a linearizable read, for which it must have applied all writes. */
    private static boolean isUpToDate(HuckNodeProcess node) throws IOException {
        return OneShotClient.call(node.address(), "GET", "other").contains("value");
    }

    private static double peakMb(LoadResult load) {
        return load.usage().servers().stream()
                .mapToDouble(ProcessResourceUsage::peakRssMb)
                .max()
                .orElseThrow();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
