package dev.huck.system.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.system.campaign.Call;
import dev.huck.system.campaign.Call.Kind;
import dev.huck.system.campaign.Call.Outcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * In these histories the power is cut at second 10, all nodes are down at second 11, and all keys are read at second
 * 20.
 */
class LossWindowTest {
    private static long seconds(double at) {
        return (long) (at * TimeUnit.SECONDS.toNanos(1));
    }

    private static Call write(Kind kind, String key, String value, double called) {
        return new Call(1, "n", kind, key, value, seconds(called), seconds(called + 0.1), Outcome.DONE, "");
    }

    private static Call end(String key, String value) {
        return new Call(-1, "n", Kind.GET, key, "", seconds(20), seconds(20), Outcome.DONE, value);
    }

    private static LossWindow of(Call... history) {
        return LossWindow.of(List.of(history), seconds(10), seconds(11));
    }

    @Test
    void theWindowReachesFromTheFirstLostWriteToTheCut() {
        LossWindow window = of(
                write(Kind.SET, "a", "1", 7),
                write(Kind.APPEND, "list", "<2>", 8.9),
                write(Kind.SET, "b", "3", 9.5),
                end("a", "1"),
                end("list", ""),
                end("b", ""));
        assertEquals(2, window.lost());
        assertEquals(1000, window.millis());
        assertEquals(List.of(), window.violations());
    }

    @Test
    void aWriteThatIsKeptBehindOneThatIsLostIsAViolation() {
        LossWindow window = of(write(Kind.SET, "a", "1", 8), write(Kind.SET, "b", "2", 9), end("a", ""), end("b", "2"));
        assertEquals(1, window.violations().size());
    }

    @Test
    void aLostWriteThatWasSentWhenThePowerWasBackIsAViolation() {
        LossWindow window = of(write(Kind.SET, "a", "1", 12), end("a", ""));
        assertEquals(0, window.lost());
        assertEquals(1, window.violations().size());
    }

    @Test
    void keysThatAreSetAgainSayNothing() {
        LossWindow window = of(write(Kind.SET, "a", "1", 8), write(Kind.SET, "a", "2", 9), end("a", "2"));
        assertEquals(0, window.lost());
    }
}
