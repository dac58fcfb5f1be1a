package dev.huck.bench.peers;

import static dev.huck.bench.peers.BenchmarkedRaftLibrary.AERON;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.HUCK_CHRONICLE;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.HUCK_LMDB;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.HUCK_SEGMENT;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.MICRORAFT_SQLITE;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.RATIS;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.SOFAJRAFT;

import dev.huck.bench.peers.LibraryComparisonReport.Load;
import dev.huck.bench.report.BarChart;
import dev.huck.bench.report.ReportSection;
import dev.huck.bench.report.ReportSection.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Measures the parts of the performance report that embed a library.
 *
 * @param folder where the nodes write
 * @param duration the duration of each measurement
 */
record LibrarySections(Path folder, Duration warmUp, Duration duration) {
    private static final int HEAVY = 1024;
    private static final Set<BenchmarkedRaftLibrary> MAJOR = Set.of(HUCK_SEGMENT, SOFAJRAFT, AERON);

    private record Goal(BenchmarkedRaftLibrary huck, BenchmarkedRaftLibrary peer, Load load, double ratio) {}

    private static final List<Goal> GOALS = List.of(
            new Goal(HUCK_SEGMENT, SOFAJRAFT, Load.warm(HEAVY), 4),
            new Goal(HUCK_SEGMENT, SOFAJRAFT, new Load(HEAVY, true), 3),
            new Goal(HUCK_SEGMENT, SOFAJRAFT, Load.warm(1), 1.3),
            new Goal(HUCK_LMDB, SOFAJRAFT, Load.warm(1), 1),
            new Goal(HUCK_CHRONICLE, SOFAJRAFT, Load.warm(1), 1),
            new Goal(HUCK_SEGMENT, AERON, Load.warm(HEAVY), 1),
            new Goal(HUCK_SEGMENT, AERON, Load.warm(1), 1));

    /**
     * Measures the durable libraries side by side.
     *
     * @param rounds the rounds of Huck's default store, SOFAJRaft and Aeron
     * @param minorRounds the rounds of the other stores and libraries
     */
    ReportSection libraries(LibraryTuningOptions tuning, int rounds, int minorRounds) {
        LibraryComparison comparison = new LibraryComparison(folder, List.of(1, 64, HEAVY), warmUp, duration);
        // Libraries whose ratio has a goal run close to each other.
        List<LibrarySetup> setups = Stream.of(
                        RATIS, MICRORAFT_SQLITE, HUCK_CHRONICLE, HUCK_LMDB, SOFAJRAFT, HUCK_SEGMENT, AERON)
                .flatMap(library -> tuning.setups(library).stream())
                .toList();
        LibraryComparisonReport report =
                comparison.run(setups, setup -> MAJOR.contains(setup.library()) ? rounds : minorRounds);
        return section("Raft libraries", "libraries", comparison, report, targets(report));
    }

    /** Measures Huck on each log store at each durability. */
    ReportSection stores(int rounds) {
        LibraryComparison comparison = new LibraryComparison(folder, List.of(1, HEAVY), warmUp, duration);
        List<LibrarySetup> setups = new ArrayList<>();
        for (String durability : List.of("high", "medium", "low")) {
            for (BenchmarkedRaftLibrary store : List.of(HUCK_SEGMENT, HUCK_LMDB, HUCK_CHRONICLE)) {
                setups.add(new LibrarySetup(store, Map.of(BenchmarkedHuckNode.DURABILITY, durability)));
            }
        }
        return section("Log stores", "stores", comparison, comparison.run(setups, setup -> rounds), List.of());
    }

    /** Returns the goals that were measured. If a peer has several setups, the fastest one for each load counts. */
    static List<Target> targets(LibraryComparisonReport report) {
        List<Target> targets = new ArrayList<>();
        for (Goal goal : GOALS) {
            report.setups().stream()
                    .filter(setup -> setup.library() == goal.peer)
                    .flatMapToDouble(peer -> report.ratio(goal.load, LibrarySetup.of(goal.huck), peer).stream())
                    .min()
                    .ifPresent(ratio -> targets.add(
                            new Target(goal.huck + ", " + goal.load + ", against " + goal.peer, ratio, goal.ratio)));
        }
        return targets;
    }

    private static ReportSection section(
            String title,
            String name,
            LibraryComparison comparison,
            LibraryComparisonReport report,
            List<Target> targets) {
        return new ReportSection(
                title,
                comparison.method() + "\n\n" + report.markdown(),
                Map.of(
                        name,
                        plot(title + ", commands per second", report, ClusterMeasurement::perSecond),
                        name + "-p99",
                        plot(title + ", 99th percentile of the latency, µs", report, ClusterMeasurement::p99)),
                targets,
                report.hasFailures());
    }

    private static BarChart plot(
            String title, LibraryComparisonReport report, ToDoubleFunction<ClusterMeasurement> figure) {
        BarChart chart = new BarChart(title);
        for (Load load : report.loads()) {
            for (LibrarySetup setup : report.setups()) {
                report.median(load, setup, figure)
                        .ifPresent(value ->
                                chart.add(load.toString(), setup.toString(), value, setup.library() == HUCK_SEGMENT));
            }
        }
        return chart;
    }
}
