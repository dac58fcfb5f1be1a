package dev.huck.bench.scenarios;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import org.junit.jupiter.api.Test;

class ScenarioResultTest {
    @Test
    void goalAppliesToTheValueWhenResultHasNoBaseline() {
        ScenarioResult memory = ScenarioResult.of("memory", 99.5, "MB");
        assertRow("memory | 99.5 MB | | | ≤ 100 MB | reached", memory.atMost(100));
        assertRow("memory | 99.5 MB | | | ≤ 99 MB | missed", memory.atMost(99));
    }

    @Test
    void goalAppliesToTheRatioWhenResultHasABaseline() {
        ScenarioResult throughput = ScenarioResult.of("SETs", 7_900, "SET/s").withBaseline(10_000);
        assertRow("SETs | 7,900 SET/s | 10,000 SET/s | 0.79 | ≥ 0.80 × | missed", throughput.atLeast(0.8));
        assertRow("SETs | 7,900 SET/s | 10,000 SET/s | 0.79 | ≤ 2 × | reached", throughput.atMost(2));
    }

    @Test
    void resultWithoutAGoalIsNeitherReachedNorMissed() {
        assertRow("time | 1.50 s | | | | ", ScenarioResult.of("time", 1.5, "s"));
    }

    private static void assertRow(String expected, ScenarioResult finding) {
        assertArrayEquals(expected.split(" ?\\| ?", -1), finding.cells());
    }
}
