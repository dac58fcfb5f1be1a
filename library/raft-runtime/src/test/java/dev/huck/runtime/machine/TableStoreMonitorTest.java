package dev.huck.runtime.machine;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.TableStore;
import org.junit.jupiter.api.Test;

class TableStoreMonitorTest {
    private long now;
    private long stalled;
    private final TableStoreMonitor monitor =
            new TableStoreMonitor(() -> new TableStore.Statistics(0, 0, 0, 0, stalled), () -> now);

    private boolean hasStalledAfter(long seconds, long stalledMillis) {
        now += SECONDS.toNanos(seconds);
        stalled += MILLISECONDS.toNanos(stalledMillis);
        return monitor.hasStalled();
    }

    @Test
    void stallsThatAddUpToHalfASecondAreReportedForAMinute() {
        assertFalse(hasStalledAfter(1, 300));
        assertTrue(hasStalledAfter(1, 200));
        assertTrue(hasStalledAfter(59, 0));
        assertFalse(hasStalledAfter(1, 0));
    }

    @Test
    void rareShortStallsAreNeverReported() {
        for (int i = 0; i < 20; i++) {
            assertFalse(hasStalledAfter(30, 200));
        }
    }

    @Test
    void stallThatGoesOnStaysReported() {
        for (int i = 0; i < 200; i++) {
            assertTrue(hasStalledAfter(1, 1_000));
        }
    }
}
