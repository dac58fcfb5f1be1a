package dev.huck.bench.cluster;

import dev.huck.bench.baseline.Scratch;
import dev.huck.bench.load.Generator;
import dev.huck.bench.load.Load;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.protocol.Mix;
import dev.huck.bench.report.Cell;
import dev.huck.bench.report.Figures;
import dev.huck.bench.report.Tally;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures the benchmark cases of a plan. One cluster runs at a time, next to a redis-server that syncs as often. Each
 * round measures a load on redis-server and immediately afterwards on Huck, so that both run under the same conditions
 * on the host.
 */
final class Run {
    private static final int NODES = 3;
    private static final long KEYS = 100_000;

    private final Plan plan;
    private final Path folder;
    private final ChildProcesses children;
    private final Launcher launcher;
    private final boolean withRedis;
    private final Tally tally = new Tally();
    private final Baselines baselines = new Baselines();
    private int round;

    /**
     * Creates a runner without starting any server.
     *
     * @param folder the folder for the data of all servers
     * @param withRedis whether to compare with redis-server
     */
    Run(Plan plan, Path folder, ChildProcesses children, Launcher launcher, boolean withRedis) {
        this.plan = plan;
        this.folder = folder;
        this.children = children;
        this.launcher = launcher;
        this.withRedis = withRedis;
    }

    Tally tally() {
        return tally;
    }

    Baselines baselines() {
        return baselines;
    }

    void measure() {
        for (List<Cell> cells : plan.clusters()) {
            try (Scratch scratch = new Scratch(folder.resolve("cluster"))) {
                baselines.measure(scratch.folder());
                cluster(scratch.folder(), cells);
            } catch (IOException e) {
                cells.forEach(cell -> failed(cell, e));
            }
        }
    }

    private void cluster(Path data, List<Cell> cells) throws IOException {
        Cell first = cells.get(0);
        try (HuckCluster huck = new HuckCluster(children, launcher, data, NODES, options(first));
                Server redis =
                        withRedis ? new RedisServer(children, data.resolve("redis"), first.appendFsync()) : null) {
            huck.logPauses();
            settle(huck, cells, plan.settling());
            if (redis != null) {
                settle(redis, cells, plan.warmup());
            }
            for (int i = 0; i < plan.rounds(); i++) {
                round++;
                round(cells, huck, redis);
            }
        }
    }

    private static List<String> options(Cell cell) {
        String choice = cell.backend().equals(Cell.RATIS) ? "--engine" : "--backend";
        return List.of("--durability", cell.durability().name().toLowerCase(Locale.ROOT), choice, cell.backend());
    }

    /** Sets all keys, and warms up a new server. */
    private static void settle(Server server, List<Cell> cells, double seconds) throws IOException {
        int[] sizes = cells.stream().mapToInt(Cell::size).distinct().toArray();
        for (int size : sizes) {
            Cell mixed = Cell.BASE.with(Mix.MIXED, null).withSize(size);
            // The warm-up is retried, because a new cluster on a busy host may change its leader.
            Await.retrying(
                    "server to warm up",
                    () -> Generator.run(load(server, mixed, true, 0, seconds / sizes.length), server.watch()));
        }
    }

    private void round(List<Cell> cells, Server huck, @Nullable Server redis) throws IOException {
        for (Map.Entry<Cell, List<Cell>> load : Plan.byLoad(cells).entrySet()) {
            if (redis != null) {
                measure(redis, load.getKey());
            }
            for (Cell cell : load.getValue()) {
                measure(huck, cell);
            }
        }
    }

    private void measure(Server server, Cell cell) {
        Machine.sync(folder);
        try {
            LoadResult result = Generator.run(load(server, cell, false, plan.warmup(), plan.seconds()), server.watch());
            Figures figures = Figures.of(result);
            tally.add(round, cell, figures);
            System.out.printf(
                    Locale.ROOT,
                    "%s: %,.0f operations/s, p99 %,.0f µs, CPU %.1f µs%n",
                    cell,
                    figures.perSecond(),
                    figures.p99(),
                    figures.serverMicros());
        } catch (IOException e) {
            failed(cell, e);
        }
    }

    private void failed(Cell cell, IOException failure) {
        tally.failed(cell, String.valueOf(failure.getMessage()));
        System.out.println("FAILED " + cell + ": " + failure.getMessage());
    }

    private static Load load(Server server, Cell cell, boolean fill, double warmup, double seconds) throws IOException {
        String consistency =
                cell.consistency() == null ? null : cell.consistency().name().toLowerCase(Locale.ROOT);
        return new Load(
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
