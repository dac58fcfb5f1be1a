package dev.huck.bench.report;

import dev.huck.bench.baseline.OperationTimings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes results as tables, with a plot for each factor that varied. */
public final class BenchmarkReport {
    private static final String TITLE = "Huck, measured";
    private static final String HOW_TO_READ = "Medians over the rounds. CPU: CPU time per operation in µs, all server"
            + " processes together. Of redis: relative to one redis-server in the same round. Latencies in"
            + " µs. Memory: MB of the largest server process, without mapped files. GC: its longest pause in a round, in ms.";

    private final BenchmarkResults results;

    public BenchmarkReport(BenchmarkResults results) {
        this.results = results;
    }

    /** Writes {@code results.json}, {@code .md} and {@code .html} with their plots to a folder. */
    public void write(Path folder) throws IOException {
        Files.createDirectories(folder);
        results.write(folder.resolve("results.json"));
        List<String> plots = plots(folder);

        StringBuilder markdown = new StringBuilder("# " + TITLE + "\n");
        StringBuilder html = new StringBuilder("<!DOCTYPE html>\n<meta charset=\"utf-8\">\n<title>" + TITLE
                + "</title>\n<style>body{font-family:sans-serif}td,th{padding:.2em .6em;text-align:right}"
                + "td:first-child,th:first-child{text-align:left}</style>\n<h1>" + TITLE + "</h1>\n");
        for (ReportTable table : List.of(about(), baselines(), cells())) {
            markdown.append('\n').append(table.markdown());
            html.append(table.html());
        }
        markdown.append('\n').append(HOW_TO_READ).append('\n');
        html.append("<p>").append(HOW_TO_READ).append("</p>\n");
        for (MeasurementFailure failure : results.failures()) {
            markdown.append("\nFAILED ").append(failure).append('\n');
            html.append("<p>FAILED ")
                    .append(ReportTable.escape(failure.toString()))
                    .append("</p>\n");
        }
        for (String plot : plots) {
            markdown.append("\n![](").append(plot).append(")\n");
            html.append("<img src=\"").append(plot).append("\">\n");
        }
        Files.writeString(folder.resolve("results.md"), markdown);
        Files.writeString(folder.resolve("results.html"), html);
    }

    private ReportTable about() {
        ReportTable table = new ReportTable("about", "this run");
        results.about().forEach(table::row);
        return table;
    }

    private ReportTable baselines() {
        ReportTable table = new ReportTable("baseline", "per second", "p50", "p99");
        for (Map.Entry<String, OperationTimings> baseline : results.baselines().entrySet()) {
            OperationTimings series = baseline.getValue();
            table.row(baseline.getKey(), number(series.perSecond()), number(series.p50()), number(series.p99()));
        }
        return table;
    }

    private ReportTable cells() {
        ReportTable table = new ReportTable(
                "cell", "operations/s", "of redis", "CPU", "of redis", "p50", "p99", "p99.9", "memory", "GC");
        for (BenchmarkCaseResult measured : results.cells()) {
            PerformanceMetrics median = measured.median();
            RatioToRedis ratio = measured.ratio();
            table.row(
                    measured.name(),
                    number(median.perSecond()),
                    ratio == null ? "" : String.format(Locale.ROOT, "%.2f", ratio.perSecond()),
                    String.format(Locale.ROOT, "%.1f", median.serverMicros()),
                    ratio == null ? "" : String.format(Locale.ROOT, "%.1f", ratio.serverMicros()),
                    number(median.p50()),
                    number(median.p99()),
                    number(median.p999()),
                    number(median.anonymousMb()),
                    number(median.pauseMillis()));
        }
        return table;
    }

    /** Draws the plots, or skips them if the host has no fonts, so that the results are still saved. */
    private List<String> plots(Path folder) throws IOException {
        try {
            return new ThroughputPlots(results.cells()).draw(folder);
        } catch (RuntimeException | LinkageError | InternalError e) {
            System.err.println("SKIPPED plots: " + e);
            return List.of();
        }
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.1f" : "%,.0f", value);
    }
}
