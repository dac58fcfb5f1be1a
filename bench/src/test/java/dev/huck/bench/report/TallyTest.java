package dev.huck.bench.report;

import static dev.huck.bench.report.SomeResults.figures;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

class TallyTest {
    private static final Cell REDIS = Cell.BASE.onRedis();

    private final Tally tally = new Tally();

    @Test
    void aRatioIsTheMedianOfTheRoundsRatiosAndNotTheRatioOfMedians() {
        // In the third round the host is ten times slower for both servers.
        round(1, 50, 100);
        round(2, 60, 100);
        round(3, 7, 10);
        Measured huck = measured(Cell.BASE);
        assertEquals(50, huck.median().perSecond());
        assertEquals(0.6, huck.ratio().perSecond(), 1e-9);
        assertEquals(3, huck.ratio().serverMicros(), 1e-9);
        assertNull(measured(REDIS).ratio());
    }

    @Test
    void aRoundThatFailedOnOneSideDoesNotCountInTheRatio() {
        round(1, 50, 100);
        tally.add(2, REDIS, figures(1_000, 2));
        tally.failed(Cell.BASE, "no leader");
        assertEquals(0.5, measured(Cell.BASE).ratio().perSecond(), 1e-9);
        assertEquals(List.of(new Failure(Cell.BASE.toString(), "no leader")), tally.failures());
    }

    @Test
    void theMedianOfAnEvenNumberIsBetweenTheMiddleTwo() {
        assertEquals(2.5, Figures.median(List.of(100, 2, 3, 1), Integer::doubleValue));
    }

    private void round(int number, double huck, double redis) {
        tally.add(number, REDIS, figures(redis, 2));
        tally.add(number, Cell.BASE, figures(huck, 6));
    }

    private Measured measured(Cell cell) {
        return tally.measured().stream()
                .filter(measured -> measured.cell().equals(cell))
                .findFirst()
                .orElseThrow();
    }
}
