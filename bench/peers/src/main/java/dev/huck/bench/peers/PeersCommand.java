package dev.huck.bench.peers;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.harness.ChildProcesses;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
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
            "Compares Huck with other Raft libraries for the JVM: SOFAJRaft, Apache Ratis and MicroRaft. About 25 minutes.",
            "",
            "Three processes embed a node each, and the leader keeps commands of 100 bytes in flight. Acknowledged"
                    + " commands are synced to disk, except with 'microraft memory'. One cluster runs at a time, and is warmed"
                    + " up before it is measured. Writes target/bench/COMMIT/peers.md."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
public final class PeersCommand implements Callable<Integer> {
    @Option(
            names = "--quick",
            description = "one round after 10 seconds of warm-up, too short for the JIT compiler: about 3 minutes")
    private boolean quick;

    @Option(names = "--seconds", paramLabel = "S", description = "duration of each measurement (default: 5)")
    private int seconds = 5;

    @Option(names = "--settling", paramLabel = "S", description = "warm-up of each new cluster (default: 30)")
    private @Nullable Integer settling;

    @Option(names = "--rounds", paramLabel = "N", description = "rounds; their medians are reported (default: 5)")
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
    private List<String> only = List.of("");

    @Option(
            names = "--dir",
            description = "where the nodes write, in a subfolder 'run' that is deleted (default: target/bench-peers)")
    private Path directory = ProjectPaths.FOLDER.resolve(Path.of("target", "bench-peers"));

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /**
     * Runs the comparison and exits.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PeersCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        List<BenchmarkedRaftLibrary> libraries = Arrays.stream(BenchmarkedRaftLibrary.values())
                .filter(library -> only.stream().anyMatch(library.toString()::startsWith))
                .toList();
        if (libraries.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "no library matches " + only + "; there are " + List.of(BenchmarkedRaftLibrary.values()));
        }
        String commit = BenchmarkHost.commit(ProjectPaths.FOLDER);
        Map<String, String> about = BenchmarkHost.describe(ProjectPaths.FOLDER);
        about.put("commit", commit);
        about.put("libraries", versions());
        about.put(
                "flags of each JVM",
                String.join(" ", ManagementFactory.getRuntimeMXBean().getInputArguments()));
        LibraryComparisonReport report = new LibraryComparisonReport(about);
        int failures = 0;
        for (int round = 1; round <= (rounds != null ? rounds : quick ? 1 : 5); round++) {
            for (BenchmarkedRaftLibrary library : libraries) {
                try {
                    measure(round, library, report);
                } catch (IOException e) {
                    failures++;
                    String failure = "round " + round + ", " + library + ": " + e.getMessage();
                    System.err.println(failure);
                    report.addFailure(failure);
                }
            }
        }
        Path file = ProjectPaths.RESULTS.resolve(Path.of(commit, "peers.md"));
        Files.createDirectories(file.getParent());
        Files.writeString(file, report.markdown());
        System.out.print(report.markdown());
        System.out.println("written to " + file);
        return failures == 0 ? 0 : 1;
    }

    /** Returns the names of the Raft libraries' jars, which end with their versions. */
    private static String versions() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(jar -> Path.of(jar).getFileName().toString())
                .filter(jar -> jar.matches("(raft-core|jraft-core|ratis-server|microraft)-\\d.*"))
                .map(jar -> jar.replaceFirst("\\.jar$", ""))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /**
     * Measures one cluster. The load with the most commands in flight runs first, because it warms up the JVMs fastest.
     */
    private void measure(int round, BenchmarkedRaftLibrary library, LibraryComparisonReport report) throws IOException {
        Path run = directory.toAbsolutePath().resolve("run"); // The folder is deleted after the measurement.
        try (ChildProcesses children = new ChildProcesses(new ScratchFolder(run));
                RaftLibraryCluster cluster = new RaftLibraryCluster(children, run, library)) {
            List<Integer> loads = outstanding.stream().sorted((a, b) -> b - a).toList();
            cluster.load(loads.get(0), Duration.ofSeconds(settling != null ? settling : quick ? 10 : 30));
            for (int load : loads) {
                ClusterMeasurement measured = cluster.load(load, Duration.ofSeconds(seconds));
                cluster.verifyAppliedOnce();
                report.add(round, load, library, measured);
                System.err.printf(
                        "round %d, %s, %,d outstanding: %,.0f a second%n", round, library, load, measured.perSecond());
            }
        }
    }
}
