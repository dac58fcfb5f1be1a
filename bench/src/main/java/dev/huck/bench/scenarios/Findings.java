package dev.huck.bench.scenarios;

import dev.huck.bench.report.Table;
import dev.huck.bench.scenarios.stage.Skipped;
import dev.huck.bench.scenarios.stage.Stage;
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
final class Findings {
    private final Path file;
    private boolean incomplete;

    /**
     * Replaces the report file and writes the table's heading.
     *
     * @param about describes the host, the versions and the kind of run
     */
    Findings(Path file, Map<String, String> about) throws IOException {
        this.file = file;
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.deleteIfExists(file);
        Table run = new Table("about", "this run");
        about.forEach(run::row);
        print(run.markdown() + "\n");
        print(new Table("scenario", "what", "figure", "baseline", "ratio", "goal", "").markdown());
    }

    /** Runs a scenario. A failure becomes a row in the table, and other scenarios can continue. */
    void of(Scenario scenario, Stage stage) throws IOException {
        try {
            scenario.play(stage, finding -> row(scenario, finding.cells()));
        } catch (Skipped e) {
            row(scenario, "SKIPPED: " + e.getMessage(), "", "", "", "", "");
        } catch (IOException | RuntimeException e) {
            incomplete = true;
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            row(scenario, "FAILED: " + reason, "", "", "", "", "");
            stage.keepLogs(file.resolveSibling("logs"));
        }
    }

    private void row(Scenario scenario, String... cells) {
        List<String> row = new ArrayList<>(List.of(scenario.name()));
        row.addAll(List.of(cells));
        print(Table.markdown(row));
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
    boolean areIncomplete() {
        return incomplete;
    }
}
