package dev.huck.runtime.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CallTallyTest {
    @Test
    void percentileIsAtMostAnEighthAboveTheLatency() {
        for (long micros = 0; micros < 1L << 39; micros += 1 + micros / 50) {
            CallTally tally = new CallTally();
            tally.addLatency(micros * 1_000, 1);
            long bound = tally.percentileMicros(50);
            assertTrue(bound > micros && bound <= micros + micros / 8 + 1, bound + " for " + micros);
        }
    }

    @Test
    void histogramCountsTheCallsBelowPowersOfTwo() {
        CallTally tally = new CallTally();
        for (long micros : new long[] {0, 3, 100, 127, 128}) {
            tally.addLatency(micros * 1_000, 1);
        }
        assertEquals(Map.of(1L, 1L, 4L, 2L, 128L, 4L, 256L, 5L), tally.cumulativeHistogram());
        assertEquals(104, tally.percentileMicros(50));
        assertEquals(144, tally.percentileMicros(99.9));
    }
}
