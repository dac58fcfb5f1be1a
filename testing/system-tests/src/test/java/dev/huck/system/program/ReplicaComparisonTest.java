package dev.huck.system.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeProblem;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.cluster.TestGroup;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
        Await.until("the status says " + List.of(words), () -> differences(node).stream()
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
            awaitDifference(cluster.node(1), "group default", "'fees'", "was rebuilt");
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
            Await.until("the states are equal", () -> compare(cluster.node(0), "branch")
                    .equals("OK"));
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
            awaitDifference(cluster.node(0), "'fees'", "does not serve");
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

    @Test
    void twoReplicasThatDifferBothKeepServingAndSaySo() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, this::unreliableBank).start()) {
            isNextFeeWrong.set(true);
            cluster.send("pay");
            assertContains(compare(cluster.node(1)), "differs");
            awaitDifference(cluster.node(0), "no majority");
            assertFalse(cluster.send("pay").isError());
        }
    }

    @Test
    void commandSaysWhyItCannotCompare() {
        try (TestCluster cluster = TestCluster.of(2, this::unreliableBank)
                .options(options -> options.protocolMax(5))
                .start()) {
            assertContains(compare(cluster.node(0)), "needs peer protocol 6");
        }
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
