package dev.huck.runtime.group.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.testing.ManualEventThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SharedThreadPoolsTest {
    private final List<ManualEventThread> threads = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final SharedThreadPools pools = new SharedThreadPools(
            new NodeTestEnvironment(UnaryOperator.identity()) {
                @Override
                public EventThread newThread(String name) {
                    threads.add(new ManualEventThread());
                    return threads.get(threads.size() - 1);
                }

                @Override
                public long nanoTime() {
                    return threads.isEmpty() ? 0 : threads.get(0).now();
                }
            },
            Duration.ofNanos(400));

    @Test
    void poolsAreBoundedAndReuseTheThreadsOfClosedReplicas() {
        for (int i = 0; i < 50; i++) {
            pools.acquire("machine", "dropped").close();
        }
        assertEquals(1, threads.size());
        List<SharedEventThread> shares = IntStream.range(0, 48)
                .mapToObj(i -> pools.acquire("machine", "g" + i))
                .toList();
        assertEquals(16, threads.size());
        shares.forEach(share -> assertEquals(3, share.pooled().users()));
    }

    @Test
    void closedShareRunsItsQueuedTasksButNoTimersAndLeavesOthersRunning() {
        SharedEventThread closed = pools.acquire("loop", "a");
        SharedEventThread other = pools.acquire("loop", "b");
        closed.execute(() -> events.add("queued " + other.isUsedByAnother() + " " + closed.isUsedByAnother()));
        closed.schedule(10, () -> events.add("timer"));
        closed.close();
        closed.execute(() -> events.add("late"));
        other.schedule(10, () -> events.add("other"));
        assertFalse(closed.ended().isDone());
        threads.get(0).advanceTime(10);
        assertEquals(List.of("queued true false", "other"), events);
        assertTrue(closed.ended().isDone());
    }

    @Test
    void longTimersOfEventLoopsFireTogetherAndNeverEarly() {
        Map<Long, Long> firedAt = new TreeMap<>();
        LongStream.range(300, 400)
                .forEach(delay -> pools.acquire("loop", "g" + delay)
                        .schedule(delay, () -> firedAt.put(delay, threads.get(0).now())));
        long start = threads.get(0).now();
        for (int i = 0; i < 500; i++) {
            threads.get(0).advanceTime(1);
        }
        assertEquals(100, firedAt.size());
        firedAt.forEach((delay, at) -> assertTrue(at - start >= delay, delay + " fired at " + at));
        // The ticks are 100 ns apart, at an offset that differs between nodes.
        assertTrue(Set.copyOf(firedAt.values()).size() <= 2, firedAt.toString());
    }
}
