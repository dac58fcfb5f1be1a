package dev.huck.bench.scenarios;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.cluster.ClusterBenchOptions;
import dev.huck.bench.cluster.NodeLauncher;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code huck-bench scenarios}, which runs the benchmark scenarios and reports whether they reach their
 * goals.
 */
@Command(
        name = "scenarios",
        description = {
            "Measures how clusters on this machine behave in various situations, compared with undisturbed operation"
                    + " or with redis-server in the same run, and reports which goals are reached.",
            "",
            "Prints a table and writes it to target/bench/COMMIT/scenarios.md. The exit code is 1 if a scenario"
                    + " failed; a missed goal is not a failure.",
            "",
            "All servers that it starts listen on loopback only, and stop when it exits."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
public final class ScenarioBenchCommand implements Callable<Integer> {
    private static List<BenchmarkScenario> all(OtherBuildScenario builds) {
        return List.of(
                new FollowedClusterScenario(),
                new SingleNodeScenario(),
                new ThroughputScenario(),
                new ManyKeysScenario(),
                builds,
                new ManyGroupsScenario(),
                new ShardThroughputScenario());
    }

    /** The names of all scenarios, for the {@code --help} text. */
    static final class ScenarioNames extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        ScenarioNames() {
            super(all(new OtherBuildScenario()).stream()
                    .map(BenchmarkScenario::name)
                    .toList());
        }
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--only",
            paramLabel = "NAME",
            split = ",",
            completionCandidates = ScenarioNames.class,
            description = "scenarios to run (default: all): ${COMPLETION-CANDIDATES}")
    private List<String> only = new ScenarioNames();

    @Option(names = "--quick", description = "run each scenario for a fifth of its time, as a smoke test")
    private boolean quick;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "rounds with new clusters, where clusters take turns (default: 3; quick: 1)")
    private @Nullable Integer rounds;

    @Option(
            names = "--settling",
            paramLabel = "S",
            description = "warm-up of each such cluster (default: 30; quick: 6)")
    private @Nullable Integer settling;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description =
                    "measured time of each load on each such cluster, four slices a second (default: 8; quick: 3)")
    private @Nullable Integer seconds;

    @Mixin
    private OtherBuildScenario builds = new OtherBuildScenario();

    @Mixin
    private ClusterBenchOptions setup = new ClusterBenchOptions();

    @Override
    public Integer call() throws IOException {
        for (String name : only) {
            if (!new ScenarioNames().contains(name)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "no scenario '" + name + "'; choose from " + String.join(", ", new ScenarioNames()));
            }
        }
        MeasurementPlan plan = plan();
        NodeLauncher launcher = setup.launcher();
        try (ScratchFolder scratch = setup.scratch();
                ChildProcesses children = new ChildProcesses(scratch)) {
            Map<String, String> about = setup.describeEnvironment(launcher, scratch);
            about.put("run", quick ? "quick" : "standard");
            Path baseline = builds.baseline();
            if (baseline != null) {
                about.put("baseline build", baseline.toString());
            }
            Path file = ProjectPaths.RESULTS
                    .resolve(about.getOrDefault("commit", BenchmarkHost.UNKNOWN))
                    .resolve("scenarios.md");
            ScenarioReport findings = new ScenarioReport(file, about);
            for (BenchmarkScenario scenario : all(builds)) {
                if (only.contains(scenario.name())) {
                    try (ScratchFolder own = new ScratchFolder(scratch.folder().resolve(scenario.name()))) {
                        BenchmarkHost.sync(own.folder());
                        findings.runScenario(
                                scenario,
                                new BenchmarkScenarioContext(children, launcher, own.folder(), quick).withPlan(plan));
                    }
                }
            }
            System.err.println("written to " + file);
            return findings.hasFailures() ? 1 : 0;
        }
    }

    private MeasurementPlan plan() {
        if (Stream.of(rounds, settling, seconds, builds.nodes()).anyMatch(value -> value != null && value < 1)) {
            throw new ParameterException(
                    spec.commandLine(), "--rounds, --settling, --seconds and --nodes must be at least 1");
        }
        MeasurementPlan usual = quick ? MeasurementPlan.QUICK : MeasurementPlan.STANDARD;
        return new MeasurementPlan(
                rounds != null ? rounds : usual.rounds(),
                settling != null ? settling : usual.warmUp(),
                seconds != null ? seconds : usual.seconds(),
                usual.manyKeys(),
                false);
    }
}
