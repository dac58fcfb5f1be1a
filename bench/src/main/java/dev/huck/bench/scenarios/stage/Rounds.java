package dev.huck.bench.scenarios.stage;

import dev.huck.bench.report.Figures;
import java.util.ArrayList;
import java.util.List;

/** Collects repeated measurements of one metric and computes their median. */
public final class Rounds {
    private final List<Double> values = new ArrayList<>();

    public void add(double value) {
        values.add(value);
    }

    public double median() {
        return Figures.median(values, Double::doubleValue);
    }
}
