package dev.huck.bench.peers;

import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.peers.LibraryComparisonReport.Load;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Measures libraries in rounds. Each turn starts a new cluster, warms it up with the heaviest load, and measures every
 * load. Only one cluster exists at a time.
 *
 * @param folder where the nodes write; it is deleted after each turn
 * @param outstanding the numbers of commands in flight
 * @param warmUp the time under load before the warm measurements begin
 * @param duration the duration of each measurement
 */
record LibraryComparison(Path folder, List<Integer> outstanding, Duration warmUp, Duration duration) {
    /** The time under load at which a new cluster's rate is measured, if the warm-up lasts that long. */
    static final Duration EARLY = Duration.ofSeconds(20);

    LibraryComparison {
        outstanding = outstanding.stream().sorted(Comparator.reverseOrder()).toList();
    }

    /** Measures each setup in its number of rounds. Every second round has the reverse order. */
    LibraryComparisonReport run(List<LibrarySetup> setups, ToIntFunction<LibrarySetup> rounds) {
        LibraryComparisonReport report = new LibraryComparisonReport();
        List<LibrarySetup> order = new ArrayList<>(setups);
        int mostRounds = setups.stream().mapToInt(rounds).max().orElse(0);
        for (int round = 1; round <= mostRounds; round++) {
            for (LibrarySetup setup : order) {
                if (round <= rounds.applyAsInt(setup)) {
                    try {
                        measure(round, setup, report);
                    } catch (IOException e) {
                        String failure = "round " + round + ", " + setup + ": " + e.getMessage();
                        System.err.println(failure);
                        report.addFailure(failure);
                    }
                }
            }
            Collections.reverse(order);
        }
        return report;
    }

    private void measure(int round, LibrarySetup setup, LibraryComparisonReport report) throws IOException {
        BenchmarkHost.sync(Files.createDirectories(folder));
        try (RaftLibraryCluster cluster = new RaftLibraryCluster(folder, setup)) {
            int heaviest = outstanding.get(0);
            Duration beforeEarly = EARLY.minus(duration.dividedBy(2));
            Duration afterEarly = warmUp.minus(beforeEarly).minus(duration);
            if (beforeEarly.isNegative() || afterEarly.isNegative()) {
                warmUp(cluster, warmUp);
            } else {
                warmUp(cluster, beforeEarly);
                measure(round, cluster, new Load(heaviest, true), report);
                warmUp(cluster, afterEarly);
            }
            for (int inFlight : outstanding) {
                measure(round, cluster, new Load(inFlight, false), report);
            }
        }
    }

    private void warmUp(RaftLibraryCluster cluster, Duration time) throws IOException {
        if (!time.isZero()) {
            cluster.load(outstanding.get(0), time);
        }
    }

    private void measure(int round, RaftLibraryCluster cluster, Load load, LibraryComparisonReport report)
            throws IOException {
        ClusterMeasurement measured = cluster.load(load.outstanding(), duration);
        cluster.verifyAppliedOnce();
        report.add(round, load, cluster.setup(), measured);
        System.err.printf(
                "round %d, %s, %s: %,.0f a second, CPU %,.1f µs%n",
                round, cluster.setup(), load, measured.perSecond(), measured.processorMicros());
    }

    /** Describes the method in sentences, for a report. */
    String method() {
        return ("Three processes embed a node each, and the leader's process keeps commands of 100 bytes in flight."
                        + " Each turn starts a new cluster while no other runs, and warms it up for %d s with %,d in"
                        + " flight. Each load is then measured for %d s. CPU time is that of all three processes per"
                        + " command. Figures are medians over the rounds, and ratios are medians of the ratios within a"
                        + " round. Flags of every JVM: %s.")
                .formatted(warmUp.toSeconds(), outstanding.get(0), duration.toSeconds(), tuningFlags());
    }

    /** Returns the nodes' JVM flags without those that only grant access, name a path or direct the JVM's warnings. */
    private static String tuningFlags() {
        List<String> flags = BenchmarkedNodeProcess.jvmFlags().stream()
                .filter(flag -> !flag.matches("(--add-|--enable-native|--sun-misc|-Xlog|-Dhuck.home|-Dlogback).*"))
                .toList();
        return flags.isEmpty() ? "the defaults" : "`" + String.join(" ", flags) + "`";
    }

    /** Returns the names of the Raft libraries' jars, which end with their versions. */
    static String versions() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(jar -> Path.of(jar).getFileName().toString())
                .filter(jar -> jar.matches("(raft-core|jraft-core|aeron-all|ratis-server|microraft)-\\d.*"))
                .map(jar -> jar.replaceFirst("\\.jar$", ""))
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
