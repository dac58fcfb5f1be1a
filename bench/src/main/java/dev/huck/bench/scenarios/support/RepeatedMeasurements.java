package dev.huck.bench.scenarios.support;

import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.report.PerformanceMetrics;
import java.util.ArrayList;
import java.util.List;

/** Collects repeated measurements of one metric and computes their median. Rates are compared by {@link AlternatingRunner}. */
public final class RepeatedMeasurements {
    private final List<Double> values = new ArrayList<>();

    public void add(double value) {
        values.add(value);
    }

    public double median() {
        return PerformanceMetrics.median(values, Double::doubleValue);
    }
}
