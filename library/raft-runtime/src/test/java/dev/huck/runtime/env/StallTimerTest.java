package dev.huck.runtime.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class StallTimerTest {
    private final StallTimer timer = new StallTimer();

    @Test
    void stallTimeCountsOnlyWhileTasksArePendingWithoutProgress() {
        assertEquals(0, timer.stalledNanos(10));
        timer.added(10);
        timer.added(15);
        assertEquals(20, timer.stalledNanos(30));
        timer.done(1, 30);
        assertEquals(5, timer.stalledNanos(35), "it goes on");
        timer.done(1, 40);
        assertEquals(0, timer.stalledNanos(90));
    }
}
