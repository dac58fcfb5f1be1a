package dev.huck.bench.report;

import static dev.huck.bench.report.FakeBenchmarkResults.figures;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

class BenchmarkRoundCollectorTest {
    private static final BenchmarkCase REDIS = BenchmarkCase.BASE.onRedis();

    private final BenchmarkRoundCollector tally = new BenchmarkRoundCollector();

    @Test
    void ratioIsTheMedianOfPerRoundRatiosNotTheRatioOfMedians() {
        // In the third round the host is ten times slower for both servers.
        round(1, 50, 100);
        round(2, 60, 100);
        round(3, 7, 10);
        BenchmarkCaseResult huck = measured(BenchmarkCase.BASE);
        assertEquals(50, huck.median().perSecond());
        assertEquals(0.6, huck.ratio().perSecond(), 1e-9);
        assertEquals(3, huck.ratio().serverMicros(), 1e-9);
        assertNull(measured(REDIS).ratio());
    }

    @Test
    void roundThatFailedForOneServerIsExcludedFromTheRatio() {
        round(1, 50, 100);
        tally.add(2, REDIS, figures(1_000, 2));
        tally.addFailure(BenchmarkCase.BASE, "no leader");
        assertEquals(0.5, measured(BenchmarkCase.BASE).ratio().perSecond(), 1e-9);
        assertEquals(List.of(new MeasurementFailure(BenchmarkCase.BASE.toString(), "no leader")), tally.failures());
    }

    @Test
    void medianOfAnEvenNumberOfValuesIsTheMeanOfTheMiddleTwo() {
        assertEquals(2.5, PerformanceMetrics.median(List.of(100, 2, 3, 1), Integer::doubleValue));
    }

    private void round(int number, double huck, double redis) {
        tally.add(number, REDIS, figures(redis, 2));
        tally.add(number, BenchmarkCase.BASE, figures(huck, 6));
    }

    private BenchmarkCaseResult measured(BenchmarkCase cell) {
        return tally.results().stream()
                .filter(measured -> measured.cell().equals(cell))
                .findFirst()
                .orElseThrow();
    }
}
