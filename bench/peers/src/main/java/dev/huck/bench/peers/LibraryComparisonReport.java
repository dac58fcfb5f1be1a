package dev.huck.bench.peers;

import dev.huck.bench.report.PerformanceMetrics;
import dev.huck.bench.report.ReportTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Formats the measurements of all Raft libraries as a comparison table. */
final class LibraryComparisonReport {
    private record RoundResult(
            int round, int outstanding, BenchmarkedRaftLibrary library, ClusterMeasurement measured) {}

    private final Map<String, String> about;
    private final List<RoundResult> entries = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /**
     * Creates a report without measurements.
     *
     * @param about the host, versions and flags on which the results depend
     */
    LibraryComparisonReport(Map<String, String> about) {
        this.about = about;
    }

    /** Records that a round failed; the measurements that the round completed still count. */
    void addFailure(String what) {
        failures.add(what);
    }

    void add(int round, int outstanding, BenchmarkedRaftLibrary library, ClusterMeasurement measured) {
        entries.add(new RoundResult(round, outstanding, library, measured));
    }

    /** Returns a table of the medians over all rounds, ordered by load and then by library. */
    String markdown() {
        ReportTable table = new ReportTable(
                "outstanding",
                "library",
                "commands/s",
                "p50, µs",
                "p99, µs",
                "CPU, µs",
                "Huck on LMDB is",
                "Huck on Chronicle is");
        for (int outstanding :
                entries.stream().mapToInt(RoundResult::outstanding).distinct().toArray()) {
            for (BenchmarkedRaftLibrary library : BenchmarkedRaftLibrary.values()) {
                List<ClusterMeasurement> rounds = entries.stream()
                        .filter(entry -> entry.outstanding == outstanding && entry.library == library)
                        .map(RoundResult::measured)
                        .toList();
                if (!rounds.isEmpty()) {
                    table.row(
                            "%,d".formatted(outstanding),
                            library.toString(),
                            median("%,.0f", rounds, ClusterMeasurement::perSecond),
                            median("%,.0f", rounds, ClusterMeasurement::p50),
                            median("%,.0f", rounds, ClusterMeasurement::p99),
                            median("%,.1f", rounds, ClusterMeasurement::processorMicros),
                            ratio(BenchmarkedRaftLibrary.HUCK_LMDB, library, outstanding),
                            ratio(BenchmarkedRaftLibrary.HUCK_CHRONICLE, library, outstanding));
                }
            }
        }
        ReportTable run = new ReportTable("about", "this run");
        about.forEach(run::row);
        StringBuilder text = new StringBuilder(run.markdown() + "\n" + table.markdown());
        failures.forEach(failure -> text.append("\nFailed: ").append(failure).append('\n'));
        return text.toString();
    }

    /**
     * Returns Huck's throughput relative to another library's, as the median of the per-round ratios, because the
     * host's speed varies between rounds.
     */
    private String ratio(BenchmarkedRaftLibrary huck, BenchmarkedRaftLibrary other, int outstanding) {
        List<Double> ratios = new ArrayList<>();
        for (RoundResult ours : entries) {
            for (RoundResult theirs : entries) {
                if (ours.library == huck
                        && theirs.library == other
                        && ours.outstanding == outstanding
                        && theirs.outstanding == outstanding
                        && ours.round == theirs.round) {
                    ratios.add(ours.measured.perSecond() / theirs.measured.perSecond());
                }
            }
        }
        // A library that writes nothing to disk gets no ratio.
        return ratios.isEmpty() || other.isHuck() || other == BenchmarkedRaftLibrary.MICRORAFT_MEMORY
                ? ""
                : median("%.2f × as fast", ratios, Double::doubleValue);
    }

    private static <T> String median(String format, List<T> rounds, ToDoubleFunction<T> figure) {
        return String.format(Locale.ROOT, format, PerformanceMetrics.median(rounds, figure));
    }
}
