package dev.huck.bench.scenarios;

import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.PairedSlices;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Collects the comparisons of a {@link ComparingScenario} over its rounds. */
final class ScenarioComparisons {
    /** The seconds of a load before it is measured, in which the JIT compiler adapts to it. */
    private static final double LOAD_WARM_UP_SECONDS = 1;

    /**
     * What is compared, and the goals for its ratios.
     *
     * @param minRate the goal for the ratio of the rates; negative infinity for none
     * @param maxCpu the goal for the ratio of the CPU times; infinite for none
     */
    record Subject(String description, String baselineName, double minRate, double maxCpu) {
        Subject(String description, String baselineName) {
            this(description, baselineName, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
        }

        Subject rateAtLeast(double goal) {
            return new Subject(description, baselineName, goal, maxCpu);
        }

        Subject cpuAtMost(double goal) {
            return new Subject(description, baselineName, minRate, goal);
        }
    }

    private final MeasurementPlan plan;
    private final Map<Subject, PairedSlices> comparisons = new LinkedHashMap<>();

    ScenarioComparisons(MeasurementPlan plan) {
        this.plan = plan;
    }

    /** Lets a load and its baseline take turns, and returns the load's figures. */
    LoadSlice compare(AlternatingRunner turns, Subject subject, BenchmarkSubject ours, BenchmarkSubject baseline)
            throws IOException {
        turns.warmUp(List.of(ours, baseline), LOAD_WARM_UP_SECONDS);
        List<List<LoadSlice>> slices = turns.measure(List.of(ours, baseline), plan.seconds());
        add(subject, slices.get(0), slices.get(1));
        return LoadSlice.join(slices.get(0));
    }

    /** Adds a round to a comparison. */
    void add(Subject subject, List<LoadSlice> ours, List<LoadSlice> baseline) {
        comparisons.computeIfAbsent(subject, absent -> new PairedSlices()).add(ours, baseline);
    }

    /** Reports the rate, the 99th percentile of the latency and the CPU time of each comparison. */
    void report(Consumer<ScenarioResult> findings) {
        comparisons.forEach((subject, compared) -> {
            String what = subject.description;
            String baseline = subject.baselineName;
            findings.accept(ScenarioResult.of(what, compared, LoadSlice::rate, "/s", baseline)
                    .atLeast(subject.minRate));
            findings.accept(ScenarioResult.of(what + ": p99", compared, LoadSlice::p99Micros, "µs", baseline));
            findings.accept(ScenarioResult.of(what + ": CPU time", compared, LoadSlice::cpuMicros, "µs", baseline)
                    .atMost(subject.maxCpu));
        });
    }
}
