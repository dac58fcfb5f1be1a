package dev.huck.bench.scenarios;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A value that a scenario measured, with an optional baseline and goal.
 *
 * @param baseline the comparison value from the same run; null if there is none
 * @param least the lower goal for the ratio to the baseline, or for the value itself without a baseline; negative
 *     infinity if there is no lower goal
 * @param most the upper goal for the ratio or the value; infinite if there is no upper goal
 */
record Finding(String what, double figure, String unit, @Nullable Double baseline, double least, double most) {

    /** Creates a result without a baseline or goal. */
    static Finding of(String what, double figure, String unit) {
        return new Finding(what, figure, unit, null, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
    }

    Finding beside(double other) {
        return new Finding(what, figure, unit, other, least, most);
    }

    Finding atLeast(double goal) {
        return new Finding(what, figure, unit, baseline, goal, most);
    }

    Finding atMost(double goal) {
        return new Finding(what, figure, unit, baseline, least, goal);
    }

    /** Returns the cells of this result's table row that follow the scenario's name. */
    String[] cells() {
        return new String[] {
            what,
            (number(figure) + " " + unit).strip(),
            baseline == null ? "" : (number(baseline) + " " + unit).strip(),
            baseline == null ? "" : String.format(Locale.ROOT, "%.2f", figure / baseline),
            goal(),
            goal().isEmpty() ? "" : isReached() ? "reached" : "missed"
        };
    }

    private boolean isReached() {
        double judged = baseline == null ? figure : figure / baseline;
        return judged >= least && judged <= most;
    }

    private String goal() {
        String of = baseline == null ? " " + unit : " ×";
        if (Double.isFinite(most)) {
            return "≤ " + number(most) + of;
        }
        return Double.isFinite(least) ? "≥ " + number(least) + of : "";
    }

    private static String number(double value) {
        return String.format(
                Locale.ROOT,
                value >= 100 || value == Math.rint(value) ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f",
                value);
    }
}
