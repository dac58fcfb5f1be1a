package dev.huck.system.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.FileBackedCounter;
import dev.huck.json.Machines;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.cluster.TestGroup;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas whose writes have equal results, but whose states differ. */
@Tag("ci")
class ReplicaComparisonTest {
    /** Makes the next write of some replica take a wrong fee, as a fault of memory would. */
    private final AtomicBoolean isNextFeeWrong = new AtomicBoolean();

    private static class Bank implements Machine {
        private final LongSupplier fee;
        private long fees;

        Bank(LongSupplier fee) {
            this.fee = fee;
        }

        @Override
        public void command(Applier applier, Command command) {
            if (command.name().equals("fees")) {
                applier.read(context -> fees, Reply::integer);
            } else {
                applier.write(
                        context -> {
                            fees += fee.getAsLong();
                            return "paid";
                        },
                        Reply::simple);
            }
        }

        @Override
        public Snapshot snapshot() {
            long captured = fees;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            fees = in.readLong();
        }

        @Override
        public Optional<ComparableState> comparableState() {
            long captured = fees;
            return Optional.of(checksum -> checksum.part("fees").add(captured));
        }
    }

    private Machine unreliableBank() {
        return new Bank(() -> isNextFeeWrong.getAndSet(false) ? 99 : 1);
    }

    private static String call(Node node, String name, Object... arguments) {
        try (Client client = node.client()) {
            Result result = client.send(name, arguments).toCompletableFuture().join();
            if (result instanceof Result.Int number) {
                return Long.toString(number.value());
            }
            return result instanceof Result.Error error ? error.message() : result.asString();
        }
    }

    private static String compare(Node node, Object... groups) {
        Object[] arguments = new Object[groups.length + 1];
        arguments[0] = "compare";
        System.arraycopy(groups, 0, arguments, 1, groups.length);
        return call(node, "raft", arguments);
    }

    private static List<String> differences(Node node) {
        return node.clusterHealth().toCompletableFuture().join().problems().stream()
                .filter(problem -> problem.kind() == NodeProblem.Kind.DIVERGED)
                .map(NodeProblem::description)
                .toList();
    }

    private static void awaitDifference(Node node, String... words) throws Exception {
        Await.until(
                "the status says " + List.of(words),
                () -> differences(node).stream()
                        .anyMatch(text -> List.of(words).stream().allMatch(text::contains)));
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void commandFindsAWrongReplicaWhichIsRebuiltFromBeforeItsWrongSnapshot() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, this::unreliableBank).start()) {
            cluster.send("pay");
            for (int node = 0; node < 3; node++) {
                assertEquals("OK", compare(cluster.node(node)));
            }
            isNextFeeWrong.set(true);
            cluster.send("pay");
            for (int node = 0; node < 3; node++) {
                cluster.node(node).snapshot().toCompletableFuture().join();
            }
            assertContains(compare(cluster.node(0)), "in 'fees'");
            awaitDifference(cluster.node(1), "group default", "'fees'", "was rebuilt", "snapshots/differing-");
            Await.until("the states are equal", () -> compare(cluster.node(0)).equals("OK"));
            assertEquals(2, cluster.send("fees").asLong());
        }
    }

    @Test
    void regularComparisonFindsAWrongReplicaOfAnotherGroup() throws Exception {
        try (TestCluster cluster = TestCluster.of(4, this::unreliableBank)
                .options(options -> options.compareInterval(Duration.ofSeconds(1)))
                .start()) {
            TestGroup branch = cluster.createGroup("branch", "default", 1, 2, 3);
            assertEquals("OK", compare(cluster.node(0)));
            isNextFeeWrong.set(true);
            branch.send("pay");
            awaitDifference(cluster.node(0), "group branch", "'fees'");
            Await.until(
                    "the states are equal",
                    () -> compare(cluster.node(0), "branch").equals("OK"));
            assertContains(compare(cluster.node(0), "missing"), "group missing");
        }
    }

    @Test
    void commandComparesGroupsThatHaveNoReplicaOnItsNode() {
        try (TestCluster cluster = TestCluster.of(3, this::unreliableBank).start()) {
            TestGroup branch = cluster.createGroup("branch", "default", 1, 2);
            isNextFeeWrong.set(true);
            branch.send("pay");
            assertContains(compare(cluster.node(0)), "ERR group branch: the state on node");
            assertEquals("OK", compare(cluster.node(0), "default"));
        }
    }

    @Test
    void groupsWaitTogetherForANodeThatIsDownAndADifferenceIsNamedFirst() {
        try (TestCluster cluster = TestCluster.of(3, this::unreliableBank).start()) {
            for (int i = 0; i < 10; i++) {
                cluster.createGroup("branch" + i, "default", 0, 1, 2);
            }
            TestGroup last = cluster.createGroup("west", "default", 0, 1);
            isNextFeeWrong.set(true);
            last.send("pay");
            cluster.kill(2);
            long start = System.nanoTime();
            String error = compare(cluster.node(0));
            assertTrue(error.startsWith("ERR group west: the state on node"), error);
            assertTrue(error.endsWith("and 2 more groups"), error);
            assertTrue(System.nanoTime() - start < TimeUnit.SECONDS.toNanos(50), "eleven waits of five seconds");
        }
    }

    @Test
    void storeOnDiskHasOneCheckpointAtATimeAndItsChecksumEndsBeforeItIsClosed() throws Exception {
        Map<FileBackedCounter, AtomicInteger> checkpoints = new ConcurrentHashMap<>();
        List<String> faults = new CopyOnWriteArrayList<>();
        Semaphore begun = new Semaphore(0);
        try (TestCluster cluster = TestCluster.of(2, () -> {
                    FileBackedCounter store = new FileBackedCounter();
                    AtomicInteger open = checkpoints.computeIfAbsent(store, any -> new AtomicInteger());
                    return new ForwardingMachine(store) {
                        @Override
                        public Optional<ComparableState> comparableState() {
                            if (open.incrementAndGet() > 1) {
                                faults.add("a second checkpoint");
                            }
                            return Optional.of(new ComparableState() {
                                @Override
                                public void addTo(StateChecksum checksum) {
                                    begun.release();
                                    while (true) { // Only a cancellation ends this checksum.
                                        checksum.part("count").add(0);
                                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                                    }
                                }

                                @Override
                                public void discard() {
                                    if (store.calls("close") > 0) {
                                        faults.add("a checkpoint of a closed store");
                                    }
                                    open.decrementAndGet();
                                }
                            });
                        }

                        @Override
                        public Snapshot snapshot() {
                            if (open.get() > 0) {
                                faults.add("a snapshot beside a checksum");
                            }
                            return super.snapshot();
                        }
                    };
                })
                .options(options -> options.compareInterval(Duration.ZERO))
                .start()) {
            cluster.send("incr");
            var unused = cluster.node(0).client().send("raft", "compare");
            begun.acquire(2);
            try (Client client = cluster.node(0).client()) {
                assertFalse(client.send("raft", "snapshot", "now")
                        .toCompletableFuture()
                        .join()
                        .isError());
            }
        }
        assertEquals(List.of(), faults);
        assertTrue(checkpoints.values().stream().allMatch(open -> open.get() == 0));
    }

    @Test
    void restartWithAChangedProgramIsNoticedWithoutTrafficAndThePreviousProgramHeals() throws Exception {
        AtomicLong feeOfNext = new AtomicLong(1);
        try (TestCluster cluster = TestCluster.of(3, () -> {
                    long fee = feeOfNext.get();
                    return new Bank(() -> fee);
                })
                .start()) {
            cluster.send("pay");
            assertEquals("OK", compare(cluster.node(0)));
            cluster.kill(2);
            feeOfNext.set(2);
            cluster.restart(2);
            awaitDifference(cluster.node(0), "'fees'", "does not serve", "keep its directory");
            assertContains(call(cluster.node(2), "fees"), "MACHINE");
            assertContains(compare(cluster.node(0)), "incomplete");
            assertEquals(1, cluster.send("fees").asLong());

            cluster.kill(2);
            feeOfNext.set(1);
            cluster.restart(2);
            Await.until("the states are equal", () -> compare(cluster.node(0)).equals("OK"));
            Await.until(
                    "the status is clear", () -> differences(cluster.node(0)).isEmpty());
        }
    }

    public interface Queues {
        @Write
        void submit(String queue);

        @Read
        int size(String queue);

        @Read
        String names();
    }

    public static final class CarelessQueues implements Queues {
        private final Map<String, Integer> sizes = new TreeMap<>();

        @Override
        public void submit(String queue) {
            sizes.merge(queue, 1, Integer::sum);
        }

        @Override
        public int size(String queue) {
            return sizes.computeIfAbsent(queue, any -> 0);
        }

        @Override
        public String names() {
            return sizes.keySet().toString();
        }
    }

    /** Each word names the queue about which one node is asked. */
    @ParameterizedTest
    @ValueSource(strings = {"typo typo mail", "one two three"})
    void statesThatReadsHaveChangedAreRebuiltEvenIfTheyAreTheMajority(String asked) throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> Machines.of(Queues.class, new CarelessQueues()))
                .start()) {
            cluster.send("submit", "mail");
            List<String> queues = List.of(asked.split(" "));
            for (int node = 0; node < 3; node++) {
                call(cluster.node(node), "size", queues.get(node));
            }
            assertContains(compare(cluster.node(0)), "differs");

            awaitDifference(cluster.node(0), "was rebuilt");
            for (int number = 0; number < 3; number++) {
                Node node = cluster.node(number);
                Await.until("the right state", () -> call(node, "names").equals("[mail]"));
            }
        }
    }

    @Test
    void commandSaysWhyItCannotCompare() {
        try (TestCluster cluster = TestCluster.of(1, () -> new Bank(() -> 1) {
                    @Override
                    public Optional<ComparableState> comparableState() {
                        return Optional.empty();
                    }
                })
                .start()) {
            assertContains(compare(cluster.node(0)), "Machine.comparableState");
        }
    }

    @Test
    void failingChecksumLeavesTheNodesServing() {
        try (TestCluster cluster = TestCluster.of(2, () -> new Bank(() -> 1) {
                    @Override
                    public Optional<ComparableState> comparableState() {
                        return Optional.of(checksum -> {
                            throw new StackOverflowError();
                        });
                    }
                })
                .start()) {
            assertContains(compare(cluster.node(0)), "incomplete");
            assertFalse(cluster.send("pay").isError());
            assertEquals(List.of(), differences(cluster.node(0)));
        }
    }
}
