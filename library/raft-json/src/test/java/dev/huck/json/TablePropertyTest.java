package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs random operations, failures and captures on a table with indexes, beside a {@link TreeMap}. */
class TablePropertyTest {
    StoreKind stores = StoreKind.HEAP;

    record Row(int group, Integer code, List<String> tags, String text) {}

    record Place(int group, String text) {}

    interface Service {
        @Write
        void run();

        @Read
        void check();
    }

    static final class Rows implements Service {
        final Table<Integer, Row> rows = Table.create();
        final Index<Place, Row> byPlace = rows.index(row -> new Place(row.group, row.text));
        final Index<Integer, Row> byCode = rows.uniqueIndex(Row::code);
        final Index<String, Row> byTag = rows.multiIndex(Row::tags);
        final transient Script script;
        long writes;

        Rows(Script script) {
            this.script = script;
        }

        @Override
        public void run() {
            writes++;
            script.write(this);
        }

        @Override
        public void check() {
            script.check(this);
        }
    }

    static final class Script {
        final Random random;
        TreeMap<Integer, Row> model = new TreeMap<>();
        long writes;

        Script(long seed) {
            random = new Random(seed);
        }

        int anyKey() {
            return random.nextInt(-600, 600);
        }

        void write(Rows state) {
            for (int left = random.nextInt(random.nextInt(10) == 0 ? 600 : 5); left >= 0; left--) {
                int key = anyKey();
                switch (random.nextInt(40)) {
                    case 0 -> {
                        state.rows.subMap(key, key + 20).clear();
                        model.subMap(key, key + 20).clear();
                    }
                    case 1 ->
                        assertEquals(
                                model.headMap(key, true).pollLastEntry(),
                                state.rows.headMap(key, true).pollLastEntry());
                    case 2, 3, 4, 5, 6 -> assertEquals(model.remove(key), state.rows.remove(key));
                    default -> put(state, key);
                }
            }
            if (random.nextInt(4) == 0) {
                throw new ArithmeticException("planned");
            }
        }

        private void put(Rows state, int key) {
            Row row = new Row(
                    random.nextInt(5),
                    random.nextBoolean() ? null : random.nextInt(2_000),
                    random.ints(random.nextInt(3), 0, 4)
                            .mapToObj(tag -> "t" + tag)
                            .toList(),
                    "x".repeat(random.nextInt(50) == 0 ? 700 : random.nextInt(3)));
            if (row.code != null
                    && model.entrySet().stream()
                            .anyMatch(each -> row.code.equals(each.getValue().code) && each.getKey() != key)) {
                ServiceDriver.assertFails(CommandException.class, "DUPLICATE", () -> state.rows.put(key, row));
            } else {
                assertEquals(model.put(key, row), state.rows.put(key, row));
            }
        }

        void check(Rows state) {
            assertEquals(writes, state.writes);
            assertEquals(List.copyOf(model.entrySet()), List.copyOf(state.rows.entrySet()));
            int key = anyKey();
            assertEquals(model.floorEntry(key), state.rows.floorEntry(key));
            assertEquals(
                    model.subMap(key, false, key + 99, true).size(),
                    state.rows.subMap(key, false, key + 99, true).size());
            assertEquals(
                    List.copyOf(model.tailMap(key, true).descendingMap().values()),
                    paged(state.rows.tailMap(key, true).descendingMap()::page));
            assertRows(row -> row.tags.contains("t1"), (one, other) -> 0, state.byTag.get("t1"));
            assertRows(
                    row -> row.code != null && row.code > key,
                    Comparator.comparing(Row::code),
                    state.byCode.from(key, false));
            assertRows(
                    row -> row.group == 2,
                    Comparator.comparing(Row::text),
                    state.byPlace.from(new Place(2, null), true).to(new Place(3, null), false));
        }

        private void assertRows(Predicate<Row> test, Comparator<Row> order, Index<?, Row> index) {
            List<Row> expected = new ArrayList<>(
                    model.values().stream().filter(test).sorted(order).toList());
            assertEquals(expected, index.stream().toList());
            assertEquals(expected, paged(index::page));
            assertEquals(expected.size(), index.size());
            Collections.reverse(expected);
            assertEquals(expected, paged(index.reversed()::page));
        }

        private List<Row> paged(BiFunction<Optional<String>, Integer, Page<Row>> pages) {
            List<Row> all = new ArrayList<>();
            Optional<String> cursor = Optional.empty();
            do {
                Page<Row> page = pages.apply(cursor, 1 + random.nextInt(90));
                all.addAll(page.rows());
                cursor = page.next();
            } while (cursor.isPresent());
            return all;
        }
    }

    private record Capture(Snapshot snapshot, Map<String, Long> checksum, TreeMap<Integer, Row> model, long writes) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void tableEqualsItsModel(long seed) throws IOException {
        Script script = new Script(seed);
        ServiceDriver node = stores.driver(Service.class, new Rows(script));
        Deque<Capture> captures = new ArrayDeque<>();
        for (int step = 0; step < 250; step++) {
            TreeMap<Integer, Row> before = new TreeMap<>(script.model);
            try {
                node.apply("run");
                script.writes++;
            } catch (ArithmeticException planned) {
                script.model = before;
            }
            if (step % 3 == 0) {
                node.apply("check");
            }
            if (script.random.nextInt(15) == 0) {
                captures.add(new Capture(
                        node.machine.snapshot(), node.checksum(), new TreeMap<>(script.model), script.writes));
            }
            if (step % 40 == 39) {
                node = stores.restart(node, Service.class, new Rows(script));
            }
            if (captures.size() > 2) {
                assertRestores(captures.remove());
            }
        }
        assertTrue(script.model.size() > 200, "the tree has several levels");
    }

    private void assertRestores(Capture capture) throws IOException {
        Script script = new Script(0);
        script.model = capture.model;
        script.writes = capture.writes;
        ServiceDriver restored = stores.driver(Service.class, new Rows(script)).restore(capture.snapshot);
        capture.snapshot.discard();
        restored.apply("check");
        assertEquals(capture.checksum, restored.checksum());
    }
}
