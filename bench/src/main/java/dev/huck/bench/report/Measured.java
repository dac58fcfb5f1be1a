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
public record Measured(String name, Cell cell, Figures median, @Nullable Ratio ratio, List<Figures> rounds) {
    /** Makes a defensive copy of the rounds. */
    public Measured {
        rounds = List.copyOf(rounds);
    }
}
