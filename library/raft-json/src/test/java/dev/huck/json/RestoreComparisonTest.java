package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import dev.huck.raft.testkit.storm.StormFailure;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests that the test kit finds what a restore loses, where the start's check of the bytecode can't. */
class RestoreComparisonTest {
    interface Shop {
        @Write
        void order(String item, int pieces);

        @Read
        String look(String item);
    }

    /** Has no {@code equals}. */
    static final class Line {
        final String item;
        int pieces;
        int orders;

        Line(String item) {
            this.item = item;
        }
    }

    /** Saves all but the number of orders of a line, which no command returns. */
    static class Forgetful implements Shop, Snapshottable {
        final Map<String, Line> lines = new TreeMap<>();

        Line line(String item) {
            return lines.computeIfAbsent(item, Line::new);
        }

        @Override
        public void order(String item, int pieces) {
            line(item).pieces += pieces;
            line(item).orders++;
        }

        @Override
        public String look(String item) {
            Line line = lines.get(item);
            return line == null ? "none" : line.item + "=" + line.pieces;
        }

        int savedOrders(Line line) {
            return 0;
        }

        @Override
        public Snapshot snapshot() {
            List<String> saved = lines.values().stream()
                    .map(line -> line.item + " " + line.pieces + " " + savedOrders(line))
                    .toList();
            return out -> out.writeUTF(String.join("\n", saved));
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.readUTF().lines().map(text -> text.split(" ", -1)).forEach(words -> {
                line(words[0]).pieces = Integer.parseInt(words[1]);
                line(words[0]).orders = Integer.parseInt(words[2]);
            });
        }
    }

    /** Is correct, but has much that differs after a restore, and marks none of it {@code transient}. */
    static final class Careful extends Forgetful {
        final Logger log = LoggerFactory.getLogger(Careful.class);
        final Object lock = new Object();
        final Supplier<Integer> size = lines::size;
        final long createdAt = System.nanoTime();
        final LongAdder looks = new LongAdder();
        final Map<String, String> labels = new HashMap<>();
        final Set<Line> byIdentity = new HashSet<>();
        final Set<String> inOrderOfArrival = new LinkedHashSet<>();
        int[] spareCapacity = new int[1];

        @Nullable
        String greeting;

        @Override
        Line line(String item) {
            Line line = super.line(item);
            byIdentity.add(line);
            inOrderOfArrival.add(item);
            spareCapacity = Arrays.copyOf(spareCapacity, spareCapacity.length + 1);
            return line;
        }

        @Override
        int savedOrders(Line line) {
            return line.orders;
        }

        @Override
        public String look(String item) {
            looks.increment();
            greeting = greeting == null ? "hello" : greeting;
            return switch (item) {
                case "a" -> "looks " + looks;
                case "b" -> "random " + ThreadLocalRandom.current().nextBoolean();
                case "c" -> String.join(",", inOrderOfArrival);
                default -> labels.computeIfAbsent(item, any -> "label " + item) + super.look(item);
            };
        }
    }

    /** The start sees only the collections that the state's own class declares. */
    static final class ItemIndex {
        final List<String> items = new ArrayList<>();
    }

    static class Indexed implements Shop {
        final List<String> ordered = new ArrayList<>();
        final transient ItemIndex index = new ItemIndex();

        @Override
        public void order(String item, int pieces) {
            ordered.add(item);
            index.items.add(item);
        }

        @Override
        public String look(String item) {
            return index.items.contains(item) ? "ordered" : "unknown";
        }
    }

    static final class Reindexed extends Indexed implements RestoreListener {
        @Override
        public void afterRestore() {
            index.items.clear();
            index.items.addAll(ordered);
        }
    }

    static final class InTable implements Shop {
        final Table<String, Integer> stock = Table.create();

        @Override
        public void order(String item, int pieces) {
            stock.merge(item, pieces, Integer::sum);
        }

        @Override
        public String look(String item) {
            return String.valueOf(stock.get(item));
        }
    }

    static final class FirstVersion implements Shop {
        record FirstOrder(String item) {}

        final List<FirstOrder> orders = new ArrayList<>();

        @Override
        public void order(String item, int pieces) {
            orders.add(new FirstOrder(item));
        }

        @Override
        public String look(String item) {
            return item;
        }
    }

    static final class FillsEarly implements Shop {
        record Order(String item, @Since(2) int pieces) {}

        final List<Order> orders = new ArrayList<>();

        @Since(2)
        long unused;

        @Override
        public void order(String item, int pieces) {
            orders.add(new Order(item, pieces));
        }

        @Override
        public String look(String item) {
            return item;
        }
    }

    private static Supplier<Machine> machines(Supplier<Shop> shops) {
        return () -> Machines.of(Shop.class, shops.get());
    }

    private static Storm storm(Supplier<Shop> shops) {
        return Storm.of(machines(shops))
                .commands(random -> {
                    String item = Character.toString('a' + random.nextInt(6));
                    return random.nextBoolean() ? Command.of("order", item, 2) : Command.of("look", item);
                })
                .withoutReloadingClasses()
                .seeds(1);
    }

    private static void orderAndRestart(TestCluster unstarted) {
        try (TestCluster cluster = unstarted.start()) {
            Shop shop = cluster.as(Shop.class);
            for (String item : List.of("d", "c", "b", "a")) {
                shop.order(item, 2);
                shop.look(item);
            }
            cluster.restart(0);
            assertEquals(0, cluster.leader());
        }
    }

    private static void assertFails(Class<? extends Throwable> type, Executable test, String pattern) {
        String message = String.valueOf(assertThrows(type, test).getMessage());
        assertTrue(message.matches("(?s).*" + pattern + ".*"), message);
    }

    @Test
    void stormNamesTheNestedFieldThatASnapshotForgets() {
        assertFails(
                StormFailure.class, storm(Forgetful::new)::run, "the field lines\\[.]\\.orders is \\d+, but 0 after");
    }

    @Test
    void stormNamesTheReadWhoseIndexIsNotRebuilt() {
        assertFails(StormFailure.class, storm(Indexed::new)::run, "the read 'look .' gives 'ordered', but 'unknown'");
    }

    @Test
    @Tag("ci")
    void stormAcceptsCachesLoggersCountersRandomReadsAndTables() {
        storm(Careful::new).seeds(3).run();
        storm(Reindexed::new).run();
        storm(InTable::new).run();
    }

    @Test
    @Tag("ci")
    void namedFieldsAndReadsAreNotCompared() {
        storm(Forgetful::new).notComparing("orders").run();
        storm(Indexed::new).notComparing("LOOK").run();
        orderAndRestart(TestCluster.of(1, machines(Indexed::new)).notComparing("look"));
    }

    @Test
    @Tag("ci")
    void restartNamesTheFieldOrTheRead() {
        assertFails(
                AssertionError.class,
                () -> orderAndRestart(TestCluster.of(1, machines(Forgetful::new))),
                "the field lines\\[a]\\.orders is 1, but 0 after");
        assertFails(
                AssertionError.class,
                () -> orderAndRestart(TestCluster.of(1, machines(Indexed::new))),
                "the read 'look d' gives 'ordered', but 'unknown'");
    }

    @Test
    @Tag("ci")
    void upgradeNamesTheNestedFieldThatAWriteFillsTooEarly() {
        try (TestCluster cluster =
                TestCluster.of(2, machines(FirstVersion::new)).start()) {
            cluster.as(Shop.class).order("a", 2);
            assertFails(
                    HuckException.StartFailed.class,
                    () -> cluster.upgrade(machines(FillsEarly::new)),
                    "has filled the field Order.pieces");
        }
    }

    @Test
    @Tag("ci")
    void restartAcceptsCachesLoggersCountersRandomReadsAndTables() {
        orderAndRestart(TestCluster.of(1, machines(Careful::new)));
        orderAndRestart(TestCluster.of(1, machines(Reindexed::new)));
        orderAndRestart(TestCluster.of(1, machines(InTable::new)));
    }
}
