package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TestServiceTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestService<Till> test = TestService.of(Till.class, new Till.Totals());

    @Test
    void callsHaveTheirCallerAndTimersHaveNone() throws Exception {
        Instant start = test.now();
        Till anna = test.proxy("anna");
        anna.pay(1);
        anna.payLater(2, HOUR);
        test.advance(HOUR.minusNanos(1));
        assertEquals(1, test.events(Till.Event.class).size());
        test.advance(HOUR);
        assertEquals(
                List.of(new Till.Paid("anna", 1, start), new Till.Paid("nobody", 2, start.plus(HOUR))),
                test.events(Till.Paid.class));
        assertEquals(1, anna.paidByCaller());
        assertEquals(0, test.proxy().paidByCaller());
    }

    @Test
    void failuresReachTheTest() {
        assertThrows(Till.Negative.class, () -> test.proxy().pay(-1));
        assertFails(CommandException.class, "is internal", () -> test.proxy().settle(1));
        test.proxy().payLater(-1, HOUR);
        assertFails(AssertionError.class, "'settle' has failed: NEGATIVE", () -> test.advance(HOUR));
        assertFails(IllegalStateException.class, "TestService", () -> new Till.Totals().pay(1));
    }

    @Test
    void recoveryRunsItsWrite() {
        test.recover();
        assertEquals(List.of(new Till.Recovered()), test.events(Till.Event.class));
    }

    interface PublicRecovery {
        @AfterRecovery
        @Write
        void recovered();
    }

    @Test
    void recoveryMethodMustBeInternal() {
        assertFails(
                HuckException.StartFailed.class,
                "internal = true",
                () -> TestService.of(PublicRecovery.class, () -> {}));
    }

    static final class Advised extends Alarms.InHeap {
        Object CGLIB$CALLBACK_0 = new Object();
    }

    @Test
    void proxyIsRefusedAsTheImplementation() {
        assertFails(HuckException.StartFailed.class, "is a proxy", () -> Machines.of(Till.class, test.proxy()));
        assertFails(HuckException.StartFailed.class, "is a proxy", () -> Machines.of(Alarms.class, new Advised()));
    }
}
