package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static dev.huck.runtime.cluster.Member.SupportedVersions.NEWEST_PROTOCOL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeListener;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.NodeStatus;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the programs of in-process nodes. */
@Tag("long")
class RatisUpgradeTest {
    private static final VersionRange OLD = VersionRange.ONE;
    private static final VersionRange BOTH = new VersionRange(1, 2);
    private static final VersionRange NEW = new VersionRange(2, 2);
    private static final String INCOMPATIBLE = "does not support the protocol and machine versions";

    @TempDir
    Path folder;

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private Function<VersionRange, Machine> program = Counter::new;
    private String engine = RatisEngine.NAME;

    /** Adds 1 in version 1, and 100 in version 2. A program without version 1 always adds 100. */
    private static class Counter implements Machine {
        private final VersionRange versions;
        long count;

        Counter(VersionRange versions) {
            this.versions = versions;
        }

        @Override
        public void command(Applier applier, Command command) {
            applier.writeOrWait(
                    (context, any, reply) -> {
                        count += context.version() == 1 && versions.contains(1) ? 1 : 100;
                        reply.integer(count);
                    },
                    command);
        }

        @Override
        public VersionRange versions() {
            return versions;
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    /** Keeps the count and its commit point in one file. */
    private static final class DiskCounter extends Counter implements DiskState {
        private Path file = Path.of("");
        private long committed;

        DiskCounter(VersionRange versions) {
            super(versions);
        }

        @Override
        public Optional<CommitPoint> open(Path folder) throws IOException {
            file = folder.resolve("counter");
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            byte[] bytes = Files.readAllBytes(file);
            committed = ByteBuffer.wrap(bytes).getLong();
            count = committed;
            return Optional.of(CommitPoint.fromBytes(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
        }

        @Override
        public void commit(CommitPoint point) throws IOException {
            byte[] bytes = point.toBytes();
            Files.write(
                    file,
                    ByteBuffer.allocate(Long.BYTES + bytes.length)
                            .putLong(count)
                            .put(bytes)
                            .array());
            committed = count;
        }

        @Override
        public void rollback() {
            count = committed;
        }

        @Override
        public void clear() {
            count = 0;
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void stopAll() {
        nodes.values().forEach(Node::close);
    }

    private Node node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /** Starts a node, or restarts it if it runs. */
    private Node start(String id, VersionRange versions, Consumer<Options.Builder> more) {
        if (nodes.containsKey(id)) {
            nodes.remove(id).close();
        }
        Options.Builder options = RatisTestNodes.options(folder.resolve(id))
                .engine(engine)
                .id(id)
                .maxCommandBytes(1 << 20)
                .address("127.0.0.1:" + ports.computeIfAbsent(id, unused -> FreeRatisPorts.next()));
        more.accept(options);
        nodes.put(id, Node.open(options.build(), () -> program.apply(versions)));
        return node(id);
    }

    private Node start(String id, VersionRange versions) {
        return start(id, versions, options -> {});
    }

    private Node join(String id, VersionRange versions) {
        return start(id, versions, options -> options.join(node("a").address()));
    }

    private static void eventually(String what, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + RatisTestNodes.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, "waited in vain for " + what);
            Thread.sleep(20);
        }
    }

    private static Map<String, VersionRange> recorded(NodeStatus status) {
        return status.members().stream()
                .collect(Collectors.toMap(
                        MemberInfo::id,
                        member -> new VersionRange(
                                member.machine().oldest(), member.machine().newest())));
    }

    private void awaitVersion(String id, int version) throws InterruptedException {
        eventually("version " + version, () -> node(id).status().configuration().machine() == version);
    }

    /** Returns the error with which a node stops that tries to join. */
    private String failedJoin(String id, VersionRange versions) throws Exception {
        CompletableFuture<String> failure = new CompletableFuture<>();
        start(
                id,
                versions,
                options -> options.join(node("a").address()).listener(new NodeListener() {
                    @Override
                    public void happened(NodeEvent event) {}

                    @Override
                    public void ended(Optional<HuckException> cause) {
                        failure.complete(cause.toString());
                    }
                }));
        return failure.get(RatisTestNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private long addInGroup(String id) {
        try (Client client = node(id).groups().client("g")) {
            return client.send("add").toCompletableFuture().join().orThrow().asLong();
        }
    }

    private NodeStatus groupStatus(String id) {
        return node(id).groups().replica("g").orElseThrow().status();
    }

    @Test
    void versionOfEachGroupRisesWhenTheLastMemberIsUpgraded() throws Exception {
        assertEquals(1, sendCommand(start("a", OLD), "add"));
        assertEquals(2, sendCommand(join("b", OLD), "add"));
        node("a").groups().create("g", "default", 2).toCompletableFuture().join();

        start("a", BOTH);
        Map<String, VersionRange> mixed = Map.of("a", BOTH, "b", OLD);
        eventually("the record", () -> recorded(node("b").status()).equals(mixed));
        assertEquals(3, sendCommand(node("a"), "add"));
        assertEquals(1, addInGroup("a"));

        start("b", BOTH);
        awaitVersion("a", 2);
        assertEquals(103, sendCommand(node("b"), "add"));
        eventually("the group's version", () -> groupStatus("a").configuration().machine() == 2);
        assertEquals(101, addInGroup("b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void groupThatIsCreatedDuringAnUpgradeStartsAtTheVersionOfTheCluster(String engine) throws Exception {
        this.engine = engine;
        assertEquals(1, sendCommand(start("a", OLD), "add"));
        assertEquals(2, sendCommand(join("b", OLD), "add"));
        start("a", BOTH);
        Map<String, VersionRange> mixed = Map.of("a", BOTH, "b", OLD);
        eventually("the record", () -> recorded(node("a").status()).equals(mixed));

        node("a")
                .groups()
                .create("g", "default", List.of("a"))
                .toCompletableFuture()
                .join();
        assertEquals(1, addInGroup("a"));
        node("a").groups().place("g", List.of("a", "b")).toCompletableFuture().join();
        assertEquals(2, addInGroup("b"));

        start("b", BOTH);
        eventually("the group's version", () -> groupStatus("a").configuration().machine() == 2);
        assertEquals(102, addInGroup("a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    void protocolMaxHoldsInAFurtherGroup(String engine) throws Exception {
        this.engine = engine;
        Consumer<Options.Builder> limited = options -> options.protocolMax(6).kind("k", () -> new Counter(BOTH));
        assertEquals(1, sendCommand(start("a", OLD, limited), "add"));
        node("a").groups().create("g", "k", 1).toCompletableFuture().join();
        assertEquals(1, addInGroup("a"));
        assertEquals(6, groupStatus("a").configuration().protocol());
    }

    @Test
    void protocolMaxKeepsTheVersionFromRisingAndLowersTheProtocol() throws Exception {
        assertEquals(1, sendCommand(start("a", OLD), "add"));
        Node limited = start("a", BOTH, options -> options.protocolMax(6));
        eventually("protocol 6", () -> limited.status().configuration().protocol() == 6);
        assertEquals(2, sendCommand(limited, "add"));

        start("a", BOTH);
        awaitVersion("a", 2);
        assertEquals(NEWEST_PROTOCOL, node("a").status().configuration().protocol());
    }

    @Test
    void programWithoutTheVersionInUseIsRefusedAtItsStart() throws Exception {
        assertEquals(1, sendCommand(start("a", OLD), "add"));
        String tooNew = assertThrows(HuckException.StartFailed.class, () -> start("a", NEW))
                .getMessage();
        assertTrue(tooNew.startsWith("ERR the cluster uses version 1 "), tooNew);

        start("a", BOTH);
        awaitVersion("a", 2);
        String tooOld = assertThrows(HuckException.StartFailed.class, () -> start("a", OLD))
                .getMessage();
        assertTrue(tooOld.startsWith("ERR the cluster uses version 2 "), tooOld);
        assertEquals(101, sendCommand(start("a", BOTH), "add"));
    }

    @Test
    void programThatHasDroppedTheOldVersionJoinsFromASnapshot() throws Exception {
        assertEquals(1, sendCommand(start("a", OLD), "add"));
        node("a").groups().create("g", "default", 1).toCompletableFuture().join();
        assertEquals(1, addInGroup("a"));
        node("a").snapshot().toCompletableFuture().join(); // This snapshot is too old for the new program.
        assertEquals(2, sendCommand(node("a"), "add"));
        start("a", BOTH);
        awaitVersion("a", 2);
        assertEquals(102, sendCommand(node("a"), "add"));
        eventually("the group's version", () -> groupStatus("a").configuration().machine() == 2);

        assertEquals(202, sendCommand(join("b", NEW), "add"));
        node("a").groups().place("g", List.of("a", "b")).toCompletableFuture().join();
        assertEquals(101, addInGroup("b"));
    }

    @Test
    void programWithStateOnDiskThatHasDroppedTheOldVersionJoinsFromASnapshot() throws Exception {
        program = DiskCounter::new;
        programThatHasDroppedTheOldVersionJoinsFromASnapshot();
    }

    @Test
    void replicaWithoutTheVersionOfItsGroupIsNotAdded() throws Exception {
        assertEquals(1, sendCommand(start("a", OLD, options -> options.kind("k", () -> new Counter(BOTH))), "add"));
        node("a").groups().create("g", "k", 1).toCompletableFuture().join();
        assertEquals(100, addInGroup("a"));
        assertEquals(
                2,
                sendCommand(
                        start(
                                "b",
                                OLD,
                                options -> options.kind("k", () -> new Counter(OLD))
                                        .join(node("a").address())),
                        "add"));
        var unused = node("a").groups().place("g", List.of("a", "b"));
        eventually("the replica", () -> node("b").groups().replica("g").isPresent());
        RatisNode leader = (RatisNode) node("a").groups().replica("g").orElseThrow();
        eventually(
                "the refusal",
                () -> leader.cluster()
                        .changeMembersOf(
                                leader.status(), MembershipChange.builder().addLearner("b"))
                        .handle((added, failure) -> String.valueOf(failure).contains(INCOMPATIBLE))
                        .toCompletableFuture()
                        .join());
        assertEquals(1, leader.status().members().size());
    }

    @Test
    void programWithoutTheVersionInUseCannotJoinOrBeAdded() throws Exception {
        assertEquals(1, sendCommand(start("a", OLD), "add"));
        String refusal = failedJoin("b", NEW);
        assertTrue(refusal.contains(INCOMPATIBLE) && refusal.contains("another program"), refusal);
        RatisTestNodes.assertRejected(
                INCOMPATIBLE,
                node("a"),
                MembershipChange.builder().addVoter(start("c", NEW).address()));
        assertEquals(1, RatisTestNodes.members(node("a")).size());
    }
}
