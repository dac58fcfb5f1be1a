package dev.huck.bench.cluster;

import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.report.BenchmarkCase;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The benchmark cases of a run, and how long each is measured.
 *
 * @param cases the benchmark cases for Huck; each load is also measured on redis-server
 * @param rounds number of measurements per benchmark case
 * @param seconds duration of a measurement, after {@code warmup} seconds that do not count
 * @param settling seconds of load before a new cluster is measured, while its JVMs compile
 */
record BenchmarkPlan(
        String name, Set<BenchmarkCase> cases, int rounds, double warmup, double seconds, double settling) {
    /** The estimated time between measurements, to connect, finish pending operations and flush the disk. */
    private static final double BETWEEN_SECONDS = 1;
    /** Time to start and stop a cluster and a redis-server. */
    private static final double STARTING_SECONDS = 8;

    /**
     * Returns the short plan: the base case at each durability level and on LMDB, with other pipeline lengths, and with
     * reads.
     */
    static BenchmarkPlan quick() {
        BenchmarkCase base = BenchmarkCase.BASE;
        Set<BenchmarkCase> cases = new LinkedHashSet<>(List.of(
                base,
                base.with(50, 1),
                base.with(50, 64),
                base.with(LoadOperationMix.GET, Consistency.HIGH),
                base.with(Durability.MEDIUM),
                base.with(Durability.LOW)));
        cases.add(base.onBackend("lmdb"));
        return new BenchmarkPlan("quick", cases, 3, 0.5, 2, 20);
    }

    /** Returns the plan that compares Huck's own engine with Ratis: writes with and without pipelining, and reads. */
    static BenchmarkPlan engines() {
        Set<BenchmarkCase> cases = new LinkedHashSet<>();
        for (BenchmarkCase base : List.of(BenchmarkCase.BASE, BenchmarkCase.BASE.onBackend(BenchmarkCase.RATIS))) {
            cases.addAll(List.of(base, base.with(50, 1), base.with(LoadOperationMix.GET, Consistency.HIGH)));
        }
        return new BenchmarkPlan("engines", cases, 3, 0.5, 2, 30);
    }

    /** Returns the default plan, which varies one factor at a time and adds the cases that have performance goals. */
    static BenchmarkPlan standard() {
        BenchmarkCase base = BenchmarkCase.BASE;
        Set<BenchmarkCase> cases = new LinkedHashSet<>(quick().cases());
        cases.addAll(List.of(
                base.onBackend("chronicle"),
                base.with(1, 16),
                base.with(500, 16),
                base.withSize(1024),
                base.with(LoadOperationMix.GET, Consistency.MEDIUM),
                base.with(LoadOperationMix.GET, Consistency.LOW),
                base.with(LoadOperationMix.MIXED, Consistency.HIGH),
                base.with(1, 1),
                base.with(50, 1).with(LoadOperationMix.GET, Consistency.HIGH),
                base.with(50, 64).with(LoadOperationMix.GET, Consistency.HIGH),
                base.with(50, 64).with(LoadOperationMix.GET, Consistency.LOW)));
        cases.addAll(engines().cases());
        return new BenchmarkPlan("standard", cases, 5, 1, 5, 30);
    }

    /** Returns the plan with all combinations of all factors, on Huck's own engine. */
    static BenchmarkPlan full() {
        Set<BenchmarkCase> cases = new LinkedHashSet<>();
        for (Durability durability : Durability.values()) {
            for (String backend : List.of(BenchmarkCase.BASE.backend(), "lmdb", "chronicle")) {
                for (int size : List.of(100, 1024)) {
                    for (int connections : List.of(1, 50, 500)) {
                        for (int pipeline : List.of(1, 16, 64)) {
                            BenchmarkCase set = BenchmarkCase.BASE
                                    .with(durability)
                                    .onBackend(backend)
                                    .withSize(size)
                                    .with(connections, pipeline);
                            cases.add(set);
                            for (Consistency consistency : Consistency.values()) {
                                cases.add(set.with(LoadOperationMix.GET, consistency));
                            }
                            cases.add(set.with(LoadOperationMix.MIXED, Consistency.HIGH));
                        }
                    }
                }
            }
        }
        return new BenchmarkPlan("full", cases, 5, 1, 3, 30);
    }

    /** Returns a copy with other rounds and durations; an argument of 0 keeps the current value. */
    BenchmarkPlan with(int otherRounds, double otherSeconds, double otherSettling) {
        return new BenchmarkPlan(
                name,
                cases,
                otherRounds > 0 ? otherRounds : rounds,
                warmup,
                otherSeconds > 0 ? otherSeconds : seconds,
                otherSettling > 0 ? otherSettling : settling);
    }

    /** Returns a copy without the benchmark cases of one backend. */
    BenchmarkPlan without(String backend) {
        Set<BenchmarkCase> others = new LinkedHashSet<>(cases);
        others.removeIf(cell -> cell.backend().equals(backend));
        return new BenchmarkPlan(name, others, rounds, warmup, seconds, settling);
    }

    /**
     * Groups the benchmark cases that can share a cluster. Written values stay in a cluster, so each value size gets
     * its own cluster.
     */
    Collection<List<BenchmarkCase>> groupByCluster() {
        Map<String, List<BenchmarkCase>> clusters = new LinkedHashMap<>();
        for (BenchmarkCase cell : cases) {
            clusters.computeIfAbsent(cell.server() + cell.size(), any -> new ArrayList<>())
                    .add(cell);
        }
        return clusters.values();
    }

    /** Groups Huck's benchmark cases by the redis-server case that has the same load. */
    static Map<BenchmarkCase, List<BenchmarkCase>> groupByRedisCase(List<BenchmarkCase> cases) {
        Map<BenchmarkCase, List<BenchmarkCase>> loads = new LinkedHashMap<>();
        for (BenchmarkCase cell : cases) {
            loads.computeIfAbsent(cell.onRedis(), any -> new ArrayList<>()).add(cell);
        }
        return loads;
    }

    /** Returns the number of benchmark cases, including those of redis-server. */
    int size() {
        return cases.size()
                + (int) cases.stream().map(BenchmarkCase::onRedis).distinct().count();
    }

    /** Returns a one-line summary of the plan. */
    String describe() {
        return String.format(
                Locale.ROOT,
                "%s: %d cells, %d rounds of %.1f s each, about %.0f minutes",
                name,
                size(),
                rounds,
                seconds,
                minutes());
    }

    /** Returns the plan's estimated duration, in minutes. */
    double minutes() {
        double total = 0;
        for (List<BenchmarkCase> cluster : groupByCluster()) {
            int measured = cluster.size() + groupByRedisCase(cluster).size();
            total += STARTING_SECONDS + settling + rounds * measured * (warmup + seconds + BETWEEN_SECONDS);
        }
        return total / 60;
    }
}
