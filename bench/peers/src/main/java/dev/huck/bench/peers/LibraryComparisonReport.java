package dev.huck.bench.peers;

import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.compare.PairedSlices;
import dev.huck.bench.report.BarChart;
import dev.huck.bench.report.ReportTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects the measurements of Raft libraries, and formats them as a comparison table. */
final class LibraryComparisonReport {
    /**
     * A load, and when it was measured.
     *
     * @param outstanding the number of commands in flight
     * @param isEarly whether the cluster had been under load for only {@link LibraryComparison#EARLY_SECONDS}
     */
    record Load(int outstanding, boolean isEarly) {
        static Load warm(int outstanding) {
            return new Load(outstanding, false);
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%,d in flight", outstanding)
                    + (isEarly ? ", after " + LibraryComparison.EARLY_SECONDS + " s" : "");
        }
    }

    private final LibrarySetup subject;

    /** The subject's slices, from the heaviest load to the lightest, and the early one last. */
    private final Map<Load, List<LoadSlice>> ofSubject = new TreeMap<>(
            Comparator.comparing(Load::isEarly).thenComparing(Load::outstanding, Comparator.reverseOrder()));

    private final Map<Load, Map<LibrarySetup, PairedSlices>> comparisons = new LinkedHashMap<>();
    private final Map<LibrarySetup, Map<String, Double>> counts = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    LibraryComparisonReport(LibrarySetup subject) {
        this.subject = subject;
    }

    /** Records that a round failed; the measurements that the round completed still count. */
    void addFailure(String what) {
        System.err.println(what);
        failures.add(what);
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    void addSubject(Load load, List<LoadSlice> slices) {
        ofSubject.computeIfAbsent(load, absent -> new ArrayList<>()).addAll(slices);
    }

    /** Adds a round in which the subject and another library took turns. */
    void add(Load load, LibrarySetup other, List<LoadSlice> ours, List<LoadSlice> theirs) {
        comparisons
                .computeIfAbsent(load, absent -> new LinkedHashMap<>())
                .computeIfAbsent(other, absent -> new PairedSlices())
                .add(ours, theirs);
    }

    /** Records what the kernel has counted for each command, with one in flight. */
    void setCounts(LibrarySetup setup, Map<String, Double> forEachCommand) {
        counts.put(setup, forEachCommand);
    }

    /** Returns the subject's comparison with each other library under a load. */
    Map<LibrarySetup, PairedSlices> comparisons(Load load) {
        return comparisons.getOrDefault(load, Map.of());
    }

    /** Returns a table of the figures with the subject's ratios to the other libraries, and one of the kernel's counts. */
    String markdown() {
        ReportTable table = new ReportTable(
                "load",
                "library",
                "commands/s",
                "p50, µs",
                "p99, µs",
                "CPU, µs",
                "rate of " + subject + ", relative",
                "its CPU time, relative");
        ofSubject.forEach((load, slices) -> {
            table.row(row(load, subject, LoadSlice.join(slices), "", ""));
            comparisons(load).forEach((other, compared) -> {
                boolean isDurable = other.library() != BenchmarkedRaftLibrary.MICRORAFT_MEMORY;
                table.row(row(
                        load,
                        other,
                        compared.baseline(),
                        isDurable ? compared.ratio(LoadSlice::rate).toString() : "not comparable",
                        isDurable ? compared.ratio(LoadSlice::cpuMicros).toString() : ""));
            });
        });
        StringBuilder text = new StringBuilder(table.markdown()).append(countsMarkdown());
        failures.forEach(failure -> text.append("\nFailed: ").append(failure).append('\n'));
        return text.toString();
    }

    private static String[] row(Load load, LibrarySetup setup, LoadSlice figures, String rate, String cpu) {
        return new String[] {
            load.toString(),
            setup.toString(),
            String.format(Locale.ROOT, "%,.0f", figures.rate()),
            String.format(Locale.ROOT, "%,.0f", figures.p50Micros()),
            String.format(Locale.ROOT, "%,.0f", figures.p99Micros()),
            String.format(Locale.ROOT, "%,.1f", figures.cpuMicros()),
            rate,
            cpu
        };
    }

    private String countsMarkdown() {
        Map<String, Double> first = counts.get(subject);
        if (first == null) {
            return "";
        }
        ReportTable table = new ReportTable(
                Stream.concat(Stream.of("for each command on three nodes, 1 in flight"), first.keySet().stream())
                        .toArray(String[]::new));
        counts.forEach((setup, each) -> table.row(Stream.concat(
                        Stream.of(setup.toString()),
                        each.values().stream().map(count -> String.format(Locale.ROOT, "%.1f", count)))
                .toArray(String[]::new)));
        return "\n" + table.markdown();
    }

    /** Returns a chart of each library's rate, relative to the subject's. */
    BarChart plot(String title) {
        BarChart chart = new BarChart(title + ": rate relative to " + subject);
        for (Load load : ofSubject.keySet()) {
            chart.add(load.toString(), subject.toString(), MedianRatio.ONE, true);
            comparisons(load)
                    .forEach((other, compared) -> chart.add(
                            load.toString(),
                            other.toString(),
                            compared.ratio(LoadSlice::rate).inverse(),
                            false));
        }
        return chart;
    }
}
