package dev.huck.bench.scenarios;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A value that a scenario measured, with an optional baseline and goal.
 *
 * @param baseline the comparison value from the same run; null if there is none
 * @param baselineName what the baseline is; empty if the description says so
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
        double minGoal,
        double maxGoal) {

    /** Creates a result without a baseline or goal. */
    static ScenarioResult of(String description, double value, String unit) {
        return new ScenarioResult(
                description, value, unit, null, "", Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
    }

    ScenarioResult withBaseline(double other) {
        return withBaseline("", other);
    }

    ScenarioResult withBaseline(String name, double other) {
        return new ScenarioResult(description, value, unit, other, name, minGoal, maxGoal);
    }

    ScenarioResult atLeast(double goal) {
        return new ScenarioResult(description, value, unit, baseline, baselineName, goal, maxGoal);
    }

    ScenarioResult atMost(double goal) {
        return new ScenarioResult(description, value, unit, baseline, baselineName, minGoal, goal);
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
            baseline == null ? "" : String.format(Locale.ROOT, "%.2f", value / baseline),
            goal(),
            goal().isEmpty() ? "" : isReached() ? "reached" : "missed"
        };
    }

    private boolean isReached() {
        double judged = baseline == null ? value : value / baseline;
        return judged >= minGoal && judged <= maxGoal;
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
