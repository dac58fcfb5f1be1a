package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.ServiceUpgradeTest.New;
import dev.huck.json.ServiceUpgradeTest.NewShop;
import dev.huck.json.ServiceUpgradeTest.Old;
import dev.huck.json.ServiceUpgradeTest.OldShop;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.cluster.TestGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Upgrades a typed service whose nodes hold the version. */
@Tag("ci")
@Timeout(120)
class ServiceHeldUpgradeTest {
    private static final String KIND = "shop";
    private static final List<Old.Order> ORDER = List.of(new Old.Order("tea", Old.Size.SMALL));

    private volatile boolean isNew;

    interface Counter {
        @Write
        void add();
    }

    interface UnmarkedCounter {
        @Write
        void add();

        @Write
        void clear();
    }

    static final class Count implements Counter, UnmarkedCounter {
        long count;

        @Override
        public void add() {
            count++;
        }

        @Override
        public void clear() {
            count = 0;
        }
    }

    @Test
    void everyGroupGoesBackUntilTheVersionIsRaised() {
        try (TestCluster cluster = TestCluster.of(2, this::program)
                .kind(KIND, this::program)
                .options(options -> options.holdVersion(true))
                .start()) {
            cluster.createGroup("before", KIND).as(Old.class).place(ORDER);
            restartEach(cluster, false);

            restartEach(cluster, true);
            cluster.createGroup("own", KIND);
            cluster.createGroup("plain", Groups.DEFAULT);
            List<String> groups = List.of("before", Groups.DEFAULT, "own", "plain");
            for (String name : groups) {
                TestGroup group = cluster.group(name);
                group.as(Old.class).place(ORDER);
                assertThrows(CommandException.class, () -> group.as(New.class).ban("tea"));
            }
            cluster.node(0).snapshot().toCompletableFuture().join();
            VersionStatus held = versions(cluster, 1);
            assertEquals(
                    List.of(1, 2, 2),
                    List.of(held.inUse(), held.supported(), held.heldBy().size()));
            assertEquals(groups, held.groupsBehind());

            restartEach(cluster, false);
            assertEquals(3, cluster.group("before").as(Old.class).place(ORDER).number());
            assertEquals(2, cluster.group("own").as(Old.class).place(ORDER).number());

            restartEach(cluster, true);
            VersionStatus raised = raise(cluster, 1 - cluster.leader());
            assertEquals(2, raised.inUse());
            assertFalse(raised.isHeld());
            groups.forEach(name -> cluster.group(name).as(New.class).ban("tea"));
            isNew = false;
            assertThrows(HuckException.StartFailed.class, () -> cluster.restart(0));
        }
    }

    @Test
    void raiseNamesTheNodeThatIsDownOrRunsTheOldProgram() {
        try (TestCluster cluster = TestCluster.of(3, this::program)
                .options(options -> options.holdVersion(true))
                .start()) {
            String last = cluster.node(2).status().id();
            isNew = true;
            cluster.upgrade(0, this::program);
            cluster.upgrade(1, this::program);
            assertRefused(cluster, "the program of " + last + " lacks version 2");
            cluster.kill(2);
            assertRefused(cluster, "node " + last + " does not respond");
            cluster.upgrade(2, this::program);
            assertEquals(3, versions(cluster, 0).heldBy().size());
            assertEquals(2, raise(cluster, 0).inUse());
        }
    }

    @Test
    void oneNodeHoldsAGroupOfWhichItHasNoReplica() {
        AtomicInteger started = new AtomicInteger();
        try (TestCluster cluster = TestCluster.of(2, this::program)
                .kind(KIND, this::program)
                .options(options -> options.holdVersion(started.getAndIncrement() == 0))
                .start()) {
            TestGroup before = cluster.createGroup("before", KIND, 1);
            before.as(Old.class).place(ORDER);
            restartEach(cluster, true);
            TestGroup created = cluster.createGroup("created", KIND, 1);
            assertThrows(CommandException.class, () -> before.as(New.class).ban("tea"));
            assertThrows(CommandException.class, () -> created.as(New.class).ban("tea"));

            raise(cluster, 0);
            before.as(New.class).ban("tea");
            created.as(New.class).ban("tea");
        }
    }

    @Test
    void singleHeldNodeRefusesAnAdditionWithoutAVersion() {
        try (TestCluster cluster = TestCluster.of(1, () -> Machines.of(Counter.class, new Count()))
                .options(options -> options.holdVersion(true))
                .start()) {
            cluster.upgrade(0, () -> Machines.of(Counter.class, new Count()));
            HuckException refusal = assertThrows(
                    HuckException.StartFailed.class,
                    () -> cluster.upgrade(0, () -> Machines.of(UnmarkedCounter.class, new Count())));
            assertTrue(String.valueOf(refusal.getMessage()).contains("@Since(2)"), refusal.getMessage());
        }
    }

    /** {@link New} with further additions of the same version. */
    interface Fixed {
        record Order(
                String item,
                @Since(2) Optional<String> note,
                New.Size size,
                @Since(2) int count,
                @Since(2) int box) {}

        @Write
        New.Receipt place(List<Order> orders, @Since(2) Optional<String> coupon);

        @Write
        @Since(2)
        void ban(int days, String item);

        @Write
        @Since(2)
        void clear();
    }

    static final class FixedShop implements Fixed {
        private final List<Order> placed = new ArrayList<>();

        @Override
        public New.Receipt place(List<Order> orders, Optional<String> coupon) {
            placed.addAll(orders);
            return new New.Receipt(placed.size(), "thanks");
        }

        @Override
        public void ban(int days, String item) {}

        @Override
        public void clear() {
            placed.clear();
        }
    }

    @Test
    void additionsOfASecondHeldProgramAreRefusedAlikeByAllNodes() {
        try (TestCluster cluster = TestCluster.of(3, this::program)
                .options(options -> options.holdVersion(true))
                .start()) {
            cluster.upgrade(1, () -> Machines.of(New.class, new NewShop()));
            cluster.upgrade(2, () -> Machines.of(Fixed.class, new FixedShop()));
            cluster.node(0)
                    .transferLeadership(cluster.node(2).status().id())
                    .toCompletableFuture()
                    .join();
            Fixed fixed = cluster.node(2).client().as(Fixed.class);
            List<Fixed.Order> boxed = List.of(new Fixed.Order("tea", Optional.empty(), New.Size.SMALL, 0, 1));
            assertThrows(CommandException.class, fixed::clear);
            assertThrows(CommandException.class, () -> fixed.ban(1, "tea"));
            assertThrows(CommandException.class, () -> fixed.place(boxed, Optional.empty()));
            assertThrows(CommandException.class, () -> fixed.place(List.of(), Optional.of("free")));
            for (int node = 0; node < 3; node++) {
                assertEquals(
                        node + 1,
                        cluster.node(node).client().as(Old.class).place(ORDER).number());
            }
        }
    }

    private Machine program() {
        return isNew ? Machines.of(New.class, new NewShop()) : Machines.of(Old.class, new OldShop());
    }

    /** Restarts both nodes with the old or the new program, for all kinds at once. */
    private void restartEach(TestCluster cluster, boolean withNewProgram) {
        isNew = withNewProgram;
        cluster.upgrade(0, this::program);
        cluster.upgrade(1, this::program);
    }

    private static VersionStatus versions(TestCluster cluster, int node) {
        return cluster.node(node).clusterHealth().toCompletableFuture().join().versions();
    }

    private static VersionStatus raise(TestCluster cluster, int node) {
        return cluster.node(node).raiseVersion().toCompletableFuture().join();
    }

    private static void assertRefused(TestCluster cluster, String reason) {
        Throwable refusal =
                assertThrows(CompletionException.class, () -> raise(cluster, 0)).getCause();
        String message = String.valueOf(
                assertInstanceOf(HuckException.Rejected.class, refusal).getMessage());
        assertTrue(message.contains(reason), message);
    }
}
