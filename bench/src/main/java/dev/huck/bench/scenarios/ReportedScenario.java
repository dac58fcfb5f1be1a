package dev.huck.bench.scenarios;

import dev.huck.bench.report.BarChart;
import dev.huck.bench.report.ReportSection;
import dev.huck.bench.report.ReportSection.Target;
import dev.huck.bench.report.ReportTable;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The scenarios that are parts of the performance report. */
public enum ReportedScenario {
    SINGLE("One node against one Redis", "Huck"),
    THROUGHPUT("Three nodes against Redis with two replicas", "Huck"),
    SHARDS("Three shards against one group", "three shards"),
    KEYS("Many keys", "all keys");

    private final String title;
    private final String subject;

    ReportedScenario(String title, String subject) {
        this.title = title;
        this.subject = subject;
    }

    private BenchmarkScenario scenario() {
        return switch (this) {
            case SINGLE -> new SingleNodeScenario();
            case THROUGHPUT -> new ThroughputScenario();
            case SHARDS -> new ShardThroughputScenario();
            case KEYS -> new ManyKeysScenario();
        };
    }

    /**
     * Runs the scenario. After a failure, the section has the results so far.
     *
     * @param logs the folder that gets the nodes' logs after a failure
     */
    public ReportSection measure(BenchmarkScenarioContext context, Path logs) throws IOException {
        List<ScenarioResult> results = new ArrayList<>();
        String failure = "";
        try {
            scenario().run(context, results::add);
        } catch (IOException | RuntimeException e) {
            failure = "\nFailed: " + e.getMessage() + "\n";
            context.keepLogs(logs);
        }
        ReportTable table = new ReportTable("what", "figure", "baseline", "ratio", "goal", "");
        BarChart plot = new BarChart(title + ", commands per second");
        List<Target> targets = new ArrayList<>();
        for (ScenarioResult result : results) {
            table.row(result.cells());
            Double baseline = result.baseline();
            if (baseline != null && result.unit().endsWith("/s")) {
                plot.add(result.description(), subject, result.value(), true)
                        .add(result.description(), result.baselineName(), baseline, false);
                if (Double.isFinite(result.minGoal())) {
                    targets.add(new Target(
                            result.description() + ", against " + result.baselineName(),
                            result.value() / baseline,
                            result.minGoal()));
                }
            }
        }
        return new ReportSection(
                title,
                method(context.plan()) + "\n\n" + table.markdown() + failure,
                Map.of(scenario().name(), plot),
                targets,
                !failure.isEmpty());
    }

    private String method(MeasurementPlan plan) {
        String load =
                "The nodes run the Redis clone with the flags of its launcher. 50 connections send values of 100 bytes";
        if (this == KEYS) {
            return String.format(
                    Locale.ROOT,
                    "%s to three nodes, in pipelines of 16, on %,d keys in random order. Each figure is measured once.",
                    load,
                    plan.manyKeys());
        }
        return String.format(
                Locale.ROOT,
                "%s, on 100,000 keys. After at least %.0f s of warm-up, the servers take turns of %.1f s. Figures are"
                        + " medians of %d rounds. Every acknowledged write is synced.",
                load,
                plan.warmUp(),
                plan.seconds(),
                plan.rounds());
    }
}
