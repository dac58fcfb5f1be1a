package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class TimerLimitTest {
    private static final int MEGABYTE = 1 << 20;

    interface Jobs {
        @Write
        void add(int timers, int bytes);

        @Write
        void cancel(long timer);

        @Write
        void postpone(long timer);

        @Write
        void repeatHourly();

        /** Schedules itself twice. */
        @Write(internal = true)
        void split(byte[] data);

        @Read
        int unfinished();
    }

    static final class Plan implements Jobs {
        int begun;
        int finished;
        int repetitions;

        @Override
        public void add(int timers, int bytes) {
            begun++;
            for (int i = 0; i < timers; i++) {
                CallContext.schedule(Jobs.class, Duration.ofDays(1), jobs -> jobs.split(new byte[bytes]));
            }
            finished++;
        }

        @Override
        public void cancel(long timer) {
            CallContext.cancel(timer);
        }

        @Override
        public void postpone(long timer) {
            add(1, 0);
            cancel(timer);
        }

        @Override
        public void repeatHourly() {
            repetitions++;
            CallContext.schedule(Jobs.class, Duration.ofHours(1), Jobs::repeatHourly);
        }

        @Override
        public void split(byte[] data) {
            add(2, data.length);
        }

        @Override
        public int unfinished() {
            return begun - finished;
        }
    }

    private final Plan plan = new Plan();
    private final ServiceDriver node = new ServiceDriver(Jobs.class, plan);

    @Test
    void writeThatReachesTheLimitFinishesAndTheNextDoesNotBegin() throws IOException {
        node.apply("add", TimerQueue.MAX_TIMERS + 1, 0);
        assertEquals(TimerQueue.MAX_TIMERS + 1, node.metric("huck_service_timers"));
        ServiceDriver restored = new ServiceDriver(Jobs.class, new Plan()).restore(node.machine.snapshot());
        for (ServiceDriver each : List.of(node, restored)) {
            assertFails(CommandException.class, "TIMERSFULL", () -> each.apply("add", 1, 0));
            assertFails(CommandException.class, "TIMERSFULL", () -> each.apply("huck.once", "key", "add", 1, 0));
            each.apply("postpone", 1);
            each.apply("postpone", 2);
            each.apply("cancel", 3);
            each.apply("cancel", 4);
            assertEquals("OK", each.apply("huck.once", "key", "add", 1, 0));
        }
        assertEquals(List.of(4, 4), List.of(plan.begun, plan.finished));
    }

    @Test
    void entriesOfReleasedBuildsStillFailInTheMiddle() {
        node.machine.setPeerProtocol(5);
        assertFails(CommandException.class, "ERR a service can have at most", () -> node.apply("add", 40, MEGABYTE));
        assertEquals(31, node.metric("huck_service_timers"));
        assertEquals(1, plan.unfinished());
    }

    @Test
    void timersThatMultiplyStayWithinTheReserve() throws IOException {
        node.apply("add", 1, MEGABYTE);
        for (int i = 0; i < 8; i++) {
            node.nanos = node.machine.nextTick();
            node.machine.tick(node);
        }
        assertEquals(48, (double) node.metric("huck_service_timers"), 1);
        assertEquals(0, plan.unfinished());
    }

    @Test
    void timerThatFindsNoRoomStaysDue() throws IOException {
        node.machine.setPeerProtocol(ServiceTimers.DATES_PROTOCOL);
        node.apply("add", 1, MEGABYTE);
        for (int i = 0; i < 8; i++) {
            node.nanos = node.machine.nextTick();
            node.machine.tick(node);
        }
        // The first call has added one timer, and each split one more.
        assertEquals(plan.finished, node.metric("huck_service_timers"));
        assertTrue(node.machine.outcomesOfLastTick().stream()
                .anyMatch(timer -> String.valueOf(timer.error()).startsWith("TIMERSFULL")));
    }

    @Test
    void timerThatRepeatsItselfSurvivesAFullQueue() throws IOException {
        node.apply("add", 50, MEGABYTE);
        node.apply("repeathourly");
        assertFails(CommandException.class, "TIMERSFULL", () -> node.apply("repeathourly"));
        for (int i = 0; i < 3; i++) {
            node.nanos = node.machine.nextTick();
            node.machine.tick(node);
        }
        assertEquals(4, plan.repetitions);
    }

    @Test
    void writeThatExhaustsTheReserveIsUndone() {
        try (TestCluster cluster =
                TestCluster.of(1, () -> Machines.of(Jobs.class, new Plan())).start()) {
            Jobs jobs = cluster.as(Jobs.class);
            assertThrows(CommandException.class, () -> jobs.add(70, MEGABYTE));
            jobs.add(1, 0);
            assertEquals(0, jobs.unfinished());
        }
    }
}
