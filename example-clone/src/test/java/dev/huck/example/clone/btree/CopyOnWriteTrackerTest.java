package dev.huck.example.clone.btree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class CopyOnWriteTrackerTest {
    private static final int LENGTH = 100;

    private final CopyOnWriteTracker captures = new CopyOnWriteTracker();

    @Test
    void copyReusesAnArrayOfTheReleasedCapture() {
        byte[] first = new byte[LENGTH];
        CopyOnWriteTracker.TreeCapture capture = captures.begin();
        byte[] second = captures.copy(first, LENGTH);
        capture.release();
        captures.begin();
        assertSame(first, captures.copy(second, LENGTH));
    }

    @Test
    void arrayThatAnotherCaptureStillReadsIsNotReused() {
        byte[] read = new byte[LENGTH];
        CopyOnWriteTracker.TreeCapture one = captures.begin();
        captures.begin();
        byte[] copy = captures.copy(read, LENGTH);
        one.release();
        captures.begin();
        assertNotSame(read, captures.copy(copy, LENGTH));
    }

    @Test
    void copyDoesNotReuseAnArrayThatIsMuchTooLong() {
        CopyOnWriteTracker.TreeCapture capture = captures.begin();
        captures.copy(new byte[LENGTH], LENGTH);
        capture.release();
        captures.begin();
        assertEquals(LENGTH / 2, captures.copy(new byte[LENGTH], LENGTH / 2).length);
    }
}
