package dev.huck.bench.scenarios;

import dev.huck.bench.report.ReportTable;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Prints the scenarios' results row by row to standard output and to a file, so that an interrupted run keeps its
 * results so far.
 */
final class ScenarioReport {
    private final Path file;
    private boolean failed;

    /**
     * Replaces the report file and writes the table's heading.
     *
     * @param about describes the host, the versions and the kind of run
     */
    ScenarioReport(Path file, Map<String, String> about) throws IOException {
        this.file = file;
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.deleteIfExists(file);
        ReportTable run = new ReportTable("about", "this run");
        about.forEach(run::row);
        print(run.markdown() + "\n");
        print(new ReportTable("scenario", "what", "figure", "baseline", "ratio", "goal", "").markdown());
    }

    /** Runs a scenario. A failure becomes a row in the table, and other scenarios can continue. */
    void runScenario(BenchmarkScenario scenario, BenchmarkScenarioContext context) throws IOException {
        try {
            scenario.run(context, finding -> row(scenario, finding.cells()));
        } catch (ScenarioSkippedException e) {
            row(scenario, "SKIPPED: " + e.getMessage(), "", "", "", "", "");
        } catch (IOException | RuntimeException e) {
            failed = true;
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            row(scenario, "FAILED: " + reason, "", "", "", "", "");
            context.keepLogs(file.resolveSibling("logs"));
        }
    }

    private void row(BenchmarkScenario scenario, String... cells) {
        List<String> row = new ArrayList<>(List.of(scenario.name()));
        row.addAll(List.of(cells));
        print(ReportTable.markdown(row));
    }

    private void print(String text) {
        System.out.print(text);
        System.out.flush();
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a scenario failed. */
    boolean hasFailures() {
        return failed;
    }
}
