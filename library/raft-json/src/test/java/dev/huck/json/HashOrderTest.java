package dev.huck.json;

import static dev.huck.json.ServiceDriver.bytesOf;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.api.Write;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a restore keeps the order of the hash collections that writes have created. */
class HashOrderTest {
    interface Queues {
        @Write
        String change(long seed);
    }

    record Key(String tenant, int number) {}

    static final class State implements Queues {
        private final Map<Integer, Set<String>> sets = new TreeMap<>();
        private Map<Key, Long> replaced = new LinkedHashMap<>();

        @Override
        public String change(long seed) {
            Random random = new Random(seed);
            Set<String> set = sets.computeIfAbsent(random.nextInt(3), any -> new HashSet<>());
            switch (random.nextInt(20)) {
                case 0 -> set.clear();
                case 1 -> replaced = new HashMap<>(replaced);
                case 2 -> random.ints(random.nextInt(400), 0, 9999).forEach(number -> set.add("job " + number));
                case 3, 4, 5 -> set.stream().findFirst().ifPresent(set::remove);
                case 6, 7, 8 -> replaced.put(new Key("t", random.nextInt(999)), seed);
                default -> set.add("job " + random.nextInt(99));
            }
            return sets + " " + replaced;
        }
    }

    private static ServiceDriver driver() {
        ServiceDriver driver = new ServiceDriver(Queues.class, new State());
        driver.machine.setPeerProtocol(JsonStateCodec.WHOLE_PROTOCOL);
        return driver;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void restoredStateIteratesLikeOneThatWasNeverRestored(long seed) throws IOException {
        Random random = new Random(seed);
        ServiceDriver running = driver();
        ServiceDriver restored = driver();
        for (int step = 0; step < 300; step++) {
            if (random.nextInt(10) == 0) {
                assertArrayEquals(bytesOf(running.machine.snapshot()), bytesOf(restored.machine.snapshot()));
                restored = driver().restore(restored.machine.snapshot());
            }
            long change = random.nextLong();
            assertEquals(running.apply("change", change), restored.apply("change", change), "step " + step);
        }
    }

    @Test
    void orderThatDependsOnTheJvmIsNotSaved() {
        assertNull(HashOrder.bucketsOf(new HashSet<>(Set.of(Thread.State.NEW))));
        assertEquals(16, HashOrder.bucketsOf(new HashSet<>(Set.of("a"))));
    }
}
