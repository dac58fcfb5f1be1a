package dev.huck.runtime.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.env.EventThread;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeBudgetTest implements EventThread {
    private static final long MILLISECOND = 1_000_000;

    private record Scheduled(long at, Runnable task) {}

    private final PriorityQueue<Scheduled> timers = new PriorityQueue<>(Comparator.comparingLong(Scheduled::at));
    private long now;
    private long spent;
    private final TimeBudget budget = new TimeBudget(() -> now);

    private Runnable taskOf(long nanos) {
        return budget.limit(this, () -> {
            now += nanos;
            spent += nanos;
        });
    }

    private void pass(long nanos) {
        now += nanos;
        while (!timers.isEmpty() && timers.element().at() <= now) {
            timers.remove().task().run();
        }
    }

    @Test
    void quickTaskRunsAtOnceAndASlowOneAfterItsCaller() {
        Runnable quick = taskOf(1_000);
        quick.run();
        quick.run();
        assertEquals(2_000, spent);
        Runnable slow = taskOf(5 * MILLISECOND);
        slow.run();
        spent = 0;
        slow.run();
        assertEquals(0, spent);
        pass(0);
        assertEquals(5 * MILLISECOND, spent);
    }

    @ParameterizedTest
    @CsvSource({"1, 200000", "1, 500000000", "20, 5000000"})
    void constantRequestsOfAllGroupsTakeOnePercentOfTheTime(int groups, long nanos) {
        List<Runnable> requests = new ArrayList<>();
        while (requests.size() < groups) {
            requests.add(taskOf(nanos));
        }
        while (now < 2_000_000 * MILLISECOND) {
            requests.forEach(Runnable::run);
            pass(5 * MILLISECOND);
        }
        double share = (double) spent / now;
        assertTrue(share > 0.009 && share < 0.011, Double.toString(share));
    }

    @Override
    public void execute(Runnable task) {
        timers.add(new Scheduled(now, task));
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        timers.add(new Scheduled(now + delayNanos, task));
        return () -> {};
    }

    @Override
    public void close() {}
}
