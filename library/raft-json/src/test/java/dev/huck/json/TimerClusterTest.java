package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each timer runs exactly once, on real and simulated nodes with faults. */
@Tag("ci")
@Timeout(180)
class TimerClusterTest {
    private static final int SEEDS = Integer.getInteger("huck.storm.seeds", 3);

    private static long awaitRing(Alarms alarms, String name) {
        long rings;
        do {
            rings = alarms.rings(name);
        } while (rings == 0);
        return rings;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timerRunsOnceOverASnapshotARestartAndALeaderChange(boolean isOnDisk) {
        try (TestCluster cluster =
                TestCluster.of(3, () -> Alarms.machine(isOnDisk)).start()) {
            Alarms alarms = cluster.as(Alarms.class);
            long distant = alarms.set("distant", 3_600_000);
            alarms.set("before", 0);
            alarms.set("during", 2_000);
            awaitRing(alarms, "before");
            for (int node = 0; node < 3; node++) {
                cluster.node(node).snapshot().toCompletableFuture().join();
            }
            List.of(0, 1, 2).forEach(cluster::kill);
            List.of(0, 1, 2).forEach(cluster::restart);
            alarms.set("after", 2_000);
            cluster.killLeader();
            awaitRing(alarms, "after");
            assertEquals(
                    List.of(1L, 1L, 1L),
                    List.of(alarms.rings("before"), alarms.rings("during"), alarms.rings("after")));
            assertTrue(alarms.cancel(distant));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timerThatThrowsAnErrorIsDroppedAndTheOthersRun(boolean isOnDisk) {
        try (TestCluster cluster =
                TestCluster.of(3, () -> Alarms.machine(isOnDisk)).start()) {
            Alarms alarms = cluster.as(Alarms.class);
            long fatal = alarms.setTogether(List.of("first", "fatal", "last")).get(1);
            awaitRing(alarms, "last");
            for (int node = 0; node < 3; node++) {
                cluster.restart(node);
                assertEquals(
                        List.of(1L, 0L, 1L),
                        List.of(alarms.rings("first"), alarms.rings("fatal"), alarms.rings("last")));
            }
            assertFalse(alarms.cancel(fatal));
        }
    }

    /** Each step sets a timer, perhaps cancels it, and counts its runs once a later timer has run. */
    private static Storm storm(Supplier<Machine> machines, AtomicInteger steps) {
        return Storm.of(machines).calls(Alarms.class, (alarms, random) -> {
            String name = Long.toHexString(random.nextLong());
            int delay = random.nextInt(300);
            long timer = alarms.set(name, delay);
            boolean isCancelled = random.nextInt(3) == 0 && alarms.cancel(timer);
            alarms.set("after " + name, delay);
            awaitRing(alarms, "after " + name);
            assertEquals(isCancelled ? 0 : 1, alarms.rings(name), "runs of a timer");
            steps.incrementAndGet();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachTimerRunsOnceInAStorm(boolean isOnDisk) {
        AtomicInteger steps = new AtomicInteger();
        storm(() -> Alarms.machine(isOnDisk), steps).seeds(SEEDS).run();
        assertTrue(steps.get() > 20, steps + " steps");
    }

    @Test
    void stormFindsATimerThatRunsTwice() {
        Storm storm = storm(TimerClusterTest::repeatsTimersInANewTerm, new AtomicInteger());
        String message = String.valueOf(
                assertThrows(AssertionError.class, storm.comparingResultsOnly().seeds(20)::run)
                        .getMessage());
        assertTrue(message.contains("runs of a timer ==> expected: <1> but was: <2>"), message);
    }

    /**
     * Plants a bug that shows only after a leader change: the first tick of a new leader schedules the first timer
     * again. All nodes do that alike, so only the count of runs reveals the bug.
     */
    private static Machine repeatsTimersInANewTerm() {
        TermAwareAlarms state = new TermAwareAlarms();
        ServiceMachine real = (ServiceMachine) Machines.of(Alarms.class, state);
        return (Machine) Proxy.newProxyInstance(
                Machine.class.getClassLoader(), new Class<?>[] {Machine.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("tick")) {
                        tickWithBug(real, state, (WriteContext) arguments[0]);
                        return null;
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static void tickWithBug(ServiceMachine real, TermAwareAlarms state, WriteContext context)
            throws IOException {
        TimerQueue queue = real.executor.timers().queue();
        TimerQueue.Timer first = queue.first(0);
        if (first != null && state.lastTickTerm != 0 && state.lastTickTerm != context.term()) {
            queue.add(first.due(), first.command());
        }
        state.lastTickTerm = context.term();
        real.tick(context);
    }

    private static final class TermAwareAlarms extends Alarms.InHeap {
        long lastTickTerm;
    }
}
