package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static dev.huck.json.StoreKind.DISK;
import static dev.huck.json.StoreKind.HEAP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Retired;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.cluster.TestGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests clusters of real nodes, of which some have their tables on disk. */
@Tag("ci")
@Timeout(120)
class MixedStoresTest {
    private static final String DRAFT = "a draft that only the retired table has";

    interface Orders {
        @Write
        long add(int count, int length);

        @Write
        void addIn(Duration delay);

        @Write
        void addAt(Instant time);

        @Write
        void draw();

        @Read
        String report();
    }

    abstract static class Base implements Orders {
        long lastId;

        abstract void store(long id, String text);

        @Override
        public long add(int count, int length) {
            for (int i = 0; i < count; i++) {
                store(++lastId, "x".repeat(length));
            }
            return lastId;
        }

        @Override
        public void addIn(Duration delay) {
            CallContext.schedule(Orders.class, delay, later -> later.add(10, 1));
        }

        @Override
        public void addAt(Instant time) {
            CallContext.schedule(Orders.class, time, later -> later.add(100, 1));
        }

        /** Makes the replicas differ. */
        @Override
        @Deterministic
        public void draw() {
            store(0, Long.toString(ThreadLocalRandom.current().nextLong()));
        }
    }

    static class First extends Base {
        record Order(long id, String text) {}

        final Table<Long, Order> orders = Table.create();
        final Table<Long, String> drafts = Table.create();

        @Override
        void store(long id, String text) {
            orders.put(id, new Order(id, text));
            drafts.put(id, DRAFT);
        }

        @Override
        public String report() {
            return orders.values().stream().count() + " orders" + (orders.containsKey(0L) ? ", " + orders.get(0L) : "");
        }
    }

    static final class Miscounting extends First {
        @Override
        public long add(int count, int length) {
            return super.add(count + 1, length);
        }
    }

    static final class Second extends Base {
        record Measured(@Since(2) int length, String text, long id) {}

        final Table<Long, Measured> orders = Table.create();

        @Since(2)
        final Index<Long, Measured> byRest = orders.index(order -> order.id % 10);

        @Retired(2)
        final Table<Long, String> drafts = Table.create();

        @Override
        void store(long id, String text) {
            boolean isUpgraded = CallContext.write().version() >= 2;
            orders.put(id, new Measured(isUpgraded ? text.length() : 0, text, id));
            if (!isUpgraded) {
                drafts.put(id, DRAFT);
            }
        }

        @Migration(value = 2, over = "orders")
        void measure(Long id, Measured order) {
            store(id, order.text);
        }

        @Override
        public String report() {
            return byRest.get(0L).size() + " round, "
                    + orders.values().stream().mapToLong(Measured::length).sum() + " letters";
        }
    }

    private volatile Duration outage = Duration.ZERO;

    private static Supplier<Machine> program(Supplier<? extends Orders> service) {
        return () -> Machines.of(Orders.class, service.get());
    }

    private static TestCluster cluster(Supplier<? extends Orders> service, StoreKind... stores) {
        TestCluster cluster = TestCluster.of(stores.length, program(service));
        for (int number = 0; number < stores.length; number++) {
            cluster.options(number, stores[number]::choose);
        }
        return cluster;
    }

    private static void restart(TestCluster cluster, int number, StoreKind store) {
        cluster.options(number, store::choose).kill(number);
        cluster.restart(number);
    }

    private static long countStores(TestCluster cluster, int number) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.directory(number), 3)) {
            return files.filter(file -> file.endsWith("state.tables-rocksdb")).count();
        }
    }

    /** The test's timeout ends the wait. */
    private static void awaitUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertFalse(Thread.interrupted());
            LockSupport.parkNanos(5_000_000);
        }
    }

    private static void assertAllReport(TestCluster cluster, int size, String expected) {
        for (int number = 0; number < size; number++) {
            assertEquals(
                    expected, cluster.node(number).client().as(Orders.class).report());
        }
        assertEquals("OK", cluster.send("raft", "compare").orThrow().asString());
    }

    /** Stops a node, and counts the entries of its store that have a text. */
    private static long countEntries(TestCluster cluster, int number, String text) throws IOException {
        cluster.node(number).close();
        try (TableStore.Factory stores = Providers.choose(TableStoreProvider.class, TableStoreProvider::name, "rocksdb")
                        .newFactory(32 << 20);
                TableStore store = stores.open(cluster.directory(number).resolve("state.tables-rocksdb"));
                TableStore.View view = store.view()) {
            return view.scan(new byte[] {0}, new byte[] {-1}, false, Integer.MAX_VALUE, Integer.MAX_VALUE).stream()
                    .filter(entry -> new String(entry.getValue(), StandardCharsets.ISO_8859_1).contains(text))
                    .count();
        }
    }

    @Test
    void rollingUpgradeMigratesIndexesRetiresAndConvertsRows() throws IOException {
        try (TestCluster cluster = cluster(First::new, DISK, HEAP, DISK).start()) {
            Orders orders = cluster.as(Orders.class);
            orders.add(2_500, 2);
            assertAllReport(cluster, 3, "2500 orders");
            assertEquals(2_500, countEntries(cluster, 2, DRAFT));
            assertFails(
                    HuckException.StartFailed.class, "not safe", () -> cluster.upgrade(2, program(Miscounting::new)));

            // Until the version rises, a node can go back.
            cluster.upgrade(2, program(Second::new));
            orders.add(10, 2);
            cluster.upgrade(2, program(First::new));
            assertAllReport(cluster, 3, "2510 orders");

            cluster.upgrade(program(Second::new));
            orders.add(10, 2);
            assertAllReport(cluster, 3, "252 round, 5040 letters");
            assertEquals(0, countEntries(cluster, 2, DRAFT));
            cluster.restart(2);
            assertAllReport(cluster, 3, "252 round, 5040 letters");
        }
    }

    @Test
    @Tag("long")
    void migrationOfLongRowsTakesStepsThatFitAWrite() {
        try (TestCluster cluster = cluster(First::new, DISK, HEAP).start()) {
            for (int i = 0; i < 4; i++) {
                cluster.as(Orders.class).add(90, 100_000);
            }
            cluster.upgrade(program(Second::new));
            assertAllReport(cluster, 2, "36 round, 36000000 letters");
        }
    }

    static final class WithMap extends Base {
        final Map<Long, String> texts = new TreeMap<>();

        @Override
        void store(long id, String text) {
            texts.put(id, text);
        }

        @Override
        public String report() {
            return texts.size() + " texts";
        }
    }

    static final class FromMap extends Base {
        @Since(2)
        final Table<Long, String> texts = Table.from(new TreeMap<>());

        @Since(2)
        long added = 1_000;

        @Override
        void store(long id, String text) {
            texts.put(id, text);
            added += CallContext.write().version() >= 2 ? 1 : 0;
        }

        @Override
        public String report() {
            return texts.size() + " texts" + (added == 1_000 ? "" : ", " + added);
        }
    }

    @Test
    void stateInJsonIsOnDiskBeforeItsMapBecomesATable() throws IOException {
        try (TestCluster cluster = cluster(WithMap::new, HEAP, HEAP).start()) {
            Orders orders = cluster.as(Orders.class);
            orders.add(1_500, 1);
            orders.addIn(Duration.ofDays(1));
            cluster.options(1, DISK::choose).upgrade(1, program(FromMap::new));
            assertEquals(1_510, Calls.withKey(orders, "key").add(10, 1));
            for (StoreKind store : List.of(DISK, HEAP, DISK)) {
                cluster.node(1).close();
                restart(cluster, 1, store);
                assertAllReport(cluster, 2, "1510 texts");
            }

            cluster.upgrade(program(FromMap::new));
            assertEquals(1_510, Calls.withKey(orders, "key").add(10, 1));
            orders.add(5, 1);
            restart(cluster, 1, DISK);
            assertAllReport(cluster, 2, "1515 texts, 1005");
            assertEquals(List.of(0L, 1L), List.of(countStores(cluster, 0), countStores(cluster, 1)));
        }
    }

    @Test
    void timersAndKeysMoveWithACorrectionOfTheTime() {
        TestCluster mixed = cluster(First::new, DISK, HEAP, DISK)
                .options(1, options -> options.clock(() -> Instant.now().plus(outage)))
                .options(2, options -> options.clock(() -> Instant.now().plus(outage)));
        try (TestCluster cluster = mixed.start()) {
            // The first node's clock stops during the outage, so the time is unconfirmed until the third node returns.
            List.of(0, 1, 2).forEach(cluster::kill);
            outage = Duration.ofDays(2);
            List.of(0, 1).forEach(cluster::restart);
            Orders orders = cluster.as(Orders.class);
            assertEquals(1, Calls.withKey(orders, "key").add(1, 1));
            orders.addIn(Duration.ofHours(1));
            orders.addAt(Instant.now().plus(Duration.ofDays(1)));
            assertEquals(1, orders.add(0, 0));
            cluster.restart(2);

            awaitUntil(() -> orders.add(0, 0) > 1);
            cluster.node(0).close();
            cluster.restart(0);
            assertEquals(1, Calls.withKey(orders, "key").add(1, 1));
            assertAllReport(cluster, 3, "101 orders");
        }
    }

    static final class OtherCode extends First {
        @Override
        public long add(int count, int length) {
            return Math.abs(super.add(count, length));
        }
    }

    @Test
    void nodeOnDiskInstallsTheChosenState() {
        try (TestCluster cluster = cluster(First::new, DISK, DISK).start()) {
            cluster.as(Orders.class).add(500, 1);
            // With different programs, the cluster leaves the choice to the operator.
            cluster.upgrade(1, program(OtherCode::new));
            int serving = cluster.leader();
            int waiting = 1 - serving;
            cluster.as(Orders.class).draw();
            String served = cluster.as(Orders.class).report();
            assertTrue(cluster.send("raft", "compare").isError());
            awaitUntil(() -> !cluster.node(waiting).health().isReady());
            cluster.send("raft", "choose", cluster.node(waiting).status().id()).orThrow();

            awaitUntil(() -> !cluster.send("raft", "compare").isError());
            String chosen = cluster.as(Orders.class).report();
            assertNotEquals(served, chosen);
            assertTrue(chosen.startsWith("501 orders"), chosen);
            restart(cluster, serving, DISK);
            assertAllReport(cluster, 2, chosen);
        }
    }

    @Test
    void groupsMoveWithTheirNode() throws IOException {
        try (TestCluster cluster = cluster(WithMap::new, HEAP, HEAP, HEAP)
                .kind("orders", program(First::new))
                .options(0, DISK::choose)
                .start()) {
            List<TestGroup> groups = List.of(cluster.createGroup("a", "orders"), cluster.createGroup("b", "orders"));
            groups.forEach(group -> group.as(Orders.class).add(20, 1));
            assertEquals(2, countStores(cluster, 0));
            restart(cluster, 0, HEAP);
            cluster.options(1, DISK::choose).upgrade("orders", program(Second::new));
            for (TestGroup group : groups) {
                assertEquals("2 round, 20 letters", group.as(Orders.class).report());
                assertEquals("OK", group.send("raft", "compare").orThrow().asString());
            }
            assertEquals(List.of(0L, 2L), List.of(countStores(cluster, 0), countStores(cluster, 1)));
        }
    }

    @Test
    void clusterThatIsRestoredOnDiskChecksUpgradesAgainstItsBackup() throws IOException {
        try (TestCluster original = cluster(First::new, HEAP).start()) {
            original.as(Orders.class).add(30, 1);
            original.node(0).snapshot().toCompletableFuture().join();
            Path backup;
            try (Stream<Path> files = Files.list(original.directory(0).resolve("snapshots"))) {
                backup = files.max(Path::compareTo).orElseThrow();
            }
            try (TestCluster cluster = cluster(First::new, DISK, HEAP)
                    .options(0, options -> options.restore(backup))
                    .start()) {
                assertEquals(40, cluster.as(Orders.class).add(10, 1));
                assertFails(
                        HuckException.StartFailed.class,
                        "not safe",
                        () -> cluster.upgrade(0, program(Miscounting::new)));
                cluster.restart(0);
                assertAllReport(cluster, 2, "40 orders");
            }
        }
    }
}
