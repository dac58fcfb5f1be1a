package dev.huck.runtime.snapshot.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressTrackerTest {
    private final List<String> lines = new ArrayList<>();
    private long seconds;
    private final ProgressTracker tracker =
            new ProgressTracker("loading", "bytes", () -> seconds * 1_000_000_000L, lines::add);

    private void runFor(int duration) {
        tracker.begin(1000L * duration);
        for (int i = 1; i <= duration; i++) {
            seconds++;
            tracker.advanceTo(1000L * i);
        }
        tracker.finish();
    }

    @Test
    void shortTaskLogsNothing() {
        runFor(2);
        assertEquals(List.of(), lines);
        assertNull(tracker.current());
    }

    @Test
    void longTaskLogsEveryThreeSecondsAndAtItsEnd() {
        runFor(8);
        assertEquals(
                List.of(
                        "loading: 3,000 of 8,000 bytes (37%), about 5 s left",
                        "loading: 6,000 of 8,000 bytes (75%), about 2 s left", "loading: done, 8,000 bytes in 8.0 s"),
                lines);
    }
}
