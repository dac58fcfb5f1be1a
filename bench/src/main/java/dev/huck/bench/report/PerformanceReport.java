package dev.huck.bench.report;

import dev.huck.bench.report.ReportSection.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A folder with the results of several parts, and {@code report.md}, which joins them. Each part has its own files, so
 * that it can be measured again alone.
 */
public final class PerformanceReport {
    /** The facts that are listed for each part. Any other fact is listed once, unless the parts differ in it. */
    private static final List<String> FACTS_OF_A_PART = List.of("commit", "begun", "load before", "took");

    private record SavedPart(Map<String, String> about, List<Target> targets, boolean hasFailures) {}

    private final Path folder;
    private final List<String> parts;

    /**
     * Opens a report, with the results that the folder has already.
     *
     * @param parts the names of all parts, in the report's order
     */
    public PerformanceReport(Path folder, List<String> parts) {
        this.folder = folder;
        this.parts = List.copyOf(parts);
    }

    /** Returns the file that joins all parts. */
    public Path file() {
        return folder.resolve("report.md");
    }

    /**
     * Replaces a part's results, and rewrites the joined report.
     *
     * @param about the host, the versions and the time of the measurement
     */
    public void save(String part, Map<String, String> about, ReportSection section) throws IOException {
        Files.createDirectories(folder);
        StringBuilder text = new StringBuilder("## " + section.title() + "\n\n" + section.markdown());
        for (Map.Entry<String, BarChart> plot : new TreeMap<>(section.plots()).entrySet()) {
            String name = plot.getKey() + ".svg";
            Files.deleteIfExists(folder.resolve(name));
            if (!plot.getValue().isEmpty()) {
                Files.writeString(folder.resolve(name), plot.getValue().svg());
                text.append("\n![" + plot.getValue().title() + "](" + name + ")\n");
            }
        }
        Files.writeString(folder.resolve(part + ".md"), text);
        BenchmarkResults.write(
                folder.resolve(part + ".json"), new SavedPart(about, section.targets(), section.hasFailures()));
        Files.writeString(file(), join());
    }

    private String join() throws IOException {
        Map<String, String> host = new LinkedHashMap<>();
        ReportTable runs = new ReportTable("part", "commit", "begun", "load before", "took", "remarks");
        ReportTable targets = new ReportTable("ratio", "measured", "target", "");
        StringBuilder sections = new StringBuilder();
        for (String part : parts) {
            Path file = folder.resolve(part + ".json");
            if (Files.exists(file)) {
                SavedPart saved = BenchmarkResults.read(file, SavedPart.class);
                runs.row(describeRun(part, saved, host));
                saved.targets.forEach(target -> targets.row(target.cells()));
                sections.append('\n').append(Files.readString(folder.resolve(part + ".md")));
            } else {
                runs.row(part, "", "", "", "", "not measured");
            }
        }
        ReportTable about = new ReportTable("about", "this run");
        host.forEach(about::row);
        return "# Performance report\n\n" + about.markdown() + "\n" + runs.markdown() + "\n## Targets\n\n"
                + targets.markdown() + sections;
    }

    /** Returns a part's row, and adds its facts to those of the host. */
    private static String[] describeRun(String part, SavedPart saved, Map<String, String> host) {
        StringBuilder remarks = new StringBuilder(saved.hasFailures ? "FAILED; " : "");
        saved.about.forEach((name, value) -> {
            if (!FACTS_OF_A_PART.contains(name)
                    && !host.computeIfAbsent(name, absent -> value).equals(value)) {
                remarks.append(name + ": " + value + "; ");
            }
        });
        String[] row = new String[FACTS_OF_A_PART.size() + 2];
        row[0] = part;
        for (int i = 0; i < FACTS_OF_A_PART.size(); i++) {
            row[i + 1] = saved.about.getOrDefault(FACTS_OF_A_PART.get(i), "");
        }
        row[row.length - 1] = remarks.toString().replaceFirst("; $", "");
        return row;
    }
}
