package dev.huck.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LoadArrivalScheduleTest {
    private static final long MILLI = 1_000_000;
    private static final long BEGIN = 7 * MILLI;

    private final LoadArrivalSchedule everyMilli = new LoadArrivalSchedule(BEGIN, 1_000);

    @Test
    void operationsDelayedByAStallKeepTheirScheduledStartTimes() {
        assertEquals(1, everyMilli.dueCount(BEGIN));
        assertEquals(BEGIN, everyMilli.next());
        long afterStall = BEGIN + 100 * MILLI;
        assertEquals(100, everyMilli.dueCount(afterStall));
        for (int i = 1; i <= 100; i++) {
            assertEquals(BEGIN + i * MILLI, everyMilli.next());
        }
        assertEquals(0, everyMilli.dueCount(afterStall));
        assertEquals(MILLI, everyMilli.nanosUntilNext(afterStall));
    }

    @Test
    void operationsScheduledBeforeTheEndRemainDueAfterIt() {
        everyMilli.end(BEGIN + 10 * MILLI);
        assertEquals(11, everyMilli.dueCount(BEGIN + 50 * MILLI));
        assertEquals(Long.MAX_VALUE, everyMilli.nanosUntilNext(BEGIN + 50 * MILLI));
    }
}
