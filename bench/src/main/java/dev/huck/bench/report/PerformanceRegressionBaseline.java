package dev.huck.bench.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The saved performance ratios to redis-server. A later run regresses if one of its ratios is worse by more than the
 * tolerance.
 *
 * @param tolerance the allowed deterioration; 0.2 allows 20 % less throughput or 20 % more CPU time
 * @param about describes the run that produced the ratios
 * @param ratios the ratios to redis-server, by benchmark case name
 */
record PerformanceRegressionBaseline(double tolerance, Map<String, String> about, Map<String, RatioToRedis> ratios) {
    static PerformanceRegressionBaseline read(Path file) throws IOException {
        return BenchmarkResults.read(file, PerformanceRegressionBaseline.class);
    }

    void write(Path file) throws IOException {
        BenchmarkResults.write(file, this);
    }

    /** Returns a new baseline with the ratios of these results and the same tolerance. */
    PerformanceRegressionBaseline withRatiosOf(BenchmarkResults results) {
        return new PerformanceRegressionBaseline(tolerance, results.about(), ratios(results));
    }

    /**
     * Compares results with the baseline.
     *
     * @return a description of each regression
     * @throws IOException if there is nothing to compare
     */
    List<String> findRegressions(BenchmarkResults results) throws IOException {
        Map<String, RatioToRedis> now = ratios(results);
        now.keySet().retainAll(ratios.keySet());
        if (now.isEmpty()) {
            throw new IOException(
                    "nothing to compare: the results and the baseline have no cell with a ratio in common");
        }
        List<String> worse = new ArrayList<>();
        now.forEach((cell, ratio) -> {
            RatioToRedis before = ratios.getOrDefault(cell, ratio);
            if (ratio.perSecond() < before.perSecond() * (1 - tolerance)) {
                worse.add(describeRegression(cell, "operations/s", before.perSecond(), ratio.perSecond()));
            }
            if (ratio.serverMicros() > before.serverMicros() * (1 + tolerance)) {
                worse.add(describeRegression(cell, "CPU time", before.serverMicros(), ratio.serverMicros()));
            }
        });
        for (BenchmarkCaseResult cell : results.cells()) {
            if (ratios.containsKey(cell.name()) && cell.ratio() == null) {
                worse.add(cell.name() + ": there is no figure of redis-server to compare with");
            }
        }
        // A benchmark case that failed only in some rounds is judged by its other rounds.
        for (MeasurementFailure failure : results.failures()) {
            if (ratios.containsKey(failure.cell()) && !now.containsKey(failure.cell())) {
                worse.add(failure.toString());
            }
        }
        return worse;
    }

    private static Map<String, RatioToRedis> ratios(BenchmarkResults results) {
        Map<String, RatioToRedis> ratios = new TreeMap<>();
        for (BenchmarkCaseResult cell : results.cells()) {
            if (cell.ratio() != null) {
                ratios.put(cell.name(), cell.ratio());
            }
        }
        return ratios;
    }

    private static String describeRegression(String cell, String what, double before, double now) {
        return String.format(
                Locale.ROOT, "%s: %s was %.2f times redis-server's and is now %.2f", cell, what, before, now);
    }
}
