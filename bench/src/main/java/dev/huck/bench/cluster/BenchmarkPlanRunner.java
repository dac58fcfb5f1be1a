package dev.huck.bench.cluster;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.report.BenchmarkCase;
import dev.huck.bench.report.BenchmarkRoundCollector;
import dev.huck.bench.report.PerformanceMetrics;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures the benchmark cases of a plan. One cluster runs at a time, next to a redis-server that syncs as often as the
 * cluster does. Each round measures a load on redis-server and immediately afterwards on Huck, so that both run under
 * the same conditions on the host.
 */
final class BenchmarkPlanRunner {
    private static final int NODES = 3;
    private static final long KEYS = 100_000;

    private final BenchmarkPlan plan;
    private final Path folder;
    private final ChildProcesses children;
    private final NodeLauncher launcher;
    private final boolean withRedis;
    private final BenchmarkRoundCollector tally = new BenchmarkRoundCollector();
    private final HostBaselines baselines = new HostBaselines();
    private int round;

    /**
     * Creates a runner without starting any server.
     *
     * @param folder the folder for the data of all servers
     * @param withRedis whether to compare with redis-server
     */
    BenchmarkPlanRunner(
            BenchmarkPlan plan, Path folder, ChildProcesses children, NodeLauncher launcher, boolean withRedis) {
        this.plan = plan;
        this.folder = folder;
        this.children = children;
        this.launcher = launcher;
        this.withRedis = withRedis;
    }

    BenchmarkRoundCollector tally() {
        return tally;
    }

    HostBaselines baselines() {
        return baselines;
    }

    void measure() {
        for (List<BenchmarkCase> cells : plan.groupByCluster()) {
            try (ScratchFolder scratch = new ScratchFolder(folder.resolve("cluster"))) {
                baselines.measure(scratch.folder());
                measureCluster(scratch.folder(), cells);
            } catch (IOException e) {
                cells.forEach(cell -> recordFailure(cell, e));
            }
        }
    }

    private void measureCluster(Path data, List<BenchmarkCase> cells) throws IOException {
        BenchmarkCase first = cells.get(0);
        try (BenchmarkedHuckCluster huck = new BenchmarkedHuckCluster(children, launcher, data, NODES, options(first));
                ServerUnderTest redis = withRedis
                        ? new RedisBaselineServer(children, data.resolve("redis"), first.appendFsync())
                        : null) {
            huck.enableGcLogs();
            warmUp(huck, cells, plan.settling());
            if (redis != null) {
                warmUp(redis, cells, plan.warmup());
            }
            for (int i = 0; i < plan.rounds(); i++) {
                round++;
                measureRound(cells, huck, redis);
            }
        }
    }

    private static List<String> options(BenchmarkCase cell) {
        String choice = cell.backend().equals(BenchmarkCase.RATIS) ? "--engine" : "--backend";
        return List.of("--durability", cell.durability().name().toLowerCase(Locale.ROOT), choice, cell.backend());
    }

    /** Sets all keys, and warms up a new server. */
    private static void warmUp(ServerUnderTest server, List<BenchmarkCase> cells, double seconds) throws IOException {
        int[] sizes = cells.stream().mapToInt(BenchmarkCase::size).distinct().toArray();
        for (int size : sizes) {
            BenchmarkCase mixed =
                    BenchmarkCase.BASE.with(LoadOperationMix.MIXED, null).withSize(size);
            // The warm-up is retried, because a new cluster on a busy host may change its leader.
            Await.retrying(
                    "server to warm up",
                    () -> LoadGenerator.run(
                            load(server, mixed, true, 0, seconds / sizes.length), server.resourceMonitor()));
        }
    }

    private void measureRound(List<BenchmarkCase> cells, ServerUnderTest huck, @Nullable ServerUnderTest redis)
            throws IOException {
        for (Map.Entry<BenchmarkCase, List<BenchmarkCase>> load :
                BenchmarkPlan.groupByRedisCase(cells).entrySet()) {
            if (redis != null) {
                measure(redis, load.getKey());
            }
            for (BenchmarkCase cell : load.getValue()) {
                measure(huck, cell);
            }
        }
    }

    private void measure(ServerUnderTest server, BenchmarkCase cell) {
        BenchmarkHost.sync(folder);
        try {
            LoadResult result = LoadGenerator.run(
                    load(server, cell, false, plan.warmup(), plan.seconds()), server.resourceMonitor());
            PerformanceMetrics figures = PerformanceMetrics.of(result);
            tally.add(round, cell, figures);
            System.out.printf(
                    Locale.ROOT,
                    "%s: %,.0f operations/s, p99 %,.0f µs, CPU %.1f µs%n",
                    cell,
                    figures.perSecond(),
                    figures.p99(),
                    figures.serverMicros());
        } catch (IOException e) {
            recordFailure(cell, e);
        }
    }

    private void recordFailure(BenchmarkCase cell, IOException failure) {
        tally.addFailure(cell, String.valueOf(failure.getMessage()));
        System.out.println("FAILED " + cell + ": " + failure.getMessage());
    }

    private static LoadSpec load(
            ServerUnderTest server, BenchmarkCase cell, boolean fill, double warmup, double seconds)
            throws IOException {
        String consistency =
                cell.consistency() == null ? null : cell.consistency().name().toLowerCase(Locale.ROOT);
        return new LoadSpec(
                List.of(server.address()),
                cell.connections(),
                cell.pipeline(),
                cell.command(),
                cell.size(),
                KEYS,
                fill,
                warmup,
                seconds,
                0,
                consistency);
    }
}
