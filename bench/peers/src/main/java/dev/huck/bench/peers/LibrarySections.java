package dev.huck.bench.peers;

import static dev.huck.bench.peers.BenchmarkedRaftLibrary.AERON;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.HUCK_CHRONICLE;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.HUCK_LMDB;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.HUCK_SEGMENT;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.MICRORAFT_SQLITE;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.RATIS;
import static dev.huck.bench.peers.BenchmarkedRaftLibrary.SOFAJRAFT;

import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.peers.LibraryComparison.Group;
import dev.huck.bench.peers.LibraryComparisonReport.Load;
import dev.huck.bench.report.ReportSection;
import dev.huck.bench.report.ReportSection.Target;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures the parts of the performance report that embed a library.
 *
 * @param folder where the nodes write
 */
record LibrarySections(Path folder, MeasurementPlan plan) {
    private static final int HEAVY = 1024;
    private static final LibrarySetup HUCK = LibrarySetup.of(HUCK_SEGMENT);

    /** Ratis and MicroRaft are many times slower, which the fewest slices with an interval show. */
    private static final double MINOR_SECONDS = 3;

    private record Goal(BenchmarkedRaftLibrary peer, Load load, double ratio) {}

    private static final List<Goal> GOALS = List.of(
            new Goal(AERON, Load.warm(HEAVY), 1.5),
            new Goal(AERON, new Load(HEAVY, true), 1),
            new Goal(AERON, Load.warm(64), 1.3),
            new Goal(AERON, Load.warm(1), 1.2),
            new Goal(SOFAJRAFT, Load.warm(HEAVY), 5));

    /**
     * Compares Huck with the other durable libraries.
     *
     * @param minorRounds the rounds of Ratis and MicroRaft
     */
    ReportSection libraries(LibraryTuningOptions tuning, int minorRounds) throws IOException {
        Group major = new Group(
                Stream.of(AERON, SOFAJRAFT)
                        .flatMap(library -> tuning.setups(library).stream())
                        .toList(),
                plan.rounds(),
                plan.warmUp(),
                plan.seconds());
        Group minor = new Group(
                List.of(LibrarySetup.of(MICRORAFT_SQLITE), LibrarySetup.of(RATIS)),
                Math.min(minorRounds, plan.rounds()),
                plan.isBrief() ? plan.warmUp() / 2 : plan.warmUp(),
                Math.min(MINOR_SECONDS, plan.seconds()));
        LibraryComparison comparison =
                new LibraryComparison(folder, List.of(1, 64, HEAVY), HUCK, List.of(major, minor));
        return section("Raft libraries", "libraries", comparison);
    }

    /** Compares the default log store and durability with the others; a brief plan changes only one of the two. */
    ReportSection stores() throws IOException {
        List<LibrarySetup> setups =
                new ArrayList<>(List.of(LibrarySetup.of(HUCK_LMDB), LibrarySetup.of(HUCK_CHRONICLE)));
        if (plan.isBrief()) {
            setups.add(withDurability(HUCK_SEGMENT, "low"));
        } else {
            for (BenchmarkedRaftLibrary store : List.of(HUCK_SEGMENT, HUCK_LMDB, HUCK_CHRONICLE)) {
                setups.addAll(List.of(withDurability(store, "medium"), withDurability(store, "low")));
            }
        }
        Group all = new Group(setups, plan.rounds(), plan.warmUp(), plan.seconds());
        return section("Log stores", "stores", new LibraryComparison(folder, List.of(1, HEAVY), HUCK, List.of(all)));
    }

    private static LibrarySetup withDurability(BenchmarkedRaftLibrary store, String durability) {
        return new LibrarySetup(store, Map.of(BenchmarkedHuckNode.DURABILITY, durability));
    }

    /** Returns the goals that were measured. If a peer has several setups, the fastest one for each load counts. */
    static List<Target> targets(LibraryComparisonReport report) {
        List<Target> targets = new ArrayList<>();
        for (Goal goal : GOALS) {
            report.comparisons(goal.load).entrySet().stream()
                    .filter(other -> other.getKey().library() == goal.peer)
                    .map(other -> other.getValue().ratio(LoadSlice::rate))
                    .min(Comparator.comparingDouble(MedianRatio::median))
                    .ifPresent(ratio ->
                            targets.add(new Target(goal.load + ", against " + goal.peer, ratio, goal.ratio, false)));
        }
        return targets;
    }

    private static ReportSection section(String title, String name, LibraryComparison comparison) throws IOException {
        LibraryComparisonReport report = comparison.run();
        return new ReportSection(
                title,
                comparison.method() + "\n" + report.markdown(),
                Map.of(name, report.plot(title)),
                targets(report),
                report.hasFailures());
    }
}
