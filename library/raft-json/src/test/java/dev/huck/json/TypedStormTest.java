package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.storm.Storm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TypedStormTest {
    interface Counter {
        @Write
        long next(String client);

        @Write
        boolean toss();
    }

    static final class Counters implements Counter {
        private final Map<String, Long> counts = new TreeMap<>();

        @Override
        public long next(String client) {
            return counts.merge(client, 1L, Long::sum);
        }

        @Override
        public boolean toss() {
            return CallContext.write().random().nextBoolean();
        }
    }

    private static final Storm STORM = Storm.of(() -> Machines.of(Counter.class, new Counters()));

    @Test
    @Tag("ci")
    void eachWriteRunsOnceInAStorm() {
        AtomicInteger steps = new AtomicInteger();
        STORM.calls(Counter.class, (counter, random) -> {
                    String name = "client " + random.nextLong();
                    assertEquals(1, Calls.withKey(counter, name).next(name));
                    assertEquals(1, Calls.withKey(counter, name).next(name));
                    counter.toss();
                    assertEquals(2, counter.next(name));
                    steps.incrementAndGet();
                })
                .seeds(Integer.getInteger("huck.storm.seeds", 5))
                .run();
        assertTrue(steps.get() > 100, steps + " steps");
    }

    @Test
    @Tag("ci")
    void runDependsOnlyOnItsSeed() {
        Storm storm = STORM.calls(Counter.class, (counter, random) -> counter.next("client " + random.nextInt(3)));
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        storm.replay(3, first::add);
        storm.replay(3, second::add);
        assertEquals(first, second);
    }

    @Test
    @Tag("ci")
    void failedAssertionFailsTheStormAndLeavesNoCallerWaiting() throws InterruptedException {
        Set<Thread> callers = ConcurrentHashMap.newKeySet();
        Storm storm = STORM.calls(Counter.class, (counter, random) -> {
            callers.add(Thread.currentThread());
            assertTrue(counter.next("all") < 5, "too high");
        });
        String message = assertThrows(AssertionError.class, storm::run).getMessage();
        assertTrue(String.valueOf(message).contains("too high"), message);
        for (Thread caller : callers) {
            caller.join(10_000);
            assertFalse(caller.isAlive());
        }
    }
}
