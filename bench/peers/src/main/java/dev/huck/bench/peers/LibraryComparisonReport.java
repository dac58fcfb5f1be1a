package dev.huck.bench.peers;

import dev.huck.bench.report.PerformanceMetrics;
import dev.huck.bench.report.ReportTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/** Collects the measurements of Raft libraries, and formats them as a comparison table. */
final class LibraryComparisonReport {
    /**
     * A load, and when it was measured.
     *
     * @param outstanding the number of commands in flight
     * @param isEarly whether the cluster had been under load for only {@link LibraryComparison#EARLY}
     */
    record Load(int outstanding, boolean isEarly) {
        static Load warm(int outstanding) {
            return new Load(outstanding, false);
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%,d in flight", outstanding)
                    + (isEarly ? ", after " + LibraryComparison.EARLY.toSeconds() + " s" : "");
        }
    }

    private record RoundResult(int round, Load load, LibrarySetup setup, ClusterMeasurement measured) {}

    private final List<RoundResult> entries = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /** Records that a round failed; the measurements that the round completed still count. */
    void addFailure(String what) {
        failures.add(what);
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    void add(int round, Load load, LibrarySetup setup, ClusterMeasurement measured) {
        entries.add(new RoundResult(round, load, setup, measured));
    }

    /** Returns the measured loads, from the lightest to the heaviest, and the early one last. */
    List<Load> loads() {
        return entries.stream()
                .map(RoundResult::load)
                .distinct()
                .sorted(Comparator.comparing(Load::isEarly).thenComparingInt(Load::outstanding))
                .toList();
    }

    /** Returns the setups that have a measurement, in the order of their libraries. */
    List<LibrarySetup> setups() {
        return entries.stream()
                .map(RoundResult::setup)
                .distinct()
                .sorted(Comparator.comparing(LibrarySetup::library))
                .toList();
    }

    private List<RoundResult> rounds(Load load, LibrarySetup setup) {
        return entries.stream()
                .filter(entry -> entry.load.equals(load) && entry.setup.equals(setup))
                .toList();
    }

    /** Returns the median of a figure over the rounds; empty if no round has measured it. */
    OptionalDouble median(Load load, LibrarySetup setup, ToDoubleFunction<ClusterMeasurement> figure) {
        List<RoundResult> rounds = rounds(load, setup);
        return rounds.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(PerformanceMetrics.median(rounds, entry -> figure.applyAsDouble(entry.measured)));
    }

    /**
     * Returns one setup's throughput relative to another's, as the median of the per-round ratios, because the host's
     * speed varies between rounds. It is empty if no round has measured both.
     */
    OptionalDouble ratio(Load load, LibrarySetup setup, LibrarySetup other) {
        List<Double> ratios = new ArrayList<>();
        for (RoundResult ours : rounds(load, setup)) {
            for (RoundResult theirs : rounds(load, other)) {
                if (ours.round == theirs.round) {
                    ratios.add(ours.measured.perSecond() / theirs.measured.perSecond());
                }
            }
        }
        return ratios.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(PerformanceMetrics.median(ratios, Double::doubleValue));
    }

    /** Returns a table of the medians, ordered by load and then by library, with Huck's ratios to the other libraries. */
    String markdown() {
        List<LibrarySetup> hucks = setups().stream().allMatch(LibraryComparisonReport::hasNoRatio)
                ? List.of()
                : setups().stream().filter(setup -> setup.library().isHuck()).toList();
        List<String> head =
                new ArrayList<>(List.of("load", "library", "rounds", "commands/s", "p50, µs", "p99, µs", "CPU, µs"));
        hucks.forEach(huck -> head.add(huck + " is"));
        ReportTable table = new ReportTable(head.toArray(String[]::new));
        for (Load load : loads()) {
            for (LibrarySetup setup : setups()) {
                if (!rounds(load, setup).isEmpty()) {
                    table.row(row(load, setup, hucks));
                }
            }
        }
        StringBuilder text = new StringBuilder(table.markdown());
        failures.forEach(failure -> text.append("\nFailed: ").append(failure).append('\n'));
        return text.toString();
    }

    private String[] row(Load load, LibrarySetup setup, List<LibrarySetup> hucks) {
        List<String> cells = new ArrayList<>(List.of(
                load.toString(),
                setup.toString(),
                "" + rounds(load, setup).size(),
                format("%,.0f", median(load, setup, ClusterMeasurement::perSecond)),
                format("%,.0f", median(load, setup, ClusterMeasurement::p50)),
                format("%,.0f", median(load, setup, ClusterMeasurement::p99)),
                format("%,.1f", median(load, setup, ClusterMeasurement::processorMicros))));
        for (LibrarySetup huck : hucks) {
            cells.add(hasNoRatio(setup) ? "" : format("%.2f × as fast", ratio(load, huck, setup)));
        }
        return cells.toArray(String[]::new);
    }

    /** Huck is compared neither with itself, nor with a library that writes nothing to disk. */
    private static boolean hasNoRatio(LibrarySetup setup) {
        return setup.library().isHuck() || setup.library() == BenchmarkedRaftLibrary.MICRORAFT_MEMORY;
    }

    private static String format(String format, OptionalDouble value) {
        return value.isEmpty() ? "" : String.format(Locale.ROOT, format, value.getAsDouble());
    }
}
