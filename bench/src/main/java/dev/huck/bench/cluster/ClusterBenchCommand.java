package dev.huck.bench.cluster;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.report.BenchmarkCase;
import dev.huck.bench.report.BenchmarkReport;
import dev.huck.bench.report.BenchmarkResults;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code huck-bench cluster}, which compares three-node clusters with a single redis-server. */
@Command(
        name = "cluster",
        description = {
            "Measures clusters of three nodes on this machine, next to one redis-server that syncs its file as often.",
            "",
            "Varies one factor at a time around SET with durability high, 50 connections, pipelines of 16 and values"
                    + " of 100 bytes: about 25 minutes. One factor is the engine: Huck's own, and Apache Ratis."
                    + " Writes tables and plots to target/bench/COMMIT.",
            "",
            "All servers that it starts listen on loopback only, and stop when it exits."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
public final class ClusterBenchCommand implements Callable<Integer> {
    /** The mutually exclusive options that select a benchmark plan. */
    private static final class PlanOptions {
        @Option(names = "--quick", description = "the most important factors: about 5 minutes")
        private boolean quick;

        @Option(names = "--full", description = "all combinations of all factors: about 6 hours")
        private boolean full;

        @Option(names = "--engines", description = "only Huck's own engine next to Apache Ratis: about 4 minutes")
        private boolean engines;

        BenchmarkPlan plan() {
            return quick
                    ? BenchmarkPlan.quick()
                    : full ? BenchmarkPlan.full() : engines ? BenchmarkPlan.engines() : BenchmarkPlan.standard();
        }
    }

    @ArgGroup
    private PlanOptions planOptions = new PlanOptions();

    @Mixin
    private ClusterBenchOptions setup = new ClusterBenchOptions();

    @Option(names = "--rounds", paramLabel = "N", description = "measurements per cell (default: 5; quick, engines: 3)")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "duration of each measurement (default: 5; quick, engines: 2; full: 3)")
    private double seconds;

    @Option(
            names = "--settling",
            paramLabel = "S",
            description = "warm-up of each new cluster (default: 30; quick: 20)")
    private double settling;

    @Override
    public Integer call() throws IOException {
        BenchmarkPlan plan = planOptions.plan().with(rounds, seconds, settling);
        NodeLauncher launcher = setup.launcher();
        BenchmarkPlan without = plan.without(BenchmarkCase.RATIS);
        if (!without.equals(plan) && !Files.isDirectory(launcher.ratisJars())) {
            System.out.println("SKIPPED the engine ratis: its jars are not built in " + launcher.ratisJars());
            plan = without;
        }
        try (ScratchFolder scratch = setup.scratch();
                ChildProcesses children = new ChildProcesses(scratch)) {
            Map<String, String> about = setup.describeEnvironment(launcher, scratch);
            about.put("run", plan.describe());
            boolean withRedis = RedisBaselineServer.isInstalled();
            if (!withRedis) {
                System.out.println("SKIPPED redis-server: it is not on the PATH, so there are no ratios");
            }
            System.out.println(plan.describe());
            BenchmarkPlanRunner run = new BenchmarkPlanRunner(plan, scratch.folder(), children, launcher, withRedis);
            run.measure();
            BenchmarkResults results = new BenchmarkResults(
                    about,
                    run.baselines().medians(),
                    run.tally().results(),
                    run.tally().failures());
            Path folder = ProjectPaths.RESULTS.resolve(about.getOrDefault("commit", BenchmarkHost.UNKNOWN));
            new BenchmarkReport(results).write(folder);
            System.out.println("written to " + folder);
            return results.cells().isEmpty() ? 1 : 0;
        }
    }
}
