package dev.huck.bench.scenarios;

import static dev.huck.bench.load.protocol.LoadOperationMix.GET;
import static dev.huck.bench.load.protocol.LoadOperationMix.MIXED;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET_WAITAOF;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.ReplicatedRedisServers;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.scenarios.support.AlternatingLoads;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Compares three nodes with a redis-server that has two replicas and answers {@code WAITAOF}, and a new cluster's first
 * SETs with its warm rate. Then compares pipelined SETs through a follower, and optionally GETs, with the same loads at
 * the leader.
 */
final class ThroughputScenario implements BenchmarkScenario {
    private static final SetCommandLoad BASE = SetCommandLoad.BASE;
    private static final long FIRST_SETS = 40_000;
    private static final String REDIS = "Redis with replicas and WAITAOF";

    private static final ComparedLoad UNPIPELINED = new ComparedLoad("three nodes: SET", SET, 1, 2.5);
    private static final ComparedLoad PIPELINED = new ComparedLoad("three nodes: SET", SET, 16, 2);

    private static final ComparedLoad FORWARDED = new ComparedLoad("SET through a follower", SET, 16, 0.85);
    private static final List<ComparedLoad> THROUGH_A_FOLLOWER = List.of(
            FORWARDED,
            new ComparedLoad("GET through a follower", GET, 16, ComparedLoad.NO_GOAL),
            new ComparedLoad("SET and GET in turn through a follower", MIXED, 16, ComparedLoad.NO_GOAL));

    @Override
    public String name() {
        return "throughput";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        MeasurementPlan plan = context.plan();
        try (ReplicatedRedisServers redis = context.replicatedRedis()) {
            BASE.fill(redis);
            firstSets(redis); // Warms up the load generator, which would otherwise slow down the first new cluster.
            RepeatedMeasurements firstSets = new RepeatedMeasurements();
            for (int round = 1; round < plan.rounds(); round++) {
                try (BenchmarkedHuckCluster huck = context.cluster(3)) {
                    firstSets.add(firstSets(huck));
                }
            }
            try (BenchmarkedHuckCluster huck = context.cluster(3)) {
                firstSets.add(firstSets(huck));
                BASE.fill(huck);
                ComparedLoad.warmUp(List.of(PIPELINED.on(huck), UNPIPELINED.on(huck)), plan.warmUp());
                double warm = compare(plan, UNPIPELINED, huck, redis, findings);
                compare(plan, PIPELINED, huck, redis, findings);
                findings.accept(
                        ScenarioResult.of("a new cluster's first 40,000 SETs, pipeline 1", firstSets.median(), "/s")
                                .withBaseline("its warm rate", warm)
                                .atLeast(0.6));
                compareFollower(plan, huck, findings);
            }
        }
    }

    private static double firstSets(ServerUnderTest server) throws IOException {
        return BASE.withConnections(BASE.connections(), 1)
                .withKeys(FIRST_SETS)
                .setEachKey(server)
                .perSecond();
    }

    private static double compare(
            MeasurementPlan plan,
            ComparedLoad load,
            ServerUnderTest huck,
            ServerUnderTest redis,
            Consumer<ScenarioResult> findings)
            throws IOException {
        return load.compare(
                plan, load.on(huck), REDIS, load.withCommand(SET_WAITAOF).on(redis), findings);
    }

    private static void compareFollower(
            MeasurementPlan plan, BenchmarkedHuckCluster huck, Consumer<ScenarioResult> findings) throws IOException {
        String follower = huck.follower().address();
        List<ComparedLoad> loads = plan.isBrief() ? List.of(FORWARDED) : THROUGH_A_FOLLOWER;
        List<AlternatingLoads.Load> all = new ArrayList<>();
        loads.forEach(load -> all.addAll(List.of(load.on(huck, follower), load.on(huck))));
        ComparedLoad.warmUp(all, plan.warmUp());
        for (ComparedLoad load : loads) {
            load.compare(plan, load.on(huck, follower), "the leader", load.on(huck), findings);
        }
    }
}
