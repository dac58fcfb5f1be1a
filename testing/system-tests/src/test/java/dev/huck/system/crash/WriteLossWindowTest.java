package dev.huck.system.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.system.campaign.RecordedOperation;
import dev.huck.system.campaign.RecordedOperation.CommandType;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * In these histories the power is cut at second 10, all nodes are down at second 11, and all keys are read at second
 * 20.
 */
class WriteLossWindowTest {
    private static long seconds(double at) {
        return (long) (at * TimeUnit.SECONDS.toNanos(1));
    }

    private static RecordedOperation write(CommandType kind, String key, String value, double called) {
        return new RecordedOperation(
                1, "n", kind, key, value, seconds(called), seconds(called + 0.1), Completion.DONE, "");
    }

    private static RecordedOperation finalRead(String key, String value) {
        return new RecordedOperation(
                -1, "n", CommandType.GET, key, "", seconds(20), seconds(20), Completion.DONE, value);
    }

    private static WriteLossWindow of(RecordedOperation... history) {
        return WriteLossWindow.of(List.of(history), seconds(10), seconds(11));
    }

    @Test
    void lossWindowSpansFromFirstLostWriteToPowerCut() {
        WriteLossWindow window = of(
                write(CommandType.SET, "a", "1", 7),
                write(CommandType.APPEND, "list", "<2>", 8.9),
                write(CommandType.SET, "b", "3", 9.5),
                finalRead("a", "1"),
                finalRead("list", ""),
                finalRead("b", ""));
        assertEquals(2, window.lost());
        assertEquals(1000, window.millis());
        assertEquals(List.of(), window.violations());
    }

    @Test
    void writeThatSurvivesAfterAnEarlierLostWriteIsAViolation() {
        WriteLossWindow window = of(
                write(CommandType.SET, "a", "1", 8),
                write(CommandType.SET, "b", "2", 9),
                finalRead("a", ""),
                finalRead("b", "2"));
        assertEquals(1, window.violations().size());
    }

    @Test
    void lostWriteSentAfterThePowerCutIsAViolation() {
        WriteLossWindow window = of(write(CommandType.SET, "a", "1", 12), finalRead("a", ""));
        assertEquals(0, window.lost());
        assertEquals(1, window.violations().size());
    }

    @Test
    void overwrittenKeysAreNotCountedAsLost() {
        WriteLossWindow window =
                of(write(CommandType.SET, "a", "1", 8), write(CommandType.SET, "a", "2", 9), finalRead("a", "2"));
        assertEquals(0, window.lost());
    }
}
