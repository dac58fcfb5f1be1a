package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ByteRateLimiterTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void bytesBeyondTheRateAreDelayed() {
        ByteRateLimiter throttle = new ByteRateLimiter(1_000);
        assertEquals(0, throttle.reserve(-5, 500));
        assertEquals(SECOND / 2, throttle.reserve(-5, 1_000));
        assertEquals(SECOND / 2, throttle.reserve(-5 + SECOND, 1));
    }

    @Test
    void unusedCapacityIsNotSavedUp() {
        ByteRateLimiter throttle = new ByteRateLimiter(1_000);
        assertEquals(0, throttle.reserve(0, 1_000));
        assertEquals(0, throttle.reserve(100 * SECOND, 1_000));
        assertEquals(SECOND, throttle.reserve(100 * SECOND, 1));
    }

    @Test
    void rateOfZeroMeansUnlimited() {
        ByteRateLimiter throttle = new ByteRateLimiter(0);
        assertEquals(0, throttle.reserve(0, Long.MAX_VALUE));
        assertEquals(0, throttle.reserve(0, 1));
    }
}
