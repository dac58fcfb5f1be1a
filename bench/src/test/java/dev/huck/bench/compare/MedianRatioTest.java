package dev.huck.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MedianRatioTest {
    @Test
    void intervalOfOneRoundHasTheRanksOfTheSignTest() {
        assertEquals(new MedianRatio(3.5, 1, 6), MedianRatio.estimate(List.of(oneTo(6))));
        assertEquals(new MedianRatio(6.5, 3, 10), MedianRatio.estimate(List.of(oneTo(12))));
        assertEquals(new MedianRatio(50.5, 40, 61), MedianRatio.estimate(List.of(oneTo(100))));
    }

    @Test
    void fiveSamplesGiveNoInterval() {
        assertEquals("3.00", MedianRatio.estimate(List.of(oneTo(5))).toString());
    }

    @Test
    void intervalCoversTheDifferenceBetweenRounds() {
        MedianRatio ratio = MedianRatio.estimate(List.of(constant(1.02), constant(1.10), constant(1.20)));

        assertEquals("1.10 (0.90 to 1.35: no difference seen)", ratio.toString());
    }

    @Test
    void verdictSaysWhenTheIntervalIncludesTheGoal() {
        MedianRatio ratio = new MedianRatio(1.3, 1.2, 1.4);

        assertEquals("reached", ratio.verdict(1.1, Double.POSITIVE_INFINITY));
        assertEquals("missed, but the interval includes the goal", ratio.verdict(1.35, Double.POSITIVE_INFINITY));
        assertEquals("missed", ratio.verdict(Double.NEGATIVE_INFINITY, 1));
    }

    private static double[] oneTo(int last) {
        return IntStream.rangeClosed(1, last).asDoubleStream().toArray();
    }

    private static double[] constant(double value) {
        return IntStream.range(0, 12).mapToDouble(any -> value).toArray();
    }
}
