package dev.huck.bench.scenarios;

import dev.huck.bench.baseline.Scratch;
import dev.huck.bench.cluster.Launcher;
import dev.huck.bench.cluster.Machine;
import dev.huck.bench.cluster.Setup;
import dev.huck.bench.report.Home;
import dev.huck.bench.scenarios.stage.Stage;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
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
public final class ScenariosCommand implements Callable<Integer> {
    private static final List<Scenario> ALL = List.of(
            new SetLatency(),
            new Snapshots(),
            new PausedFollower(),
            new NewNode(),
            new Idle(),
            new IdleTicks(),
            new Memory(),
            new Start(),
            new ManyConnections(),
            new Strangers(),
            new Crowd(),
            new Encryption(),
            new ManyKeys(),
            new RedisBenchmark(),
            new SmallCollections(),
            new Compression(),
            new ClusterSizes());

    /** The names of all scenarios, for the {@code --help} text. */
    static final class Names extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        Names() {
            super(ALL.stream().map(Scenario::name).toList());
        }
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--only",
            paramLabel = "NAME",
            split = ",",
            completionCandidates = Names.class,
            description = "scenarios to run (default: all): ${COMPLETION-CANDIDATES}")
    private List<String> only = new Names();

    @Option(names = "--quick", description = "run each scenario for a fifth of its time, as a smoke test")
    private boolean quick;

    @Mixin
    private Setup setup = new Setup();

    @Override
    public Integer call() throws IOException {
        for (String name : only) {
            if (!new Names().contains(name)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "no scenario '" + name + "'; choose from " + String.join(", ", new Names()));
            }
        }
        Launcher launcher = setup.launcher();
        try (Scratch scratch = setup.scratch();
                ChildProcesses children = new ChildProcesses(scratch)) {
            Map<String, String> about = setup.about(launcher, scratch);
            about.put("run", quick ? "quick" : "standard");
            Path file = Home.RESULTS
                    .resolve(about.getOrDefault("commit", Machine.UNKNOWN))
                    .resolve("scenarios.md");
            Findings findings = new Findings(file, about);
            for (Scenario scenario : ALL) {
                if (only.contains(scenario.name())) {
                    try (Scratch own = new Scratch(scratch.folder().resolve(scenario.name()))) {
                        Machine.sync(own.folder());
                        findings.of(scenario, new Stage(children, launcher, own.folder(), quick));
                    }
                }
            }
            System.err.println("written to " + file);
            return findings.areIncomplete() ? 1 : 0;
        }
    }
}
