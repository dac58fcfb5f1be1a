package dev.huck.bench.report;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.compare.MedianRatio;
import dev.huck.bench.report.ReportSection.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PerformanceReportTest {
    @TempDir
    private Path folder;

    @Test
    void partThatIsMeasuredAgainReplacesOnlyItsOwnResults() throws IOException {
        save("first", "17", 1.5);
        save("second", "17", 3);
        String text = save("first", "17", 2.5);

        assertFalse(text.contains("1.50"), text);
        assertTrue(text.contains("| first | 2.50 | ≥ 2.0 | reached |\n| second | 3.00 | ≥ 2.0 | reached |"), text);
        assertTrue(text.contains("| third |  |  |  |  | not measured |"), text);
    }

    @Test
    void reportNamesAPartThatWasMeasuredInAnotherEnvironment() throws IOException {
        save("first", "17", 1);
        String text = save("second", "25", 1);

        assertTrue(text.contains("| Java | 17 |"), text);
        assertTrue(text.contains("| second |  |  |  |  | Java: 25 |"), text);
        assertTrue(text.contains("| second | 1.00 | ≥ 2.0 | missed |"), text);
    }

    @Test
    void targetIsNotRounded() throws IOException {
        PerformanceReport report = new PerformanceReport(folder, List.of("part"));
        List<Target> targets = List.of(new Target("part", new MedianRatio(0.87, 0.86, 0.9), 0.85, false));
        report.save("part", Map.of(), new ReportSection("part", "text\n", Map.of(), targets, false));

        String text = Files.readString(report.file());
        assertTrue(text.contains("| part | 0.87 (0.86 to 0.90) | ≥ 0.85 | reached |"), text);
    }

    @Test
    void barsAndIntervalsAreProportionalWithinTheirGroup() {
        String svg = new BarChart("a < b")
                .add("small", "one", MedianRatio.ONE, true)
                .add("small", "three", new MedianRatio(3, 2, 4), false)
                .add("large", "many", new MedianRatio(60, 0, 0), true)
                .svg();

        assertTrue(
                svg.matches("(?s).*a &lt; b.*width=\"95\".*width=\"285\".*M520 \\d+ H710.*width=\"380\".*>60.00<.*"),
                svg);
    }

    private String save(String part, String java, double ratio) throws IOException {
        PerformanceReport report = new PerformanceReport(folder, List.of("first", "second", "third"));
        report.save(
                part,
                Map.of("Java", java),
                new ReportSection(
                        part,
                        "text\n",
                        Map.of(),
                        List.of(new Target(part, new MedianRatio(ratio, 0, 0), 2, false)),
                        false));
        return Files.readString(report.file());
    }
}
