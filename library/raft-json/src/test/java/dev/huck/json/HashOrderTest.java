package dev.huck.json;

import static dev.huck.json.ServiceDriver.bytesOf;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.api.Write;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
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

    record Path(Key key, List<String> steps) {}

    record Point(int x, int y) {}

    static final class Collected {
        final List<Set<Path>> paths = new ArrayList<>();
        final List<Set<Point>> points = new ArrayList<>();
        final List<Map<String, Integer>> maps = new ArrayList<>();

        @SuppressWarnings("JdkObsolete") // Users choose this class.
        void fill() {
            paths.add(new HashSet<>());
            points.add(new HashSet<>());
            Map<String, Integer> map = new HashMap<>();
            for (int i = 0; i < 100; i++) {
                paths.get(0).add(new Path(new Key("t", i), List.of("step " + i)));
                // Many of these share a bucket, which becomes a tree.
                points.get(0).add(new Point(0, 1024 * i));
                map.put("job " + i, i);
            }
            maps.addAll(List.of(Collections.unmodifiableMap(map), new ConcurrentHashMap<>(map), new Hashtable<>(map)));
        }

        @Override
        public String toString() {
            return paths + " " + points + " "
                    + maps.stream().map(map -> List.copyOf(map.keySet())).toList();
        }
    }

    @Test
    void otherKeysAndOtherHashCollectionsKeepTheirOrder() throws IOException {
        Collected state = new Collected();
        JsonStateCodec codec = new JsonStateCodec(state, 1);
        codec.setPeerProtocol(JsonStateCodec.WHOLE_PROTOCOL);
        state.fill();
        Collected copy = new Collected();
        new JsonStateCodec(copy, 1).restore(codec.capture().toByteArray());
        assertEquals(state.toString(), copy.toString());
    }

    record Team(Set<String> members, Map<String, Integer> scores) {
        void add(int from, int to) {
            for (int i = from; i < to; i++) {
                members.add("member " + i);
                scores.put("member " + i, i);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 12, 13, 100})
    void undoKeepsTheOrderOfCollectionsThatHaveGrown(int size) {
        List<Supplier<Team>> kinds = List.of(
                () -> new Team(new HashSet<>(), new HashMap<>()),
                () -> new Team(new HashSet<>(Set.of("a")), new HashMap<>(Map.of("a", 1))));
        for (Supplier<Team> kind : kinds) {
            Team untouched = kind.get();
            Team undone = kind.get();
            untouched.add(0, size);
            undone.add(0, size);
            ObjectGraph checkpoint = new ObjectGraph(undone);
            undone.add(size, 1000);
            checkpoint.reset();
            for (int i = size; i < size + 60; i++) {
                assertEquals(untouched.toString(), undone.toString());
                untouched.add(i, i + 1);
                undone.add(i, i + 1);
            }
        }
    }

    @Test
    void orderThatDependsOnTheJvmIsNotSaved() {
        assertNull(HashOrder.bucketsOf(new HashSet<>(Set.of(Thread.State.NEW))));
        assertEquals(16, HashOrder.bucketsOf(new HashSet<>(Set.of("a"))));
    }
}
