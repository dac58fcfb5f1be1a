package dev.huck.bench.scenarios;

import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.compare.PairedSlices;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * A value that a scenario measured, with an optional baseline and goal.
 *
 * @param baseline the comparison value from the same run; null if there is none
 * @param baselineName what the baseline is; empty if the description says so
 * @param ratio the ratio to the baseline; null if there is none
 * @param minGoal the lower goal for the ratio to the baseline, or for the value itself without a baseline; negative
 *     infinity if there is no lower goal
 * @param maxGoal the upper goal for the ratio or the value; infinite if there is no upper goal
 */
record ScenarioResult(
        String description,
        double value,
        String unit,
        @Nullable Double baseline,
        String baselineName,
        @Nullable MedianRatio ratio,
        double minGoal,
        double maxGoal) {

    /** Creates a result without a baseline or goal. */
    static ScenarioResult of(String description, double value, String unit) {
        return new ScenarioResult(
                description, value, unit, null, "", null, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
    }

    /** Creates a result without a goal from one figure of a comparison. */
    static ScenarioResult of(
            String description,
            PairedSlices compared,
            ToDoubleFunction<LoadSlice> figure,
            String unit,
            String baselineName) {
        return of(description, figure.applyAsDouble(compared.subject()), unit)
                .withBaseline(baselineName, figure.applyAsDouble(compared.baseline()), compared.ratio(figure));
    }

    ScenarioResult withBaseline(double other) {
        return withBaseline("", other);
    }

    ScenarioResult withBaseline(String name, double other) {
        return withBaseline(name, other, new MedianRatio(value / other, 0, 0));
    }

    ScenarioResult withBaseline(String name, double other, MedianRatio measured) {
        return new ScenarioResult(description, value, unit, other, name, measured, minGoal, maxGoal);
    }

    ScenarioResult atLeast(double goal) {
        return new ScenarioResult(description, value, unit, baseline, baselineName, ratio, goal, maxGoal);
    }

    ScenarioResult atMost(double goal) {
        return new ScenarioResult(description, value, unit, baseline, baselineName, ratio, minGoal, goal);
    }

    /** Returns the cells of this result's table row that follow the scenario's name. */
    String[] cells() {
        return new String[] {
            description,
            (number(value) + " " + unit).strip(),
            baseline == null
                    ? ""
                    : (number(baseline) + " " + unit).strip()
                            + (baselineName.isEmpty() ? "" : " (" + baselineName + ")"),
            ratio == null ? "" : ratio.toString(),
            goal(),
            goal().isEmpty() ? "" : verdict()
        };
    }

    private String verdict() {
        if (ratio != null) {
            return ratio.verdict(minGoal, maxGoal);
        }
        return value >= minGoal && value <= maxGoal ? "reached" : "missed";
    }

    private String goal() {
        String of = baseline == null ? " " + unit : " ×";
        if (Double.isFinite(maxGoal)) {
            return "≤ " + number(maxGoal) + of;
        }
        return Double.isFinite(minGoal) ? "≥ " + number(minGoal) + of : "";
    }

    private static String number(double value) {
        return String.format(
                Locale.ROOT,
                value >= 100 || value == Math.rint(value) ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f",
                value);
    }
}
