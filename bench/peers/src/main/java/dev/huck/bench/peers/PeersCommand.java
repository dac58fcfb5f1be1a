package dev.huck.bench.peers;

import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.peers.LibraryComparison.Group;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.bench.report.ReportTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Compares Huck with other Raft libraries for {@code huck-bench peers}. It is a separate program because it needs the
 * class path, and libraries that no other module uses.
 */
@Command(
        name = "huck-bench peers",
        description = {
            "Compares Huck with other Raft libraries for the JVM: SOFAJRaft, Aeron Cluster, Apache Ratis and MicroRaft."
                    + " About 40 minutes.",
            "",
            "Three processes embed a node each, and the leader keeps commands of 100 bytes in flight. Acknowledged"
                    + " commands are synced to disk, except with 'microraft memory'. The clusters take turns, and each ratio"
                    + " has its 95 %% confidence interval. Writes target/bench/COMMIT/peers.md."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
public final class PeersCommand implements Callable<Integer> {
    @Option(
            names = "--quick",
            description = "one round with 10 seconds of warm-up, too short for the JIT compiler: about 4 minutes")
    private boolean quick;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "measured time of each load on each cluster, four slices a second (default: 12; quick: 3)")
    private @Nullable Integer seconds;

    @Option(
            names = "--settling",
            paramLabel = "S",
            description =
                    "warm-up of each new cluster; if it is long enough, the rate after 20 s is measured too (default: 30)")
    private @Nullable Integer settling;

    @Option(names = "--rounds", paramLabel = "N", description = "rounds, each with new clusters (default: 3)")
    private @Nullable Integer rounds;

    @Option(
            names = "--outstanding",
            paramLabel = "N",
            split = ",",
            description = "numbers of commands in flight (default: 1,64,1024)")
    private List<Integer> outstanding = List.of(1, 64, 1024);

    @Option(
            names = "--only",
            paramLabel = "NAME",
            split = ",",
            description = "only libraries whose names have these prefixes, such as huck,ratis,'microraft sqlite'")
    private @Nullable List<String> only;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            split = ",",
            description =
                    "compare with the Huck that 'huck-bench peers' has built in these checkouts; this checkout gives a"
                            + " second copy. --only is then 'huck segment' by default")
    private List<Path> baselines = List.of();

    @Option(
            names = "--dir",
            description = "where the nodes write, in a subfolder 'run' that is deleted (default: target/bench-peers)")
    private Path directory = ProjectPaths.FOLDER.resolve(Path.of("target", "bench-peers"));

    @Mixin
    private LibraryTuningOptions tuning = new LibraryTuningOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /**
     * Runs the comparison and exits.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PeersCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        List<String> prefixes = only != null ? only : List.of(baselines.isEmpty() ? "" : "huck segment");
        List<BenchmarkedRaftLibrary> libraries = Arrays.stream(BenchmarkedRaftLibrary.values())
                .filter(library -> prefixes.stream().anyMatch(library.toString()::startsWith))
                .toList();
        if (libraries.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "no library matches " + prefixes + "; there are " + List.of(BenchmarkedRaftLibrary.values()));
        }
        int roundCount = rounds != null ? rounds : quick ? 1 : 3;
        int measured = seconds != null ? seconds : quick ? 3 : 12;
        int warmUp = settling != null ? settling : quick ? 10 : 30;
        if (roundCount < 1 || measured < 1 || warmUp < 0 || outstanding.stream().anyMatch(count -> count < 1)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--rounds, --seconds and --outstanding must be at least 1, and --settling at least 0");
        }
        List<LibrarySetup> setups = setups(libraries);
        String commit = BenchmarkHost.commit(ProjectPaths.FOLDER);
        Map<String, String> about = BenchmarkHost.describe(ProjectPaths.FOLDER);
        about.put("commit", commit);
        about.put("libraries", LibraryComparison.versions());
        ReportTable run = new ReportTable("about", "this run");
        about.forEach(run::row);

        LibraryComparison comparison = new LibraryComparison(
                directory.toAbsolutePath().resolve("run"),
                outstanding,
                setups.get(0),
                List.of(new Group(setups.subList(1, setups.size()), roundCount, warmUp, measured)));
        LibraryComparisonReport report = comparison.run();
        String text = String.join("\n", run.markdown(), comparison.method(), report.markdown());
        Path file = ProjectPaths.RESULTS.resolve(Path.of(commit, "peers.md"));
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        System.out.print(text);
        System.out.println("written to " + file);
        return report.hasFailures() ? 1 : 0;
    }

    /** Returns the setups to measure. The first is compared with all others. */
    private List<LibrarySetup> setups(List<BenchmarkedRaftLibrary> libraries) {
        List<LibrarySetup> setups = new ArrayList<>();
        libraries.forEach(library -> setups.addAll(tuning.setups(library)));
        BenchmarkedRaftLibrary first = libraries.get(0);
        for (Path checkout : baselines) {
            if (!first.isHuck()) {
                throw new ParameterException(
                        spec.commandLine(), "--baseline needs a Huck among the libraries of --only");
            }
            if (!Files.isDirectory(LibrarySetup.jarFolder(checkout))) {
                throw new ParameterException(
                        spec.commandLine(),
                        "nothing is built in " + checkout + "; run 'bin/huck-bench peers --help' there first");
            }
            Map<String, String> settings = new HashMap<>(setups.get(0).settings());
            settings.put(
                    LibrarySetup.BUILD, checkout.toAbsolutePath().normalize().toString());
            setups.add(new LibrarySetup(first, settings));
        }
        return setups.stream().distinct().toList();
    }
}
