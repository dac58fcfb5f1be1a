package dev.huck.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlantedBugReportTest {
    private static final PlantedBug BUG =
            PlantedBug.read("x", List.of("title: one is two", "file: A.java", "<<<<", "1", "====", "2", ">>>>"));

    private static final String NOT_FOUND = ">" + PlantedBugRunner.MAX_SEEDS;

    private final PlantedBugReport report = new PlantedBugReport();

    @Test
    void medianOfEmptyReportIsNone() {
        assertEquals("none", report.median());
    }

    @Test
    void medianExceedsSeedLimitWhenNoBugWasFound() {
        report.add(BUG, 0, null);
        assertEquals(NOT_FOUND, report.median());
        assertTrue(report.markdown().contains("0 of 1 found; the median seed is " + NOT_FOUND + "."), report::markdown);
        assertTrue(report.markdown().contains("| not found |"), report::markdown);
    }

    @Test
    void seedsCanBeParsedBackFromMarkdownTable() {
        report.add(BUG, 573, "liveness: no leader");
        assertEquals(
                Map.of("x", 573L),
                PlantedBugReport.seeds(report.markdown().lines().toList()));
        PlantedBugReport nothing = new PlantedBugReport();
        nothing.add(BUG, 0, null);
        assertEquals(Map.of(), PlantedBugReport.seeds(nothing.markdown().lines().toList()));
    }

    @Test
    void undetectedBugSortsLastForTheMedian() {
        report.add(BUG, 0, null);
        report.add(BUG, 7, "liveness: no leader");
        assertEquals("7", report.median());
        report.add(BUG, 0, null);
        assertEquals(NOT_FOUND, report.median());
        report.add(BUG, 3, "liveness: no leader");
        report.add(BUG, 5, "liveness: no leader");
        assertEquals("7", report.median());
    }
}
