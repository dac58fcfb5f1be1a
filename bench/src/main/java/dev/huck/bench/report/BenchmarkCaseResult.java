package dev.huck.bench.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of one benchmark case over all rounds.
 *
 * @param name the benchmark case's name
 * @param median the median metrics over the rounds
 * @param ratio the median of the per-round ratios to redis-server, which is more stable than the ratio of the medians;
 *     null for redis-server itself, or if redis-server was not measured
 */
public record BenchmarkCaseResult(
        String name,
        BenchmarkCase cell,
        PerformanceMetrics median,
        @Nullable RatioToRedis ratio,
        List<PerformanceMetrics> rounds) {
    /** Makes a defensive copy of the rounds. */
    public BenchmarkCaseResult {
        rounds = List.copyOf(rounds);
    }
}
