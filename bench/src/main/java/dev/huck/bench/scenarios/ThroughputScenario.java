package dev.huck.bench.scenarios;

import static dev.huck.bench.load.protocol.LoadOperationMix.GET;
import static dev.huck.bench.load.protocol.LoadOperationMix.MIXED;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET;
import static dev.huck.bench.load.protocol.LoadOperationMix.SET_WAITAOF;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.ReplicatedRedisServers;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;

/**
 * Compares three nodes with a redis-server that has two replicas and answers {@code WAITAOF}, and a new cluster's first
 * SETs with its warm rate. Also compares pipelined SETs through a follower, and optionally GETs, with the same loads at
 * the leader.
 */
final class ThroughputScenario implements ComparingScenario {
    private static final SetCommandLoad BASE = SetCommandLoad.BASE;
    private static final long FIRST_SETS = 40_000;
    private static final ComparedLoad UNPIPELINED = new ComparedLoad(SET, 1);
    private static final ComparedLoad PIPELINED = new ComparedLoad(SET, 16);
    private static final List<ComparedLoad> THROUGH_A_FOLLOWER =
            List.of(PIPELINED, new ComparedLoad(GET, 16), new ComparedLoad(MIXED, 16));

    @Override
    public String name() {
        return "throughput";
    }

    @Override
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        try (ReplicatedRedisServers redis = turns.start(context::replicatedRedis)) {
            BASE.fill(redis);
            firstSets(redis); // Warms up the load generator, which would otherwise slow down the new cluster.
            try (BenchmarkedHuckCluster huck = turns.start(() -> context.pausableCluster(3))) {
                LoadSlice first = firstSets(huck);
                BASE.fill(huck);
                turns.warmUp(
                        List.of(PIPELINED.on(huck), UNPIPELINED.on(huck)),
                        context.plan().warmUp() / 2);
                LoadSlice warm = compare(turns, UNPIPELINED, huck, redis, results);
                compare(turns, PIPELINED, huck, redis, results);
                results.add(
                        new Subject("a new cluster's first 40,000 SETs, pipeline 1", "its warm rate").rateAtLeast(0.6),
                        List.of(first),
                        List.of(warm));
                compareFollower(context.plan(), turns, huck, results);
            }
        }
    }

    private static LoadSlice firstSets(ServerUnderTest server) throws IOException {
        return BASE.withConnections(BASE.connections(), 1)
                .withKeys(FIRST_SETS)
                .setEachKey(server)
                .slice();
    }

    private static LoadSlice compare(
            AlternatingRunner turns,
            ComparedLoad load,
            BenchmarkedHuckCluster huck,
            ReplicatedRedisServers redis,
            ScenarioComparisons results)
            throws IOException {
        return results.compare(
                turns,
                new Subject("three nodes: " + load, "Redis with replicas and WAITAOF").rateAtLeast(2),
                load.on(huck),
                new ComparedLoad(SET_WAITAOF, load.pipeline()).on(redis));
    }

    private static void compareFollower(
            MeasurementPlan plan, AlternatingRunner turns, BenchmarkedHuckCluster huck, ScenarioComparisons results)
            throws IOException {
        turns.switchTo(huck);
        String follower = huck.follower().address();
        List<ComparedLoad> loads = plan.isBrief() ? List.of(PIPELINED) : THROUGH_A_FOLLOWER;
        turns.warmUp(loads.stream().map(load -> load.on(huck, follower)).toList(), plan.warmUp() / 2);
        for (ComparedLoad load : loads) {
            Subject subject = new Subject("through a follower: " + load, "the leader");
            results.compare(
                    turns,
                    load.equals(PIPELINED) ? subject.rateAtLeast(0.85) : subject,
                    load.on(huck, follower),
                    load.on(huck));
        }
    }
}
