package dev.huck.system.program;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks that what a write stores or emits before its version is in use does not vanish unnoticed. */
class EarlyUseTest {
    public interface Till {
        @Write
        void pay();
    }

    @Emits(value = String.class, since = 2)
    public interface EmittingTill {
        @Write
        void pay();
    }

    static final class Before implements Till {
        private long cents;

        @Override
        public void pay() {
            cents++;
        }
    }

    static final class Counting implements Till {
        private long cents;

        @Since(2)
        private long payments;

        @Override
        public void pay() {
            cents++;
            payments++;
        }
    }

    static final class Emitting implements EmittingTill {
        private long cents;

        @Override
        public void pay() {
            cents++;
            CallContext.emit("paid");
        }
    }

    private static void assertFails(String part, Executable upgrade) {
        String message =
                String.valueOf(assertThrows(HuckException.class, upgrade).getMessage());
        assertTrue(message.contains(part), message);
    }

    private static TestCluster clusterWithAPayment() {
        TestCluster cluster =
                TestCluster.of(1, () -> Machines.of(Till.class, new Before())).start();
        cluster.upgrade(() -> Machines.of(Till.class, new Before())); // This waits until the schema is recorded.
        cluster.send("pay");
        return cluster;
    }

    @Test
    void upgradeFailsForAWriteThatFillsItsFieldOrEmitsItsEventTooEarly() {
        try (TestCluster cluster = clusterWithAPayment()) {
            assertFails(
                    "filled the field payments", () -> cluster.upgrade(() -> Machines.of(Till.class, new Counting())));
            cluster.restart(0);
            assertFails(
                    "dropped 1 event", () -> cluster.upgrade(() -> Machines.of(EmittingTill.class, new Emitting())));
        }
    }

    @Test
    void healthCountsDroppedEventsUntilTheVersionRises() throws Exception {
        AtomicBoolean isUpgraded = new AtomicBoolean();
        Supplier<Machine> program = () -> isUpgraded.get()
                ? Machines.of(EmittingTill.class, new Emitting())
                : Machines.of(Till.class, new Before());
        try (TestCluster cluster = TestCluster.of(1, program)
                .options(options -> options.holdVersion(true))
                .start()) {
            cluster.upgrade(program);
            cluster.send("pay");
            isUpgraded.set(true);
            cluster.restart(0);
            cluster.send("pay");
            cluster.send("pay");
            Await.until("the health", () -> earlyWrites(cluster).contains("dropped 2 events"));

            assertFalse(cluster.send("raft", "version", "raise").isError());
            Await.until("the health", () -> earlyWrites(cluster).isEmpty());
        }
    }

    private static String earlyWrites(TestCluster cluster) {
        return cluster.node(0).clusterHealth().toCompletableFuture().join().problems().stream()
                .filter(problem -> problem.kind() == NodeProblem.Kind.EARLY_WRITES)
                .map(NodeProblem::description)
                .findFirst()
                .orElse("");
    }
}
