package dev.huck.bench.scenarios;

import static dev.huck.bench.load.protocol.LoadOperationMix.GET;
import static dev.huck.bench.load.protocol.LoadOperationMix.MIXED;
import static dev.huck.bench.load.protocol.LoadOperationMix.RATE_LIMITER;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET_WAITAOF;
import static dev.huck.bench.load.protocol.LoadOperationMix.ZADD;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.cluster.ReplicatedRedisServers;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the throughput of three nodes for common loads of 50 connections, against one redis-server and against a
 * redis-server with two replicas and {@code WAITAOF}. The servers take turns.
 */
final class ThroughputScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;
    private static final SetCommandLoad BASE = SetCommandLoad.BASE;
    private static final long FIRST_SETS = 40_000;

    /** A load, and the goal for its ratio to Redis. */
    private record MeasuredLoad(String name, LoadOperationMix command, int pipeline, boolean atFollower, double goal) {
        String description() {
            return name + (atFollower ? " through a follower" : "") + ", pipeline " + pipeline;
        }
    }

    private static final List<MeasuredLoad> AGAINST_ONE_REDIS = List.of(
            new MeasuredLoad("SET", SET, 1, false, 0.7),
            new MeasuredLoad("SET", SET, 16, false, 0.8),
            new MeasuredLoad("GET", GET, 1, false, 0.7),
            new MeasuredLoad("GET", GET, 16, false, 0.8),
            new MeasuredLoad("SET", SET, 16, true, 0.6),
            new MeasuredLoad("GET", GET, 16, true, 0.7),
            new MeasuredLoad("SET and GET in turn", MIXED, 16, true, Double.NEGATIVE_INFINITY),
            new MeasuredLoad("ZADD into one set", ZADD, 16, false, 0.7),
            new MeasuredLoad("a rate limiter by EVAL", RATE_LIMITER, 16, false, 0.6));

    private static final List<MeasuredLoad> AGAINST_REPLICATED_REDIS = List.of(
            new MeasuredLoad("SET against replicas and WAITAOF", SET, 1, false, 2.5),
            new MeasuredLoad("SET against replicas and WAITAOF", SET, 16, false, 2.5));

    @Override
    public String name() {
        return "throughput";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (RedisBaselineServer redis = context.redis();
                BenchmarkedHuckCluster huck = context.cluster(3)) {
            findings.accept(ScenarioResult.of("a new cluster's first 40,000 SETs, pipeline 1", firstSets(huck), "/s")
                    .withBaseline(firstSets(redis))
                    .atLeast(0.4));
            BASE.fill(redis);
            BASE.fill(huck);
            for (MeasuredLoad load : AGAINST_ONE_REDIS) {
                rate(huck, target(huck, load), load.command(), load.pipeline(), context.seconds(6)); // Warm-up.
            }
            for (MeasuredLoad load : AGAINST_ONE_REDIS) {
                findings.accept(compare(context, load, huck, redis, load.command()));
            }
            try (ReplicatedRedisServers replicated = context.replicatedRedis()) {
                BASE.fill(replicated);
                for (MeasuredLoad load : AGAINST_REPLICATED_REDIS) {
                    findings.accept(compare(context, load, huck, replicated, SET_WAITAOF));
                }
            }
        }
    }

    private static double firstSets(ServerUnderTest server) throws IOException {
        return BASE.withConnections(BASE.connections(), 1)
                .withKeys(FIRST_SETS)
                .setEachKey(server)
                .perSecond();
    }

    private static ScenarioResult compare(
            BenchmarkScenarioContext context,
            MeasuredLoad load,
            BenchmarkedHuckCluster huck,
            ServerUnderTest redis,
            LoadOperationMix redisCommand)
            throws IOException {
        RepeatedMeasurements ofHuck = new RepeatedMeasurements();
        RepeatedMeasurements ofRedis = new RepeatedMeasurements();
        double seconds = context.seconds(1.5);
        for (int i = 0; i < ROUNDS; i++) {
            ofRedis.add(rate(redis, redis.address(), redisCommand, load.pipeline(), seconds));
            ofHuck.add(rate(huck, target(huck, load), load.command(), load.pipeline(), seconds));
        }
        return ScenarioResult.of(load.description(), ofHuck.median(), "/s")
                .withBaseline(ofRedis.median())
                .atLeast(load.goal());
    }

    private static String target(BenchmarkedHuckCluster huck, MeasuredLoad load) throws IOException {
        return load.atFollower() ? huck.follower().address() : huck.address();
    }

    private static double rate(
            ServerUnderTest server, String target, LoadOperationMix command, int pipeline, double seconds)
            throws IOException {
        LoadSpec load = new LoadSpec(
                List.of(target),
                BASE.connections(),
                pipeline,
                command,
                BASE.size(),
                BASE.keys(),
                false,
                0.1,
                seconds,
                0,
                null);
        return LoadGenerator.run(load, server.resourceMonitor()).perSecond();
    }
}
