package dev.huck.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the results of the rounds of a run. */
public final class BenchmarkRoundCollector {
    private final Map<BenchmarkCase, SortedMap<Integer, PerformanceMetrics>> rounds = new LinkedHashMap<>();
    private final List<MeasurementFailure> failures = new ArrayList<>();

    /** Records the metrics of a benchmark case in one round. */
    public void add(int round, BenchmarkCase cell, PerformanceMetrics figures) {
        rounds.computeIfAbsent(cell, any -> new TreeMap<>()).put(round, figures);
    }

    /** Records that a benchmark case could not be measured in one round. */
    public void addFailure(BenchmarkCase cell, String reason) {
        failures.add(new MeasurementFailure(cell.toString(), reason));
    }

    /** Returns the failed measurements with their reasons. */
    public List<MeasurementFailure> failures() {
        return List.copyOf(failures);
    }

    /**
     * Returns the results of all benchmark cases that were measured at least once, in the order of their first
     * measurement.
     */
    public List<BenchmarkCaseResult> results() {
        return rounds.entrySet().stream()
                .map(entry -> {
                    BenchmarkCase cell = entry.getKey();
                    List<PerformanceMetrics> figures =
                            List.copyOf(entry.getValue().values());
                    return new BenchmarkCaseResult(
                            cell.toString(), cell, PerformanceMetrics.median(figures), ratio(cell), figures);
                })
                .toList();
    }

    private @Nullable RatioToRedis ratio(BenchmarkCase cell) {
        SortedMap<Integer, PerformanceMetrics> redis = rounds.get(cell.onRedis());
        if (redis == null || cell.backend().equals(BenchmarkCase.REDIS)) {
            return null;
        }
        List<RatioToRedis> ratios = new ArrayList<>();
        rounds.getOrDefault(cell, new TreeMap<>()).forEach((round, figures) -> {
            PerformanceMetrics other = redis.get(round);
            if (other != null) {
                ratios.add(RatioToRedis.of(figures, other));
            }
        });
        return ratios.isEmpty()
                ? null
                : new RatioToRedis(
                        PerformanceMetrics.median(ratios, RatioToRedis::perSecond),
                        PerformanceMetrics.median(ratios, RatioToRedis::serverMicros));
    }
}
