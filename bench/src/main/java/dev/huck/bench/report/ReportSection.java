package dev.huck.bench.report;

import dev.huck.bench.compare.MedianRatio;
import java.util.List;
import java.util.Map;

/**
 * The results of one part of a {@link PerformanceReport}.
 *
 * @param markdown the method and the tables
 * @param plots the charts, by the names of their files without {@code .svg}
 * @param hasFailures whether a measurement has failed; the text says which
 */
public record ReportSection(
        String title, String markdown, Map<String, BarChart> plots, List<Target> targets, boolean hasFailures) {
    /**
     * A measured ratio, and the ratio that it should reach.
     *
     * @param isUpperLimit whether a lower ratio is better
     */
    public record Target(String description, MedianRatio ratio, double goal, boolean isUpperLimit) {
        String[] cells() {
            return new String[] {
                description,
                ratio.toString(),
                (isUpperLimit ? "≤ " : "≥ ") + goal,
                isUpperLimit
                        ? ratio.verdict(Double.NEGATIVE_INFINITY, goal)
                        : ratio.verdict(goal, Double.POSITIVE_INFINITY)
            };
        }
    }
}
