package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.PeriodicWriter;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Writes ten million keys in random order and overwrites them all, at full speed and with default settings, first on
 * redis-server and then on Huck. Each server is then killed and restarted, and a fourth node joins under load.
 */
final class ManyKeysScenario implements BenchmarkScenario {
    private static final long KEYS = 10_000_000;
    /** The memory per key that four nodes need together. */
    private static final long BYTES_PER_KEY = 1_100;

    private static final Object[] OTHER_WRITE = {"SET", "other", "value"};
    private static final double MAX_JOIN_SECONDS = 600;

    @Override
    public String name() {
        return "keys";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        SetCommandLoad many = SetCommandLoad.BASE.withKeys(context.isQuick() ? KEYS / 10 : KEYS);
        context.requireMemory(many.keys() * BYTES_PER_KEY);
        RedisFigures redis = measureRedis(context, many);
        try (BenchmarkedHuckCluster huck = context.cluster(3)) {
            measureWrites(context, many, huck, redis, findings);
            measureRestart(huck, redis, findings);
            measureJoin(many, huck, findings);
        }
    }

    private record RedisFigures(LoadResult written, LoadResult overwritten, double slowestMillis, double restart) {}

    private static RedisFigures measureRedis(BenchmarkScenarioContext context, SetCommandLoad many) throws IOException {
        try (RedisBaselineServer redis = context.redis();
                PeriodicWriter other = new PeriodicWriter(redis.address(), OTHER_WRITE)) {
            redis.enableRewrites();
            LoadResult written = many.setEachKey(redis);
            LoadResult overwritten = many.setEachKey(redis);
            double slowestMillis = other.stop().slowestMillis();
            redis.awaitRewrite();
            redis.kill();
            long start = System.nanoTime();
            redis.restart();
            return new RedisFigures(written, overwritten, slowestMillis, secondsSince(start));
        }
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
            stability.count(fewer.run(huck, context.seconds(25)));
            LoadResult few = stability.count(fewer.run(huck, context.seconds(15)));
            LoadResult written = stability.count(many.setEachKey(huck));
            LoadResult overwritten = stability.count(many.setEachKey(huck));
            stability.report("%,d keys".formatted(many.keys()), findings);
            findings.accept(ScenarioResult.of("the slowest write on redis-server", redis.slowestMillis(), "ms"));
            findings.accept(ScenarioResult.of("writing", written.perSecond(), "SET/s")
                    .withBaseline(redis.written().perSecond()));
            findings.accept(ScenarioResult.of("overwriting", overwritten.perSecond(), "SET/s")
                    .withBaseline(redis.overwritten().perSecond()));
            findings.accept(ScenarioResult.of(
                            "CPU time per overwriting SET, against %,d keys".formatted(fewer.keys()),
                            overwritten.usage().serverMicros(),
                            "µs")
                    .withBaseline(few.usage().serverMicros())
                    .atMost(1.5));
            findings.accept(ScenarioResult.of("peak resident memory of the largest node", peakMb(overwritten), "MB")
                    .withBaseline(peakMb(redis.overwritten()))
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
                .withBaseline(redis.restart())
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
