package dev.huck.runtime.env;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FoundingTimeTest {
    @Test
    void termsRiseWithTheTimeAndGiveTheFirstReleasePositiveStreamIds() {
        long previous = 0;
        for (long day = 20_000; day < 30_000; day++) {
            long term = FoundingTime.termAt(TimeUnit.DAYS.toNanos(day));
            assertTrue(term - previous >= TimeUnit.DAYS.toMicros(1), "day " + day);
            assertTrue(term << 24 >= 0, "day " + day);
            previous = term;
        }
    }
}
