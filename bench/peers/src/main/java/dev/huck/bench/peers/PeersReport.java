package dev.huck.bench.peers;

import dev.huck.bench.report.Figures;
import dev.huck.bench.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Formats the measurements of all Raft libraries as a comparison table. */
final class PeersReport {
    private record Entry(int round, int outstanding, Library library, Measured measured) {}

    private final Map<String, String> about;
    private final List<Entry> entries = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /**
     * Creates a report without measurements.
     *
     * @param about the host, versions and flags on which the results depend
     */
    PeersReport(Map<String, String> about) {
        this.about = about;
    }

    /** Records that a round failed; the measurements that the round completed still count. */
    void failed(String what) {
        failures.add(what);
    }

    void add(int round, int outstanding, Library library, Measured measured) {
        entries.add(new Entry(round, outstanding, library, measured));
    }

    /** Returns a table of the medians over all rounds, ordered by load and then by library. */
    String markdown() {
        Table table = new Table(
                "outstanding",
                "library",
                "commands/s",
                "p50, µs",
                "p99, µs",
                "CPU, µs",
                "Huck on LMDB is",
                "Huck on Chronicle is");
        for (int outstanding :
                entries.stream().mapToInt(Entry::outstanding).distinct().toArray()) {
            for (Library library : Library.values()) {
                List<Measured> rounds = entries.stream()
                        .filter(entry -> entry.outstanding == outstanding && entry.library == library)
                        .map(Entry::measured)
                        .toList();
                if (!rounds.isEmpty()) {
                    table.row(
                            "%,d".formatted(outstanding),
                            library.toString(),
                            median("%,.0f", rounds, Measured::perSecond),
                            median("%,.0f", rounds, Measured::p50),
                            median("%,.0f", rounds, Measured::p99),
                            median("%,.1f", rounds, Measured::processorMicros),
                            ratio(Library.HUCK_LMDB, library, outstanding),
                            ratio(Library.HUCK_CHRONICLE, library, outstanding));
                }
            }
        }
        Table run = new Table("about", "this run");
        about.forEach(run::row);
        StringBuilder text = new StringBuilder(run.markdown() + "\n" + table.markdown());
        failures.forEach(failure -> text.append("\nFailed: ").append(failure).append('\n'));
        return text.toString();
    }

    /**
     * Returns Huck's throughput relative to another library's, as the median of the per-round ratios, because the
     * host's speed varies between rounds.
     */
    private String ratio(Library huck, Library other, int outstanding) {
        List<Double> ratios = new ArrayList<>();
        for (Entry ours : entries) {
            for (Entry theirs : entries) {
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
        return ratios.isEmpty() || other.isHuck() || other == Library.MICRORAFT_MEMORY
                ? ""
                : median("%.2f × as fast", ratios, Double::doubleValue);
    }

    private static <T> String median(String format, List<T> rounds, ToDoubleFunction<T> figure) {
        return String.format(Locale.ROOT, format, Figures.median(rounds, figure));
    }
}
