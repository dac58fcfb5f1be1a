package dev.huck.system.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.json.Deterministic;
import dev.huck.json.Machines;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas of which no majority agrees, because a write draws a number that differs on each of them and in each replay. */
@Tag("ci")
class StateChoiceTest {
    /** Makes a snapshot need several chunks. */
    private static final int PADDING_BYTES = 700_000;

    private static class Lottery implements Machine {
        private final int version;
        long number;

        Lottery(int version) {
            this.version = version;
        }

        @Override
        public VersionRange versions() {
            return new VersionRange(1, version);
        }

        @Override
        public void command(Applier applier, Command command) {
            switch (command.name()) {
                case "draw" -> applier.write(context -> draw(), Reply::integer);
                case "drawsilently" -> applier.write(context -> draw() * 0, Reply::integer);
                case "useversion" -> applier.write(context -> (number = version) * 0, Reply::integer);
                case "add" -> applier.write(context -> ++number, Reply::integer);
                default -> applier.read(context -> number, Reply::integer);
            }
        }

        private long draw() {
            number = ThreadLocalRandom.current().nextLong(1, 1L << 50);
            return number;
        }

        @Override
        public Snapshot snapshot() {
            long captured = number;
            return out -> {
                out.writeLong(captured);
                out.write(new byte[PADDING_BYTES]);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            number = in.readLong();
            in.readFully(new byte[PADDING_BYTES]);
        }

        @Override
        public Optional<ComparableState> comparableState() {
            long captured = number;
            return Optional.of(checksum -> checksum.part("number").add(captured));
        }
    }

    private static final class LotteryOnDisk extends Lottery implements DiskState {
        private Path file = Path.of("");
        private long committed;

        LotteryOnDisk(int version) {
            super(version);
        }

        @Override
        public Optional<CommitPoint> open(Path folder) throws IOException {
            file = folder.resolve("number");
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            byte[] bytes = Files.readAllBytes(file);
            committed = ByteBuffer.wrap(bytes).getLong();
            number = committed;
            return Optional.of(CommitPoint.fromBytes(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
        }

        @Override
        public void commit(CommitPoint point) throws IOException {
            byte[] bytes = point.toBytes();
            ByteBuffer content = ByteBuffer.allocate(Long.BYTES + bytes.length)
                    .putLong(number)
                    .put(bytes);
            Files.move(Files.write(file.resolveSibling("next"), content.array()), file, StandardCopyOption.ATOMIC_MOVE);
            committed = number;
        }

        @Override
        public void rollback() {
            number = committed;
        }

        @Override
        public void clear() {
            number = 0;
        }

        @Override
        public void close() {}
    }

    public interface Drawing {
        @Write
        long draw();

        @Write
        void drawSilently();

        @Write
        long add();

        @Read
        long number();
    }

    public static class TypedLottery implements Drawing {
        private long number;

        @Override
        @Deterministic
        public long draw() {
            number = ThreadLocalRandom.current().nextLong(1, 1L << 50);
            return number;
        }

        @Override
        public void drawSilently() {
            draw();
        }

        @Override
        public long add() {
            return ++number;
        }

        @Override
        public long number() {
            return number;
        }
    }

    public static final class ChangedTypedLottery extends TypedLottery {
        @Override
        public long add() {
            return Math.abs(super.add());
        }
    }

    private static Machine lottery(String kind, int version) {
        return switch (kind) {
            case "disk" -> new LotteryOnDisk(version);
            case "typed" -> Machines.of(Drawing.class, version == 1 ? new TypedLottery() : new ChangedTypedLottery());
            default -> new Lottery(version);
        };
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

    private static void awaitProblem(Node node, String... words) throws Exception {
        Await.until(
                "the health says " + List.of(words),
                () -> node.clusterHealth().toCompletableFuture().join().problems().stream()
                        .filter(problem -> problem.kind() == NodeProblem.Kind.DIVERGED)
                        .anyMatch(problem -> Stream.of(words).allMatch(problem.description()::contains)));
    }

    /** Fails as soon as one of the nodes gives another number. */
    private static void awaitOnlyAnswer(TestCluster cluster, String expected, int... nodes) throws Exception {
        for (int node : nodes) {
            Await.until("node " + node + " serves", () -> {
                String answer = call(cluster.node(node), "number");
                assertTrue(answer.equals(expected) || !answer.matches("\\d+"), answer + " instead of " + expected);
                return answer.equals(expected);
            });
        }
    }

    private static void awaitEqualStates(TestCluster cluster) throws Exception {
        Await.until(
                "equal states", () -> call(cluster.node(0), "raft", "compare").equals("OK"));
    }

    private static void assertRefuses(Node node) throws Exception {
        Await.until("a refusal", () -> {
            String answer = call(node, "number");
            assertFalse(answer.matches("\\d+"), answer);
            return answer.startsWith("MACHINE");
        });
        assertFalse(node.health().isReady());
    }

    private static String add(Node node) throws Exception {
        String[] answer = new String[1];
        Await.until("a write", () -> {
            answer[0] = call(node, "add");
            assertFalse(answer[0].startsWith("UNKNOWN"), answer[0]);
            return answer[0].matches("\\d+");
        });
        return answer[0];
    }

    private static List<Path> copies(TestCluster cluster, int node) throws IOException {
        Path folder = cluster.directory(node).resolve("snapshots");
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.getFileName().toString().startsWith("differing-"))
                    .sorted()
                    .toList();
        }
    }

    private static void restart(TestCluster cluster, int node) {
        cluster.kill(node);
        cluster.restart(node);
    }

    @ParameterizedTest
    @CsvSource({"3, heap", "2, heap", "3, disk", "2, disk", "3, typed"})
    void answeredNumberIsTheOnlyOneAfterLeaderChangesAndRestarts(int size, String kind) throws Exception {
        try (TestCluster cluster = TestCluster.of(size, () -> lottery(kind, 1)).start()) {
            int[] all = IntStream.range(0, size).toArray();
            awaitOnlyAnswer(cluster, "0", all);
            int leader = cluster.leader();
            int follower = (leader + 1) % size;
            String given = call(cluster.node(follower), "draw");
            awaitProblem(cluster.node(follower), "was chosen at index");
            var unused = cluster.node(leader)
                    .transferLeadership(cluster.node(follower).status().id());
            awaitOnlyAnswer(cluster, given, all);
            awaitProblem(cluster.node(leader), "was replaced", "snapshots/differing-");

            for (int node : all) {
                restart(cluster, node);
                awaitOnlyAnswer(cluster, given, all);
            }
            assertEquals(Long.parseLong(given) + 1, cluster.send("add").asLong());
            awaitEqualStates(cluster);
        }
    }

    @Test
    void supersededReplicasThatAgreeDoNotOutvoteTheChosenOne() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> new Lottery(1)).start()) {
            cluster.upgrade(0, () -> new Lottery(2));
            if (cluster.leader() != 0) {
                cluster.node(cluster.leader())
                        .transferLeadership(cluster.node(0).status().id())
                        .toCompletableFuture()
                        .join();
            }
            cluster.send("drawsilently");
            assertNotEquals("OK", call(cluster.node(0), "raft", "compare"));
            awaitProblem(cluster.node(0), "different programs");
            cluster.send("useversion");
            String compared = call(cluster.node(0), "raft", "compare");
            assertTrue(compared.contains("incomplete"), compared);
            awaitOnlyAnswer(cluster, "2", 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk", "typed"})
    void differenceThatOnlyChecksumsShowEndsWithTheLeadersStateAndFewCopiesStay(String kind) throws Exception {
        try (TestCluster cluster = TestCluster.of(2, () -> lottery(kind, 1))
                .options(options -> options.compareInterval(Duration.ZERO))
                .start()) {
            awaitOnlyAnswer(cluster, "0", 0, 1);
            int leader = cluster.leader();
            for (int round = 0; round < 4; round++) {
                cluster.send("drawsilently");
                String served = call(cluster.node(leader), "number");
                assertNotEquals("OK", call(cluster.node(1 - leader), "raft", "compare"));
                awaitOnlyAnswer(cluster, served, 1 - leader, leader);
                awaitEqualStates(cluster);
            }
            assertEquals(3, copies(cluster, 1 - leader).size());
        }
    }

    @Test
    void clusterRestoredFromACopyServesTheSupersededState() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, () -> new Lottery(1))
                .options(options -> options.compareInterval(Duration.ZERO))
                .start()) {
            awaitOnlyAnswer(cluster, "0", 0, 1);
            int follower = 1 - cluster.leader();
            cluster.send("drawsilently");
            String superseded = call(cluster.node(follower), "number");
            assertNotEquals("OK", call(cluster.node(follower), "raft", "compare"));
            awaitProblem(cluster.node(follower), "was replaced");
            Path copy = copies(cluster, follower).get(0);
            try (TestCluster restored = TestCluster.of(1, () -> new Lottery(1))
                    .options(options -> options.restore(copy))
                    .start()) {
                awaitOnlyAnswer(restored, superseded, 0);
            }
        }
    }

    @Test
    void oneReplicaServesWhileAMemberIsDownAndIsChosenWhenThatDiffersToo() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> new Lottery(1)).start()) {
            awaitOnlyAnswer(cluster, "0", 0, 1, 2);
            int serving = cluster.leader();
            int other = (serving + 1) % 3;
            int down = (serving + 2) % 3;
            cluster.kill(down);
            String given = call(cluster.node(serving), "draw");
            awaitProblem(cluster.node(other), "until all members have compared");
            awaitOnlyAnswer(cluster, given, serving);
            cluster.node(serving)
                    .transferLeadership(cluster.node(other).status().id())
                    .toCompletableFuture()
                    .join();
            assertRefuses(cluster.node(other));
            for (int node : List.of(other, serving)) {
                restart(cluster, node);
                assertRefuses(cluster.node(other));
                awaitOnlyAnswer(cluster, given, serving);
            }
            assertEquals(List.of(), copies(cluster, other));

            cluster.restart(down);
            awaitOnlyAnswer(cluster, given, 0, 1, 2);
            awaitEqualStates(cluster);
        }
    }

    @Test
    void provisionalChoiceEndsAlthoughAMemberHasLoweredTheProtocol() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> new Lottery(1)).start()) {
            awaitOnlyAnswer(cluster, "0", 0, 1, 2);
            int serving = cluster.leader();
            int other = (serving + 1) % 3;
            int down = (serving + 2) % 3;
            cluster.kill(down);
            String given = call(cluster.node(serving), "draw");
            awaitProblem(cluster.node(other), "until all members have compared");
            cluster.options(other, options -> options.protocolMax(6));
            restart(cluster, other);
            Await.until(
                    "the lower protocol",
                    () -> cluster.node(serving).status().configuration().protocol() == 6);

            cluster.restart(down);
            awaitOnlyAnswer(cluster, given, 0, 1, 2);
            awaitEqualStates(cluster);
        }
    }

    @Test
    void memberThatWasDownStillOutvotesACorruptedReplica() throws Exception {
        Supplier<Machine> supplier = () -> new Lottery(1) {
            @Override
            public void command(Applier applier, Command command) {
                if (command.name().equals("corrupt")) {
                    applier.read(context -> number = 100, Reply::integer);
                } else {
                    super.command(applier, command);
                }
            }
        };
        try (TestCluster cluster = TestCluster.of(3, supplier).start()) {
            awaitOnlyAnswer(cluster, "0", 0, 1, 2);
            int corrupted = cluster.leader();
            int down = (corrupted + 1) % 3;
            cluster.kill(down);
            call(cluster.node(corrupted), "corrupt");
            assertEquals("101", call(cluster.node(corrupted), "add"));
            awaitProblem(cluster.node(corrupted), "until all members have compared");

            cluster.restart(down);
            awaitProblem(cluster.node(down), "was rebuilt");
            awaitOnlyAnswer(cluster, "1", 0, 1, 2);
            awaitEqualStates(cluster);
        }
    }

    /** Leaves node 0 out of service, with a number that is too high by 1. Unless that is silent, a result shows it. */
    private static void outvoteFirstNode(TestCluster cluster, boolean isSilent) throws Exception {
        awaitOnlyAnswer(cluster, "0", 0, 1, 2);
        call(cluster.node(1), "useversion");
        if (!isSilent) {
            add(cluster.node(1));
        }
        Await.until("node 0 is out of service", () -> {
            call(cluster.node(1), "raft", "compare");
            return call(cluster.node(0), "number").contains("can't be rebuilt");
        });
    }

    private static Machine lotteryWithVersion(int version, boolean offersState) {
        return new Lottery(version) {
            @Override
            public Optional<ComparableState> comparableState() {
                return offersState ? super.comparableState() : Optional.empty();
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"false, correct", "true, choose"})
    void outvotedReplicaServesNothingAfterARestartOfAllNodes(boolean offersState, String remedy) throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> lotteryWithVersion(1, offersState))
                .options(options -> options.compareInterval(Duration.ZERO))
                .start()) {
            AtomicInteger version = new AtomicInteger(2);
            cluster.upgrade(0, () -> lotteryWithVersion(version.get(), offersState));
            outvoteFirstNode(cluster, offersState);
            String right = offersState ? "1" : "2";
            IntStream.range(0, 3).forEach(cluster::kill);
            cluster.restart(0);
            cluster.restart(1);
            assertRefuses(cluster.node(0));
            awaitProblem(cluster.node(1), "before the node's start", "RAFT CHOOSE");
            awaitProblem(
                    cluster.node(1), "only node " + cluster.node(1).status().id() + " serves");
            awaitOnlyAnswer(cluster, right, 1);
            assertRefuses(cluster.node(0));

            assertTrue(call(cluster.node(0), "raft", "snapshot", "now").startsWith("ERR"));
            if (remedy.equals("choose")) {
                assertEquals(
                        "OK",
                        call(
                                cluster.node(1),
                                "raft",
                                "choose",
                                cluster.node(1).status().id()));
            } else {
                version.set(1);
                restart(cluster, 0);
            }
            awaitOnlyAnswer(cluster, right, 0, 1);
            assertFalse(Files.exists(cluster.directory(0).resolve("node.suspect")));
        }
    }

    @Test
    void outvotedReplicaWithACorrectedProgramAsksForTheComparisonThatLetsItServe() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> new Lottery(1))
                .options(options -> options.compareInterval(Duration.ZERO))
                .start()) {
            AtomicInteger version = new AtomicInteger(2);
            cluster.upgrade(0, () -> new Lottery(version.get()));
            outvoteFirstNode(cluster, /* isSilent= */ true);
            version.set(1);
            restart(cluster, 0);
            awaitOnlyAnswer(cluster, "1", 0);
        }
    }

    @Test
    void outvotedReplicaServesOnceItIsTheOnlyMember() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> new Lottery(1)).start()) {
            cluster.upgrade(0, () -> new Lottery(2));
            outvoteFirstNode(cluster, /* isSilent= */ true);
            IntStream.range(0, 3).forEach(cluster::kill);
            try (NodeDirectory directory = NodeDirectory.open(cluster.directory(0))) {
                directory.forceConfiguration().carryOut();
            }
            cluster.restart(0);
            awaitOnlyAnswer(cluster, "2", 0);
        }
    }

    @Test
    void operatorEndsAProvisionalChoiceWhileAMemberIsOutOfService() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, () -> new Lottery(1)).start()) {
            cluster.upgrade(0, () -> new Lottery(2));
            outvoteFirstNode(cluster, /* isSilent= */ true);
            String given = call(cluster.node(1), "draw");
            awaitProblem(cluster.node(1), "down or out of service", "RAFT CHOOSE");
            assertEquals(
                    "OK",
                    call(
                            cluster.node(1),
                            "raft",
                            "choose",
                            cluster.node(1).status().id()));
            awaitOnlyAnswer(cluster, given, 1, 2);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, heap, true", "3, heap, false", "2, disk, true", "2, disk, false", "2, typed, false"})
    void withDifferentProgramsOneReplicaServesUntilAnOperatorChooses(int size, String kind, boolean choosesOther)
            throws Exception {
        try (TestCluster cluster = TestCluster.of(size, () -> lottery(kind, 1)).start()) {
            int[] all = IntStream.range(0, size).toArray();
            awaitOnlyAnswer(cluster, "0", all);
            cluster.upgrade(0, () -> lottery(kind, 2));
            awaitOnlyAnswer(cluster, "0", all);
            String given = call(cluster.node(0), "draw");
            awaitProblem(cluster.node(0), "different programs", "RAFT CHOOSE", "snapshots/differing-");
            awaitOnlyAnswer(cluster, given, 0);
            for (int node : all) {
                restart(cluster, node);
                assertRefuses(cluster.node(1));
                awaitOnlyAnswer(cluster, given, 0);
            }
            if (cluster.leader() != 1) {
                cluster.node(cluster.leader())
                        .transferLeadership(cluster.node(1).status().id())
                        .toCompletableFuture()
                        .join();
            }
            assertRefuses(cluster.node(1));
            String added = add(cluster.node(0));
            assertEquals(Long.parseLong(given) + 1, Long.parseLong(added));
            assertEquals(1, copies(cluster, 1).size());
            assertTrue(call(cluster.node(1), "raft", "snapshot", "now").startsWith("ERR"));

            assertEquals("ERR peer is unknown", call(cluster.node(1), "raft", "choose", "nobody"));
            int chosen = choosesOther ? 1 : 0;
            assertEquals(
                    "OK",
                    call(
                            cluster.node(1),
                            "raft",
                            "choose",
                            cluster.node(chosen).status().id()));
            String served = call(cluster.node(chosen), "number");
            assertEquals(choosesOther, !served.equals(added), served);
            awaitOnlyAnswer(cluster, served, all);
            awaitEqualStates(cluster);
        }
    }
}
