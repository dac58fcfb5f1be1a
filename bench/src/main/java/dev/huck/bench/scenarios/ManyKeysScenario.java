package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.bench.scenarios.support.PeriodicWriter;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes ten million keys in random order to Huck and to a redis-server, at full speed and with default settings. Both
 * then take a snapshot and get a tenth as many overwrites, so that each has the same work after {@code kill -9}, and they
 * restart in turn. A brief plan has one node. Otherwise there are three, whose rates are compared with those on a tenth of
 * the keys, and a fourth joins under load.
 */
final class ManyKeysScenario implements BenchmarkScenario {
    /** The memory per key that four nodes need together. */
    private static final long BYTES_PER_KEY = 1_100;

    private static final Object[] OTHER_WRITE = {"SET", "other", "value"};
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(5);
    private static final int MIN_RESTARTS = 3;
    private static final double MAX_JOIN_SECONDS = 600;

    @Override
    public String name() {
        return "keys";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        MeasurementPlan plan = context.plan();
        SetCommandLoad many = SetCommandLoad.BASE.withKeys(plan.manyKeys());
        context.requireMemory(many.keys() * BYTES_PER_KEY / (plan.isBrief() ? 2 : 1));
        try (RedisBaselineServer redis = context.redis()) {
            RedisFigures ofRedis = write(many, redis);
            redis.kill();
            try (BenchmarkedHuckCluster huck = context.cluster(plan.isBrief() ? 1 : 3)) {
                HuckNodeProcess restarted = plan.isBrief() ? huck.leader() : huck.follower();
                write(plan, many, huck, restarted, ofRedis, findings);
                restarted.kill();
                measureRestarts(Math.max(MIN_RESTARTS, plan.rounds()), restarted, redis, findings);
                if (!plan.isBrief()) {
                    restart(restarted);
                    measureJoin(many, huck, findings);
                }
            }
        }
    }

    private record RedisFigures(LoadResult written, double slowestMillis) {}

    private static RedisFigures write(SetCommandLoad many, RedisBaselineServer redis) throws IOException {
        RedisFigures figures;
        try (PeriodicWriter other = new PeriodicWriter(redis.address(), OTHER_WRITE)) {
            redis.enableRewrites();
            figures = new RedisFigures(many.setEachKey(redis), other.stop().slowestMillis());
        }
        redis.rewrite();
        tenth(many).setEachKey(redis);
        return figures;
    }

    private static SetCommandLoad tenth(SetCommandLoad many) {
        return many.withKeys(many.keys() / 10);
    }

    private static void write(
            MeasurementPlan plan,
            SetCommandLoad many,
            BenchmarkedHuckCluster huck,
            HuckNodeProcess restarted,
            RedisFigures redis,
            Consumer<ScenarioResult> findings)
            throws IOException {
        try (StabilityMonitor stability = new StabilityMonitor(huck, OTHER_WRITE)) {
            LoadResult last = plan.isBrief()
                    ? stability.count(many.setEachKey(huck))
                    : writeTwice(plan, many, huck, stability, findings);
            stability.report("%,d keys".formatted(many.keys()), findings);
            findings.accept(ScenarioResult.of("the slowest write on redis-server", redis.slowestMillis(), "ms"));
            if (plan.isBrief()) {
                findings.accept(ScenarioResult.of("writing", last.perSecond(), "SET/s"));
                findings.accept(ScenarioResult.of(
                        "writing to redis-server", redis.written().perSecond(), "SET/s"));
            }
            findings.accept(ScenarioResult.of("peak resident memory of the largest node", peakMb(last), "MB")
                    .withBaseline("Redis", peakMb(redis.written()))
                    .atMost(1.5));
        }
        // A node refuses a snapshot while it takes one, or if nothing has changed.
        Await.retrying("snapshot", () -> {
            OneShotClient.call(restarted.address(), "SET", "other", "value");
            return OneShotClient.call(SNAPSHOT_TIMEOUT, restarted.address(), "RAFTSNAPSHOT");
        });
        tenth(many).setEachKey(huck);
    }

    /** Writes and overwrites every key, compares the rates with that on fewer keys, and returns the last load. */
    private static LoadResult writeTwice(
            MeasurementPlan plan,
            SetCommandLoad many,
            BenchmarkedHuckCluster huck,
            StabilityMonitor stability,
            Consumer<ScenarioResult> findings)
            throws IOException {
        SetCommandLoad fewer = tenth(many);
        stability.count(fewer.setEachKey(huck));
        // Without a warm-up, a JVM that is still getting faster would hide the cost of more keys.
        stability.count(fewer.run(huck, plan.warmUp()));
        LoadResult few = stability.count(fewer.run(huck, plan.seconds()));
        LoadResult written = stability.count(many.setEachKey(huck));
        LoadResult overwritten = stability.count(many.setEachKey(huck));
        String fewerKeys = "%,d keys".formatted(fewer.keys());
        findings.accept(
                ScenarioResult.of("writing", written.perSecond(), "SET/s").withBaseline(fewerKeys, few.perSecond()));
        findings.accept(ScenarioResult.of("overwriting", overwritten.perSecond(), "SET/s")
                .withBaseline(fewerKeys, few.perSecond()));
        findings.accept(ScenarioResult.of(
                        "CPU time per overwriting SET", overwritten.usage().serverMicros(), "µs")
                .withBaseline(fewerKeys, few.usage().serverMicros())
                .atMost(1.5));
        return overwritten;
    }

    /** Restarts two killed servers in turn, and kills each again as soon as it answers. */
    private static void measureRestarts(
            int rounds, HuckNodeProcess node, RedisBaselineServer redis, Consumer<ScenarioResult> findings)
            throws IOException {
        List<double[]> ratios = new ArrayList<>();
        RepeatedMeasurements ofHuck = new RepeatedMeasurements();
        RepeatedMeasurements ofRedis = new RepeatedMeasurements();
        for (int round = 0; round < rounds; round++) {
            long start = System.nanoTime();
            restart(node);
            double huckSeconds = secondsSince(start);
            node.kill();
            start = System.nanoTime();
            redis.restart();
            double redisSeconds = secondsSince(start);
            redis.kill();
            ofHuck.add(huckSeconds);
            ofRedis.add(redisSeconds);
            ratios.add(new double[] {huckSeconds / redisSeconds});
        }
        findings.accept(ScenarioResult.of("restart after kill -9, until a read succeeds", ofHuck.median(), "s")
                .withBaseline("Redis", ofRedis.median(), MedianRatio.estimate(ratios))
                .atMost(1));
    }

    private static void restart(HuckNodeProcess node) throws IOException {
        node.restart();
        Await.retrying("restarted node", () -> isUpToDate(node) ? node : null);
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
