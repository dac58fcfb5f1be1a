package dev.huck.json;

import static dev.huck.json.JsonChecksumTest.checksum;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fields of the state with {@link Since}, before and after their version comes into use. */
@SuppressWarnings("SameNameButDifferent") // the types of the old and the new program have the same names
class AddedFieldsTest {
    interface Till {
        @Write
        void sell(String item);

        @Write
        default int version() {
            return CallContext.write().version();
        }

        @Read
        default String report() {
            return "";
        }
    }

    static final class Old implements Till {
        static final class Stock {
            long sold;
        }

        record Sale(int number) {}

        final Map<String, Stock> stock = new TreeMap<>();
        final Map<Sale, Long> sales = new HashMap<>();

        @Override
        public void sell(String item) {
            stock.computeIfAbsent(item, none -> new Stock()).sold++;
            sales.put(new Sale(sales.size()), 1L);
        }
    }

    /** The existing write fills every new field, without checking the version. */
    static final class New implements Till {
        static final class Stock {
            long sold;

            @Since(2)
            long left = 10;
        }

        record Sale(int number, @Since(2) int length) {}

        final Map<String, Stock> stock = new TreeMap<>();
        final Map<Sale, Long> sales = new HashMap<>();

        @Since(2)
        long count;

        @Since(2)
        long limit = 500;

        @Since(2)
        List<String> items = new ArrayList<>();

        @Override
        public void sell(String item) {
            Stock sold = stock.computeIfAbsent(item, none -> new Stock());
            sold.sold++;
            sold.left--;
            sales.put(new Sale(sales.size(), item.length()), 1L);
            count++;
            items.add(item);
        }

        @Override
        public String report() {
            Stock tea = stock.getOrDefault("tea", new Stock());
            return "sold " + tea.sold + ", left " + tea.left + ", count " + count + ", limit " + limit + ", " + items
                    + ", " + sales.keySet().stream().mapToInt(Sale::length).sum() + " letters";
        }
    }

    /** The nested field gives this program no version 2. */
    static class NestedOnly implements Till {
        final Map<String, New.Stock> stock = new TreeMap<>();
        final Map<Old.Sale, Long> sales = new HashMap<>();

        @Override
        public void sell(String item) {
            stock.computeIfAbsent(item, none -> new New.Stock()).left--;
        }
    }

    static final class NestedWithVersion extends NestedOnly {
        @Override
        @Since(2)
        public void sell(String item) {
            super.sell(item);
        }
    }

    private static Machine oldProgram() {
        return Machines.of(Till.class, new Old());
    }

    private static Machine newProgram() {
        return Machines.of(Till.class, new New());
    }

    private static Machine inVersion(int version, Till till) {
        Machine machine = Machines.of(Till.class, till);
        ((SchemaAware) machine).setVersionInUse(version, schema(new Old()));
        return machine;
    }

    private static byte[] snapshot(Machine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static void restore(Machine machine, byte[] snapshot) throws IOException {
        machine.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
    }

    @Test
    void beforeItsVersionAFieldIsNeitherSavedNorCompared() throws IOException {
        Till before = new Old();
        Till after = new New();
        Machine oldNode = inVersion(1, before);
        Machine newNode = inVersion(1, after);
        before.sell("tea");
        after.sell("tea");
        assertArrayEquals(snapshot(oldNode), snapshot(newNode));
        assertEquals(checksum(oldNode).values(), checksum(newNode).values());
    }

    @Test
    void keysThatDifferOnlyInANewComponentAreNoticedAndNotMerged() {
        Old before = new Old();
        New after = new New();
        Machine oldNode = inVersion(1, before);
        Machine newNode = inVersion(1, after);
        before.sales.put(new Old.Sale(1), 1L);
        after.sales.putAll(Map.of(new New.Sale(1, 0), 1L, new New.Sale(1, 3), 1L));
        assertEquals(Optional.of("sales"), checksum(oldNode).firstDifference(checksum(newNode)));
        assertThrows(IOException.class, () -> snapshot(newNode));
    }

    @Test
    void inItsVersionAFieldIsSavedAndComparedEvenIfItIsZero() throws IOException {
        New till = new New();
        Machine machine = inVersion(2, till);
        till.sell("tea");
        StateChecksum withLimit = checksum(machine);
        assertTrue(new String(snapshot(machine), UTF_8).contains("\"limit\":500"));
        till.limit = 0;
        till.stock.values().forEach(stock -> stock.left = 0);
        assertEquals(Optional.of("limit"), withLimit.firstDifference(checksum(machine)));
        New restored = new New();
        restore(inVersion(2, restored), snapshot(machine));
        assertEquals("sold 1, left 0, count 1, limit 0, [tea], 3 letters", restored.report());
    }

    @Test
    void aSnapshotOfAReleasedBuildWithAFieldBeforeItsVersionIsStillRead() throws IOException {
        byte[] json = "{\"limit\":7,\"sales\":{},\"stock\":{}}".getBytes(UTF_8);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new DataOutputStream(bytes).writeInt(json.length);
        bytes.write(json);
        New till = new New();
        restore(inVersion(1, till), bytes.toByteArray());
        assertEquals(7, till.limit);
    }

    @Test
    void aJsonMachineLeavesOutAFieldWhileItHasItsInitialValue() throws IOException {
        assertArrayEquals(
                JsonStates.save(new Old(), old -> old.stock.put("tea", new Old.Stock())),
                JsonStates.save(new New(), till -> till.stock.put("tea", new New.Stock())));
        byte[] changed = JsonStates.save(new New(), till -> {
            till.sell("tea");
            till.limit = 0;
        });
        assertEquals(
                "sold 1, left 9, count 1, limit 0, [tea], 3 letters",
                JsonStates.restore(new New(), changed).report());
    }

    @Test
    void aNestedFieldWhoseVersionTheProgramLacksKeepsItsValue() throws IOException {
        NestedOnly till = new NestedOnly();
        Machine machine = inVersion(1, till);
        till.sell("tea");
        NestedOnly restored = new NestedOnly();
        restore(inVersion(1, restored), snapshot(machine));
        assertEquals(
                List.of(9L),
                restored.stock.values().stream().map(stock -> stock.left).toList());
        assertFalse(((SchemaAware) machine).addsState(2));
    }

    private static String schema(Till till) {
        return ((SchemaAware) Machines.of(Till.class, till)).schema();
    }

    private static String conflicts(String recorded, Till till) {
        return String.join(" ", ((SchemaAware) Machines.of(Till.class, till)).conflictsWith(recorded, true));
    }

    @Test
    void aNewNestedFieldIsRefusedUnlessTheServiceGetsItsVersion() {
        assertTrue(conflicts(schema(new Old()), new NestedOnly())
                .startsWith("The field stock[].left is in a nested class"));
        assertEquals("", conflicts(schema(new Old()), new NestedWithVersion()));
        assertEquals("", conflicts(schema(new Old()), new New()));
    }

    /** A released build gave these nested fields no version, and its schema lists only the number. */
    static class Released implements Till {
        enum Grade {
            FINE
        }

        sealed interface Event {}

        record Sold(@Since(2) int length) implements Event {}

        record Item(@Since(2) long weight, @Since(2) Grade grade) {}

        final List<Item> items = new ArrayList<>();
        final List<Event> events = new ArrayList<>();
        final Map<New.Sale, Long> sales = new HashMap<>();

        @Override
        public void sell(String item) {
            items.add(new Item(7, Grade.FINE));
            events.add(new Sold(item.length()));
            sales.put(new New.Sale(sales.size(), item.length()), 1L);
        }

        @Override
        public String report() {
            return items + " " + events + " " + sales;
        }
    }

    static final class ReleasedWithVersion extends Released {
        @Override
        @Since(2)
        public void sell(String item) {
            super.sell(item);
        }
    }

    @Test
    void aFieldThatAnEarlierProgramMayHaveFilledKeepsItsValue() throws IOException {
        ServiceSchema now = ServiceSchema.parse(schema(new Released()));
        String ofFourthRelease = new ServiceSchema(
                        1,
                        now.writes(),
                        now.types(),
                        new TreeMap<>(Map.of("items[].weight", "long", "sales[]", "long")),
                        null,
                        null,
                        0,
                        0,
                        null,
                        null,
                        null)
                .toJson();
        assertEquals("", conflicts(ofFourthRelease, new ReleasedWithVersion()));
        for (String recorded : List.of(now.toJson(), ofFourthRelease, "")) {
            Till till = new ReleasedWithVersion();
            Machine machine = Machines.of(Till.class, till);
            SchemaAware aware = (SchemaAware) machine;
            aware.setVersionInUse(1, recorded);
            till.sell("tea");
            Till restored = new ReleasedWithVersion();
            restore(Machines.of(Till.class, restored), snapshot(machine));
            assertEquals(till.report(), restored.report());
            assertFalse(aware.addsState(2));
            assertTrue(aware.needsEarlierSchema());
        }
    }

    @Test
    void aSchemaOfTheFourthReleaseShowsThatANumberIsNew() throws IOException {
        ServiceSchema old = ServiceSchema.parse(schema(new Old()));
        New till = new New();
        Machine machine = Machines.of(Till.class, till);
        ((SchemaAware) machine)
                .setVersionInUse(
                        1,
                        new ServiceSchema(
                                        1,
                                        old.writes(),
                                        old.types(),
                                        old.stateFields(),
                                        null,
                                        null,
                                        0,
                                        0,
                                        null,
                                        null,
                                        null)
                                .toJson());
        till.sell("tea");
        New restored = new New();
        restore(Machines.of(Till.class, restored), snapshot(machine));
        assertEquals("sold 1, left 10, count 0, limit 500, [], 3 letters", restored.report());
    }

    /** Offers no version 2, so that its schema would be recorded before the version rises. */
    private static Machine announcingSchemaFirst() {
        return new ForwardingMachine(Machines.of(Till.class, new ReleasedWithVersion())) {
            @Override
            public VersionRange versions() {
                return VersionRange.ONE;
            }
        };
    }

    @Test
    @Tag("ci")
    @Timeout(120)
    void fieldsThatHadNoVersionKeepTheirValuesWhenTheVersionRises() {
        try (TestCluster cluster =
                TestCluster.of(1, () -> Machines.of(Till.class, new Released())).start()) {
            Till till = cluster.as(Till.class);
            till.sell("tea");
            String before = till.report();
            cluster.upgrade(AddedFieldsTest::announcingSchemaFirst);
            cluster.upgrade(() -> Machines.of(Till.class, new ReleasedWithVersion()));
            assertEquals(2, till.version());
            assertEquals(before, till.report());
        }
    }

    /** In this seed, the cluster uses version 1 for a while. */
    @Test
    @Tag("ci")
    void aStormRaisesNoFalseAlarmForInitialValues() {
        Storm.of(AddedFieldsTest::newProgram)
                .calls(Till.class, (till, random) -> till.sell("item " + random.nextInt(5)))
                .from(6)
                .seeds(1)
                .withoutReloadingClasses()
                .run();
    }

    private static void awaitVersion2(Till till) {
        while (till.version() < 2) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    /** Returns each node's own report, after sales that the nodes have applied with different programs. */
    private static List<String> reportsAfterUpgrade(TestCluster cluster, AtomicBoolean startsNewProgram) {
        Till till = cluster.as(Till.class);
        till.sell("tea");
        startsNewProgram.set(true);
        for (int node = 0; node < 3; node++) {
            cluster.restart(node); // TestCluster.upgrade would refuse this program.
            if (node < 2) {
                till.sell("tea");
            }
        }
        awaitVersion2(till);
        till.sell("tea");
        return List.of(0, 1, 2).stream()
                .map(node -> cluster.node(node).client().as(Till.class).report())
                .toList();
    }

    @Test
    @Tag("ci")
    @Timeout(120)
    void fieldsThatAnExistingWriteFillsStartAlikeOnAllNodes() {
        AtomicBoolean startsNewProgram = new AtomicBoolean();
        try (TestCluster cluster = TestCluster.of(3, () -> startsNewProgram.get() ? newProgram() : oldProgram())
                .start()) {
            String expected = "sold 4, left 9, count 1, limit 500, [tea], 3 letters";
            assertEquals(List.of(expected, expected, expected), reportsAfterUpgrade(cluster, startsNewProgram));
        }
    }

    @Test
    @Tag("ci")
    @Timeout(120)
    void thePreviousProgramReadsTheSnapshotAndTheBackupOfACanary(@TempDir Path folder) throws IOException {
        Path backup = folder.resolve("canary.backup");
        try (TestCluster cluster =
                TestCluster.of(3, AddedFieldsTest::oldProgram).start()) {
            cluster.upgrade(2, AddedFieldsTest::newProgram);
            cluster.as(Till.class).sell("tea");
            assertTrue(cluster.node(2).client().as(Till.class).report().contains("count 1"));
            cluster.node(2).snapshot().toCompletableFuture().join();
            try (Stream<Path> snapshots = Files.list(cluster.directory(2).resolve("snapshots"))) {
                Files.copy(snapshots.max(Comparator.naturalOrder()).orElseThrow(), backup);
            }
            cluster.upgrade(2, AddedFieldsTest::oldProgram);
        }
        try (TestCluster restored = TestCluster.of(1, AddedFieldsTest::oldProgram)
                .options(options -> options.restore(backup))
                .start()) {
            restored.upgrade(AddedFieldsTest::newProgram);
            assertTrue(restored.as(Till.class).report().startsWith("sold 1, left 10, count 0"));
        }
    }
}
