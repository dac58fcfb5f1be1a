package dev.huck.raft.testkit.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.env.EventThread;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimEventThreadTest {
    private static final long MILLI = 1_000_000;

    private final SimWorld world = new SimWorld(1, null);
    private final SimHost host = new SimHost(0, "a:1", world.random("host"));
    private final SimProcess process = new SimProcess(world, host, 0, dead -> {}, dead -> {});
    private final List<String> done = new ArrayList<>();
    private int threadCount;

    @Test
    void tasksRunInSubmissionOrder() {
        EventThread thread = thread("loop");
        for (int i = 0; i < 100; i++) {
            String name = String.valueOf(i);
            thread.execute(() -> done.add(name));
        }
        run();
        for (int i = 0; i < 100; i++) {
            assertEquals(String.valueOf(i), done.get(i));
        }
    }

    @Test
    void taskSubmittedAfterSlowOperationRunsLaterInVirtualTime() {
        EventThread slow = thread("log");
        EventThread fast = thread("loop");
        slow.execute(() -> {
            world.spend(50 * MILLI);
            fast.execute(() -> done.add("after the sync"));
        });
        fast.schedule(10 * MILLI, () -> done.add("meanwhile"));
        run();
        assertEquals(List.of("meanwhile", "after the sync"), done);
    }

    @Test
    void threadIsBusyWhileATaskSpendsTime() {
        EventThread thread = thread("log");
        thread.execute(() -> world.spend(50 * MILLI));
        thread.execute(() -> done.add(String.valueOf(world.now() >= 50 * MILLI)));
        run();
        assertEquals(List.of("true"), done);
    }

    /**
     * A mailbox wakes its thread only once until it is drained, so a task that submitted work too early would suppress
     * later wake-ups.
     */
    @Test
    void stalledThreadRunsNoTaskUntilTheStallEnds() {
        long[] stall = {50 * MILLI};
        EventThread slow =
                new SimEventThread(world, process, "log", threadCount++, world.random("log"), () -> 0, any -> {
                    long once = stall[0];
                    stall[0] = 0;
                    return once;
                });
        boolean[] handedOver = new boolean[1];
        slow.execute(() -> {
            handedOver[0] = true;
            done.add(String.valueOf(world.now() >= 50 * MILLI));
        });
        world.scheduleIn(40 * MILLI, SimEvent.EventType.CONTROL, 0, () -> done.add("not yet: " + !handedOver[0]));
        run();
        assertEquals(List.of("not yet: true", "true"), done);
    }

    @Test
    void cancelledTimerDoesNotFire() {
        EventThread thread = thread("loop");
        EventThread.Timer timer = thread.schedule(5 * MILLI, () -> done.add("fired"));
        thread.schedule(MILLI, timer::cancel);
        run();
        assertEquals(List.of(), done);
    }

    @Test
    void tasksOfDeadProcessDoNotRun() {
        EventThread thread = thread("loop");
        thread.execute(() -> {
            thread.execute(() -> done.add("too late"));
            process.kill();
        });
        run();
        assertEquals(List.of(), done);
    }

    @Test
    void resumedProcessRunsOverdueTasksInOrder() {
        EventThread thread = thread("loop");
        process.pause();
        world.scheduleIn(100 * MILLI, SimEvent.EventType.FAULT, 0, process::resume);
        thread.schedule(30 * MILLI, () -> done.add("second " + (world.now() >= 100 * MILLI)));
        thread.schedule(20 * MILLI, () -> done.add("first " + (world.now() >= 100 * MILLI)));
        run();
        assertEquals(List.of("first true", "second true"), done);
    }

    @Test
    void exceptionThrownByTaskIsAViolation() {
        thread("loop").execute(() -> {
            throw new IllegalStateException("boom");
        });
        run();
        assertNotNull(world.violation());
        assertTrue(String.valueOf(world.violation()).contains("boom"), world.violation());
    }

    private SimEventThread thread(String name) {
        return new SimEventThread(world, process, name, threadCount++, world.random(name), () -> 0, any -> 0);
    }

    private void run() {
        while (world.step()) {}
    }
}
