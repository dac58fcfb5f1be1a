package dev.huck.runtime.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ClockComparisonTest {
    private final ClockComparison round = new ClockComparison(0, 0, 0);

    private void read(long voter, long time, long receivedAt) {
        round.add(voter, round.rangeOf(time, receivedAt));
    }

    @Test
    void threeExactReadingsGiveTheMedian() {
        read(1, -5_000, 0);
        read(2, 10, 0);
        read(3, 9_000, 0);
        assertEquals(10, round.correct(9_000, 2));
        assertEquals(10, round.correct(-5_000, 2));
    }

    @Test
    void twoClocksThatDisagreeLeaveTheTimeBetweenThem() {
        read(1, 0, 0);
        assertEquals(7, round.correct(7, 2));
        read(2, 9_000, 0);
        assertEquals(7, round.correct(7, 2));
        assertEquals(0, round.correct(-7, 2));
    }

    @Test
    void delayedRepliesMoveNothing() {
        read(1, 500, 8_000);
        read(2, 7_000, 7_500);
        assertEquals(0, round.correct(0, 2));
    }

    @Test
    void duplicateReplyCountsOnce() {
        read(1, 9_000, 0);
        read(1, 9_000, 0);
        assertEquals(0, round.correct(0, 2));
    }
}
