package dev.huck.bench;

import dev.huck.bench.cluster.ClusterCommand;
import dev.huck.bench.etcd.EtcdCommand;
import dev.huck.bench.load.LoadCommand;
import dev.huck.bench.report.CheckCommand;
import dev.huck.bench.scenarios.ScenariosCommand;
import dev.huck.bench.streams.StreamsCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code huck-bench}; each benchmark is a subcommand. */
@Command(
        name = "huck-bench",
        description = "Benchmarks of Huck and its parts, each next to a baseline from the same run.",
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1",
        footer = {
            "",
            "Measures the cost of a command in each part of a node, with JMH: huck-bench parts --help",
            "Compares Huck with other Raft libraries: huck-bench peers --help"
        },
        subcommands = {
            LogCommand.class,
            LoadCommand.class,
            ClusterCommand.class,
            ScenariosCommand.class,
            StreamsCommand.class,
            EtcdCommand.class,
            CheckCommand.class
        })
public final class HuckBench {
    private static final String LOGGING = "logback.configurationFile";

    private HuckBench() {}

    /**
     * Runs a subcommand and exits.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        if (System.getProperty(LOGGING) == null) {
            System.setProperty(LOGGING, "huck-bench-logback.xml");
        }
        CommandLine line = new CommandLine(new HuckBench());
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler((failure, command, parsed) -> {
            command.getErr().println("huck-bench: " + failure.getMessage());
            return 1;
        });
        System.exit(line.execute(arguments));
    }
}
