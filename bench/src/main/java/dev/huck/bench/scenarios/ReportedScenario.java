package dev.huck.bench.scenarios;

import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.MedianRatio;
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
        BarChart plot = new BarChart(title + ": relative rate");
        List<Target> targets = new ArrayList<>();
        for (ScenarioResult result : results) {
            table.row(result.cells());
            MedianRatio ratio = result.ratio();
            if (ratio != null) {
                if (result.unit().equals("/s") && ratio.hasInterval()) {
                    plot.add(result.description(), subject, ratio, true)
                            .add(result.description(), result.baselineName(), MedianRatio.ONE, false);
                }
                boolean isUpperLimit = Double.isFinite(result.maxGoal());
                if (isUpperLimit || Double.isFinite(result.minGoal())) {
                    targets.add(new Target(
                            result.description() + ", against " + result.baselineName(),
                            ratio,
                            isUpperLimit ? result.maxGoal() : result.minGoal(),
                            isUpperLimit));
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
                    "%s to %s, in pipelines of 16, on %,d keys in random order. Huck and Redis then take a snapshot, get a"
                            + " tenth as many overwrites, and restart in turn. The other figures are measured once.",
                    load,
                    plan.isBrief() ? "one node" : "three nodes",
                    plan.manyKeys());
        }
        return String.format(
                Locale.ROOT,
                "%s, on 100,000 keys. Every acknowledged write is synced. %s Rounds: %d, each with %.0f s of warm-up, and"
                        + " %.0f s of each load on each server.",
                load,
                AlternatingRunner.METHOD,
                plan.rounds(),
                plan.warmUp(),
                plan.seconds());
    }
}
