package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static dev.huck.json.ServiceDriver.bytesOf;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.FeedEvent;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a write which fails by accident changes nothing in a service without tables. */
@Timeout(120)
class FailedWriteTest {
    enum Ending {
        RETURN,
        REFUSAL,
        ACCIDENT,
        BAD_JSON
    }

    interface Changes {
        /** The list of numbers is kept, and changed by later calls. */
        @Write
        void change(long seed, List<Integer> numbers, Ending ending);

        @Write
        void ring();

        @Read
        String describe();
    }

    static final class Item implements Comparable<Item> {
        int rank;
        List<Integer> numbers = new ArrayList<>();

        @Override
        public int compareTo(Item other) {
            return Integer.compare(rank, other.rank);
        }

        @Override
        public String toString() {
            return rank + ":" + numbers;
        }
    }

    record Holder(List<String> names) {}

    static final class Everything implements Changes, RestoreListener {
        private final Map<Integer, Item> items = new TreeMap<>(Comparator.reverseOrder());
        private final Map<Integer, Long> sorted = new TreeMap<>();
        private final Map<Integer, Long> skipList = new ConcurrentSkipListMap<>();
        private final Set<Item> ranked = new TreeSet<>();
        private final PriorityQueue<Integer> queue = new PriorityQueue<>();
        private final Map<Integer, Long> recent = new LinkedHashMap<>(4, 0.75f, true);
        private final Deque<Long> timers = new ArrayDeque<>();
        private final Holder holder = new Holder(new ArrayList<>());
        private final long[] counts = new long[4];
        private final AtomicLong total = new AtomicLong();
        private final StringBuilder text = new StringBuilder();
        private final transient Map<Integer, List<Item>> byDigit = new TreeMap<>();
        private Optional<Item> last = Optional.empty();
        private Instant time = Instant.EPOCH;
        private int lastRank;

        @Override
        public void change(long seed, List<Integer> numbers, Ending ending) {
            Random random = new Random(seed);
            for (int left = random.nextInt(6); left > 0; left--) {
                changeOnce(random.nextInt(12), random.nextInt(8), numbers);
            }
            switch (ending) {
                case RETURN -> {}
                case REFUSAL -> throw new CommandException("ERR planned");
                case ACCIDENT -> throw new IllegalStateException("planned");
                case BAD_JSON -> throw new UncheckedIOException(new IOException("planned"));
            }
        }

        private void changeOnce(int kind, int key, List<Integer> numbers) {
            RandomGenerator drawn = CallContext.write().random();
            switch (kind) {
                case 0 -> {
                    Item item = items.computeIfAbsent(key, any -> new Item());
                    ranked.remove(item);
                    item.rank = key % 2 == 0 ? ++lastRank : - ++lastRank;
                    ranked.add(item);
                    byDigit.computeIfAbsent(key % 3, any -> new ArrayList<>()).add(item);
                    last = Optional.of(item);
                }
                case 1 -> Optional.ofNullable(items.remove(key)).ifPresent(ranked::remove);
                case 2 -> last.ifPresent(item -> item.numbers = numbers);
                case 3 -> last.ifPresent(item -> item.numbers.add(key));
                case 4 -> queue.add(drawn.nextInt(100) + drawn.ints(2, 0, 9).sum());
                case 5 -> total.addAndGet(queue.isEmpty() ? 1 : queue.remove());
                case 6 -> {
                    recent.merge(key, 1L, Long::sum);
                    for (Map<Integer, Long> map : List.of(sorted, skipList)) {
                        map.merge(key, 1L, Long::sum);
                        map.remove(key * 3 % 7);
                    }
                }
                case 7 -> timers.add(CallContext.schedule(Changes.class, Duration.ofDays(key + 1L), Changes::ring));
                case 8 -> text.append(!timers.isEmpty() && CallContext.cancel(timers.remove() + key % 2) ? 'y' : 'n');
                case 9 ->
                    holder.names.add(CallContext.timers()
                            .findFirst()
                            .map(timer -> "t" + timer.id())
                            .orElse("-"));
                case 10 -> {
                    byte[] bytes = new byte[2];
                    drawn.nextBytes(bytes);
                    counts[key % 4] += bytes[1];
                }
                default -> time = CallContext.write().now();
            }
        }

        @Override
        public void ring() {}

        @Override
        public void afterRestore() {
            byDigit.clear();
            items.forEach((key, item) ->
                    byDigit.computeIfAbsent(key % 3, any -> new ArrayList<>()).add(item));
        }

        @Override
        public String describe() {
            return List.of(
                            items,
                            sorted,
                            skipList,
                            ranked,
                            queue,
                            recent,
                            timers,
                            holder,
                            Arrays.toString(counts),
                            total,
                            text,
                            byDigit,
                            last,
                            time)
                    + " " + CallContext.timers().toList();
        }
    }

    private static ServiceDriver driver(int protocol) {
        ServiceDriver driver = new ServiceDriver(Changes.class, new Everything());
        driver.machine.setPeerProtocol(protocol);
        return driver;
    }

    static LongStream seeds() {
        return LongStream.range(0, 10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @SuppressWarnings("EnumOrdinal")
    void stateEqualsThatOfAServiceWhichNeverGotTheFailedWrites(long seed) {
        Random random = new Random(seed);
        ServiceDriver failing = driver(ServiceTimers.DATES_PROTOCOL);
        ServiceDriver spared = driver(ServiceTimers.DATES_PROTOCOL);
        for (int step = 0; step < 600; step++) {
            failing.nanos = step;
            spared.nanos = step;
            Ending ending = Ending.values()[
                    random.nextInt(seed % 2 == 0 ? 8 : 80) == 0 ? 2 + random.nextInt(2) : random.nextInt(2)];
            Object[] arguments = {random.nextLong(), "[1,2]", ending};
            for (ServiceDriver driver : ending.ordinal() < 2 ? List.of(failing, spared) : List.of(failing)) {
                if (ending == Ending.RETURN) {
                    driver.apply("change", arguments);
                } else {
                    assertFails(RuntimeException.class, "planned", () -> driver.apply("change", arguments));
                }
            }
            if (ending.ordinal() >= 2) {
                assertEquals(spared.apply("describe"), failing.apply("describe"), "step " + step);
            }
        }
    }

    @Emits(String.class)
    interface Bank {
        @Write
        void pay(String payee, int amount);

        @Write
        void payLater(String payee);

        @Read
        long sum();
    }

    static class Accounts implements Bank {
        final Map<String, Long> balances = new TreeMap<>(Map.of("anna", 1_000L, "ben", 0L));

        @Override
        public void pay(String payee, int amount) {
            balances.merge("anna", (long) -amount, Long::sum);
            CallContext.emit("paid " + payee);
            if (payee.equals("huge")) {
                assertTrue(new ArrayList<>(Integer.MAX_VALUE).isEmpty());
            } else if (payee.equals("long")) {
                try {
                    new DataOutputStream(new ByteArrayOutputStream()).writeUTF("x".repeat(70_000));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            balances.put(payee, Optional.ofNullable(balances.get(payee)).orElseThrow() + amount);
        }

        @Override
        public void payLater(String payee) {
            CallContext.schedule(Bank.class, Duration.ZERO, bank -> bank.pay(payee, 1));
            CallContext.schedule(Bank.class, Duration.ZERO, bank -> bank.pay("ben", 1));
        }

        @Override
        public long sum() {
            return balances.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    static final class OwnSnapshots extends Accounts implements Snapshottable {
        @Override
        public Snapshot snapshot() {
            List<Long> values = List.copyOf(balances.values());
            return out -> {
                out.writeLong(values.get(0));
                out.writeLong(values.get(1));
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            balances.put("anna", in.readLong());
            balances.put("ben", in.readLong());
        }
    }

    @Test
    void besideTheFirstReleaseAFailedWriteKeepsItsChanges() {
        ServiceDriver driver = new ServiceDriver(Bank.class, new Accounts());
        assertThrows(RuntimeException.class, () -> driver.apply("pay", "nobody", 100));
        assertEquals("900", driver.apply("sum"));
    }

    @Test
    void restoreEndsTheCheckpoint() throws IOException {
        ServiceDriver driver = new ServiceDriver(Bank.class, new Accounts());
        driver.machine.setPeerProtocol(ServiceTimers.DATES_PROTOCOL);
        byte[] saved = bytesOf(driver.machine.snapshot());
        driver.apply("pay", "ben", 5);
        driver.restore(out -> out.write(saved));
        assertThrows(RuntimeException.class, () -> driver.apply("pay", "nobody", 100));
        assertArrayEquals(saved, bytesOf(driver.machine.snapshot()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("ci")
    void clusterGoesOnWithoutTheFailedWritesAndReportsThem(boolean hasOwnSnapshots) throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(
                        3, () -> Machines.of(Bank.class, hasOwnSnapshots ? new OwnSnapshots() : new Accounts()))
                .start()) {
            Bank bank = cluster.as(Bank.class);
            bank.pay("ben", 10);
            for (String payee : List.of("nobody", "long", "huge")) {
                assertFails(CommandException.class, "internal error", () -> bank.pay(payee, 100));
                assertEquals(1_000, bank.sum());
            }
            bank.payLater("nobody");
            var feed = cluster.client().feed(String.class);
            List<FeedEvent<String>> first = feed.read(0, 1, Duration.ofMinutes(1));
            assertEquals("paid ben", first.get(0).value());
            assertEquals(
                    List.of("paid ben"),
                    feed.read(first.get(0).position(), 10, Duration.ofMinutes(1)).stream()
                            .map(FeedEvent::value)
                            .toList());
            assertEquals(1_000, bank.sum());
            cluster.send("raft", "compare").orThrow();
            while (!cluster.send("raft", "health").toString().contains("failed writes")) {
                assertEquals(1_000, bank.sum());
            }
        }
    }

    static final class Tickets {
        long last;
    }

    @Test
    void failedCommandOfAJsonMachineIsUndone(@TempDir Path folder) {
        try (Node node = Node.open(
                folder,
                "127.0.0.1:0",
                () -> Machines.json(
                        new Tickets(),
                        commands -> commands.write(
                                "ticket divisor", (state, context, command) -> ++state.last / command.integer(0))))) {
            Client client = node.client();
            List<Result> results = List.of(1, 1, 0, 1).stream()
                    .map(divisor ->
                            client.send("ticket", divisor).toCompletableFuture().join())
                    .toList();
            assertTrue(results.get(2).isError());
            assertEquals(3, results.get(3).asLong());
        }
    }
}
