package dev.huck.json;

import static dev.huck.raft.api.Arity.arity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Retired;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.cluster.TestGroup;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** {@link TestCluster#upgrade} with other machines and layouts than those of the guide's table, which has its own test. */
@Tag("ci")
@Timeout(120)
class TestClusterUpgradeTest {
    /** A bare state machine, whose fields stand for what a new program may change. */
    private static final class Fees implements Machine, Sharding {
        final Map<String, Long> paid = new TreeMap<>();
        long fee = 1;
        long feeSinceVersion2 = 1;
        VersionRange versions = VersionRange.ONE;
        int format = 1;
        boolean isComparable;
        boolean hasSnapshots = true;
        Comparator<String> snapshotOrder = Comparator.naturalOrder();
        String refusal = "CLOSED";

        private final CommandTable commands = CommandTable.builder()
                .write(
                        "pay",
                        arity(1),
                        (context, command, reply) -> {
                            pay(context, command.string(0));
                            reply.ok();
                        },
                        spec -> spec.keys(1, 1, 1))
                .write("forgive", arity(0), (context, command, reply) -> {
                    paid.clear();
                    reply.ok();
                })
                .write("share", arity(0), (context, command, reply) -> reply.ok())
                .read("total", arity(0), (context, command, reply) -> reply.integer(total()))
                .build();

        private void pay(WriteContext context, String name) {
            if (name.equals("late")) {
                throw new CommandException(refusal);
            }
            paid.merge(name, context.version() >= 2 ? feeSinceVersion2 : fee, Long::sum);
        }

        private long total() {
            return paid.values().stream().mapToLong(Long::longValue).sum();
        }

        @Override
        public void command(Applier applier, Command command) {
            commands.dispatch(applier, command);
        }

        @Override
        public CommandTable commands() {
            return commands;
        }

        @Override
        public VersionRange versions() {
            return versions;
        }

        @Override
        public Optional<ComparableState> comparableState() {
            return isComparable
                    ? Optional.of(ComparableState.blocking(
                            checksum -> checksum.part("paid").add(paid.toString())))
                    : Optional.empty();
        }

        @Override
        public Snapshot snapshot() {
            Map<String, Long> captured = new TreeMap<>(snapshotOrder);
            captured.putAll(paid);
            Snapshot snapshot = out -> {
                out.writeByte(format);
                out.writeInt(captured.size());
                for (Map.Entry<String, Long> each : captured.entrySet()) {
                    out.writeUTF(each.getKey());
                    out.writeLong(each.getValue());
                }
            };
            return hasSnapshots ? snapshot : Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            if (in.readByte() > format) {
                throw new IOException("a newer format");
            }
            for (int left = in.readInt(); left > 0; left--) {
                paid.put(in.readUTF(), in.readLong());
            }
        }

        @Override
        public Sharding sharding() {
            return this;
        }

        @Override
        public boolean hasKeys() {
            return !paid.isEmpty();
        }

        @Override
        public boolean isShared(Command command) {
            return false;
        }

        @Override
        public boolean changesSharedState(Command command) {
            return false;
        }

        @Override
        public Command sharedState(int shard, int shards, int shardsPerNode) {
            return Command.of("share");
        }

        @Override
        public void check(Command command) {}
    }

    private static Supplier<Machine> fees(Consumer<Fees> change) {
        return () -> {
            Fees machine = new Fees();
            change.accept(machine);
            return machine;
        };
    }

    private static Supplier<Machine> doubledInVersion2(VersionRange versions) {
        return fees(fees -> {
            fees.versions = versions;
            fees.feeSinceVersion2 = 2;
        });
    }

    private static void assertUnsafe(TestCluster cluster, Executable upgrade, String... parts) {
        String message = assertThrows(HuckException.StartFailed.class, upgrade).getMessage();
        assertTrue(Stream.of(parts).allMatch(message::contains), message);
        cluster.restart(0);
    }

    @Test
    void changedStateIsFoundInSnapshotsAndTheOldProgramStartsAgain() {
        try (TestCluster cluster = TestCluster.of(1, Fees::new).start()) {
            cluster.send("pay", "ann");
            assertUnsafe(
                    cluster, () -> cluster.upgrade(fees(fees -> fees.fee = 2)), "the write 'pay ann'", "version()");
            assertEquals(1, cluster.send("total").asLong());
        }
    }

    @Test
    void differenceIsFoundAlthoughALaterWriteAndSnapshotsHaveHiddenIt() {
        try (TestCluster cluster =
                TestCluster.of(1, fees(fees -> fees.isComparable = true)).start()) {
            for (String name : new String[] {"ann", "bob", "cid"}) {
                cluster.send("pay", name);
                cluster.send("forgive");
                cluster.node(0).snapshot().toCompletableFuture().join();
                cluster.node(0).shrinkLog().toCompletableFuture().join();
            }
            Supplier<Machine> doubled = fees(fees -> {
                fees.isComparable = true;
                fees.fee = 2;
            });
            assertUnsafe(cluster, () -> cluster.upgrade(doubled), "differ in 'paid' after the write 'pay ann'");
        }
    }

    @Test
    void snapshotThatTheOldProgramCannotReadIsNotSafeButAnotherOrderIs() {
        try (TestCluster cluster = TestCluster.of(1, Fees::new).start()) {
            cluster.send("pay", "ann");
            cluster.send("pay", "bob");
            assertUnsafe(
                    cluster, () -> cluster.upgrade(fees(fees -> fees.format = 2)), "old program can't read", "go back");
            assertUnsafe(cluster, () -> cluster.upgrade(fees(fees -> fees.format = 0)), "new program can't read");
            cluster.upgrade(fees(fees -> fees.snapshotOrder = Comparator.reverseOrder()));
            assertEquals(2, cluster.send("total").asLong());
        }
    }

    @Test
    void machineWithoutSnapshotsIsOnlyReplayed() {
        try (TestCluster cluster =
                TestCluster.of(1, fees(fees -> fees.hasSnapshots = false)).start()) {
            cluster.send("pay", "ann");
            cluster.upgrade(fees(fees -> fees.hasSnapshots = false));
            assertEquals(1, cluster.send("total").asLong());
        }
    }

    @Test
    void rewordedErrorIsSafeOnlyWithoutOtherNodes() {
        Supplier<Machine> reworded = fees(fees -> fees.refusal = "SHUT");
        try (TestCluster single = TestCluster.of(1, Fees::new).start();
                TestCluster two = TestCluster.of(2, Fees::new).start()) {
            single.send("pay", "late");
            single.upgrade(reworded);
            two.send("pay", "late");
            assertUnsafe(two, () -> two.upgrade(reworded), "the error 'CLOSED' with the old program", "'SHUT'");
        }
    }

    @Test
    void runningNodesMustAgree() {
        Queue<Fees> created = new ConcurrentLinkedQueue<>();
        Supplier<Machine> comparable = fees(fees -> fees.isComparable = true);
        try (TestCluster cluster = TestCluster.of(2, comparable).start()) {
            cluster.upgrade(1, fees(fees -> {
                fees.isComparable = true;
                created.add(fees);
            }));
            cluster.send("raft", "compare").orThrow();
            created.forEach(fees -> fees.fee = 2);
            cluster.send("pay", "ann");
            String message = assertThrows(AssertionError.class, () -> cluster.upgrade(0, comparable))
                    .getMessage();
            assertTrue(message.contains("differs from that on"), message);
        }
    }

    @Test
    void chainOfUpgradesRetiresAVersion() {
        try (TestCluster cluster = TestCluster.of(1, Fees::new).start()) {
            cluster.send("pay", "ann");
            cluster.upgrade(doubledInVersion2(new VersionRange(1, 2)));
            cluster.send("pay", "bob");
            cluster.upgrade(doubledInVersion2(new VersionRange(2, 2)));
            cluster.send("pay", "cid");
            assertUnsafe(
                    cluster,
                    () -> cluster.upgrade(fees(fees -> fees.versions = new VersionRange(2, 3))),
                    "is not safe");
            cluster.upgrade(doubledInVersion2(new VersionRange(2, 3)));
            assertEquals(5, cluster.send("total").asLong());
        }
    }

    @Test
    void groupsOfTheUpgradedKindAreCheckedAndNamed() {
        try (TestCluster cluster =
                TestCluster.of(1, Fees::new).kind("fees", Fees::new).start()) {
            TestGroup berlin = cluster.createGroup("berlin", "fees");
            berlin.send("pay", "ann");
            cluster.upgrade(fees(fees -> fees.fee = 2));
            assertUnsafe(cluster, () -> cluster.upgrade("fees", fees(fees -> fees.fee = 2)), "for the group 'berlin'");
            cluster.upgrade("fees", doubledInVersion2(new VersionRange(1, 2)));
            berlin.send("pay", "ann");
            assertEquals(3, berlin.send("total").asLong());
        }
    }

    @Test
    void shardsAreCheckedAndNamed() {
        try (TestCluster cluster =
                TestCluster.of(1, Fees::new).options(each -> each.shards(2)).start()) {
            cluster.group("shard-1").leader();
            cluster.group("shard-1").send("pay", "a").orThrow();
            assertUnsafe(cluster, () -> cluster.upgrade(0, fees(fees -> fees.fee = 2)), "for the group 'shard-1'");
            cluster.upgrade(doubledInVersion2(new VersionRange(1, 2)));
            assertEquals(1, cluster.group("shard-1").send("total").asLong());
        }
    }

    @Test
    void restoredClusterIsCheckedFromItsBackupOn(@TempDir Path folder) throws IOException {
        Path backup = folder.resolve("backup");
        try (TestCluster cluster = TestCluster.of(1, Fees::new).start()) {
            cluster.send("pay", "ann");
            cluster.node(0).snapshot().toCompletableFuture().join();
            try (Stream<Path> snapshots = Files.list(cluster.directory(0).resolve("snapshots"))) {
                Files.copy(snapshots.findAny().orElseThrow(), backup);
            }
        }
        try (TestCluster cluster = TestCluster.of(1, Fees::new)
                .options(each -> each.restore(backup))
                .start()) {
            cluster.send("pay", "bob");
            assertUnsafe(cluster, () -> cluster.upgrade(fees(fees -> fees.fee = 2)), "the write 'pay bob'");
        }
    }

    interface Seats {
        @Write
        boolean hold(int seat);
    }

    private static final class SeatsOnDisk extends FileStore implements Seats {
        private final int limit;
        private final long price;

        SeatsOnDisk(int limit, long price) {
            this.limit = limit;
            this.price = price;
        }

        @Override
        public boolean hold(int seat) {
            return seat < limit && counters.putIfAbsent("seat " + seat, price) == null;
        }
    }

    private static Supplier<Machine> seatsOnDisk(int limit, long price) {
        return () -> Machines.of(Seats.class, new SeatsOnDisk(limit, price));
    }

    @Test
    void stateOnDiskIsReplayedInAnotherFolder() {
        try (TestCluster cluster = TestCluster.of(1, seatsOnDisk(200, 5)).start()) {
            assertTrue(cluster.as(Seats.class).hold(150));
            assertUnsafe(cluster, () -> cluster.upgrade(seatsOnDisk(100, 5)), "'hold 150'", "with the new one");
            assertUnsafe(cluster, () -> cluster.upgrade(seatsOnDisk(200, 6)), "'hold 150'");
            cluster.upgrade(seatsOnDisk(151, 5));
            assertEquals(false, cluster.as(Seats.class).hold(150));
        }
    }

    interface Timed {
        @Write
        void start();

        @Write
        void ring();

        @Read
        int rings();
    }

    private static class Bell implements Timed {
        int rings;

        @Override
        public void start() {
            CallContext.schedule(Timed.class, Duration.ZERO, Timed::ring);
        }

        @Override
        public void ring() {
            rings++;
        }

        @Override
        public int rings() {
            return rings;
        }
    }

    private static final class FailingBell extends Bell {
        @Override
        public void ring() {
            super.ring();
            throw new CommandException("BROKEN");
        }
    }

    private static void ring(TestCluster cluster, int times) {
        cluster.send("start").orThrow();
        while (cluster.send("rings").asLong() < times) {
            Thread.onSpinWait();
        }
    }

    @Test
    void timerThatNowFailsIsNamed() {
        try (TestCluster cluster =
                TestCluster.of(1, () -> Machines.of(Timed.class, new Bell())).start()) {
            ring(cluster, 1);
            assertUnsafe(
                    cluster,
                    () -> cluster.upgrade(() -> Machines.of(Timed.class, new FailingBell())),
                    "'ring'",
                    "BROKEN");
        }
    }

    interface Retiring {
        @Write
        void start();

        @Write
        @Retired(2)
        void ring();

        @Read
        int rings();
    }

    private static final class RetiringBell extends Bell implements Retiring {
        @Override
        public void start() {
            CallContext.schedule(Retiring.class, Duration.ZERO, Retiring::ring);
        }
    }

    @Since(2)
    interface Silent {
        @Write
        void start();

        @Read
        int rings();
    }

    private static final class SilentBell extends Bell implements Silent {
        @Override
        public void start() {}
    }

    @Test
    void retiredMethodThatATimerHasCalledCanBeRemovedAfterASnapshot() {
        try (TestCluster cluster =
                TestCluster.of(1, () -> Machines.of(Timed.class, new Bell())).start()) {
            ring(cluster, 1);
            cluster.upgrade(() -> Machines.of(Retiring.class, new RetiringBell()));
            ring(cluster, 2);
            Supplier<Machine> silent = () -> Machines.of(Silent.class, new SilentBell());
            assertUnsafe(cluster, () -> cluster.upgrade(silent), "is not safe");
            assertEquals(2, cluster.send("rings").asLong());
            cluster.send("raftsnapshot").orThrow();
            cluster.upgrade(silent);
            assertEquals(2, cluster.as(Silent.class).rings());
        }
    }
}
