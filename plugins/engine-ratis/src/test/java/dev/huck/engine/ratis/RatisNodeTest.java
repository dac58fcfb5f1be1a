package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.assertRejected;
import static dev.huck.engine.ratis.RatisTestNodes.changeMembers;
import static dev.huck.engine.ratis.RatisTestNodes.sendCommand;
import static dev.huck.engine.ratis.RatisTestNodes.voters;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.json.Machines;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.HuckException.StartFailed;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.Role;
import java.io.DataInput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests one or two in-process nodes: their directories, membership changes, and backups moved between the two engines.
 */
@Tag("ci")
class RatisNodeTest {
    @TempDir
    Path folder;

    /** The state of a state machine that counts its {@code add} commands. */
    static final class CounterState {
        long count;

        static Machine machine() {
            return Machines.json(
                    new CounterState(),
                    commands -> commands.write("add", (state, context, command) -> ++state.count)
                            .read("count", (state, context, command) -> state.count));
        }
    }

    private Options.Builder options(String engine, String directory) {
        return RatisTestNodes.options(folder.resolve(directory)).engine(engine);
    }

    private static Node open(Options options) throws InterruptedException {
        Node node = Node.open(options, CounterState::machine);
        assertTrue(node.awaitLeader(RatisTestNodes.TIMEOUT).isPresent());
        return node;
    }

    @Test
    void restartedNodeKeepsItsState() throws Exception {
        Options options = options("ratis", "a").build();
        try (Node node = open(options)) {
            sendCommand(node, "add");
            node.snapshot().toCompletableFuture().join();
            sendCommand(node, "add");
        }
        try (Node node = open(options.toBuilder().engine("").build())) {
            assertEquals(2, sendCommand(node, "count"));
            assertEquals(3, sendCommand(node, "add"));
        }
    }

    @Test
    void nodeThatACallbackHasClosedReleasesItsDirectory() throws Exception {
        Options options = options("ratis", "a").build();
        Node node = open(options);
        sendCommand(node, "add");
        node.snapshot().thenRun(node::close).toCompletableFuture().join();
        node.awaitClose();
        try (Node again = open(options)) {
            assertEquals(1, sendCommand(again, "count"));
        }
    }

    @Test
    @Tag("long")
    void nodeCountsListsAndKillsTheClientsOfAnotherNode() throws Exception {
        try (Node first = open(options("ratis", "a").build());
                Node second = open(options("ratis", "b").join(first.address()).build());
                RespTestClient client = connect(first);
                RespTestClient subscriber = connect(second)) {
            assertEquals(1, sendCommand(second, "add"));
            Object id = subscriber.call("CLIENT", "ID");
            subscriber.call("SUBSCRIBE", "news");
            assertEquals(1L, client.call("PUBLISH", "news", "a"));
            assertEquals(List.of("news", 1L), client.call("PUBSUB", "NUMSUB", "news"));
            // The first request to another node may time out while the connection is being set up.
            awaitTrue(() -> ((String) client.call("CLIENT", "LIST")).contains("id=" + id + " "));
            assertEquals(1L, client.call("CLIENT", "KILL", "ID", id));
            awaitTrue(() -> client.call("PUBLISH", "news", "b").equals(0L));
        }
    }

    private static void awaitTrue(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + RatisTestNodes.TIMEOUT.toNanos();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - end < 0, "the condition is still false");
        }
    }

    private static RespTestClient connect(Node node) throws IOException {
        return new RespTestClient(Integer.parseInt(node.address().split(":")[1]));
    }

    @Test
    @Tag("long")
    void commandThatThrowsAnErrorIsDroppedOnBothNodes() throws Exception {
        Supplier<Machine> machines = () -> Machines.json(
                new CounterState(),
                commands -> commands.write("add", (state, context, command) -> ++state.count)
                        .write("fail", (state, context, command) -> {
                            state.count += 1000;
                            throw new AssertionError("planned");
                        }));
        try (Node first = Node.open(options("ratis", "a").build(), machines)) {
            assertTrue(first.awaitLeader(RatisTestNodes.TIMEOUT).isPresent());
            try (Node second = Node.open(
                            options("ratis", "b").join(first.address()).build(), machines);
                    Client client = second.client()) {
                assertEquals(1, sendCommand(second, "add"));
                String reply = client.send("fail").toCompletableFuture().join().toString();
                assertTrue(reply.contains("dropped and changed nothing"), reply);
                assertEquals(2, sendCommand(second, "add"));
                long end = System.nanoTime() + RatisTestNodes.TIMEOUT.toNanos();
                try (Client other = first.client()) {
                    Result added;
                    do {
                        added = other.send("add").toCompletableFuture().join();
                    } while (added.toString().contains("MACHINE") && System.nanoTime() - end < 0);
                    assertEquals(3, added.asLong());
                }
            }
        }
    }

    /**
     * A state machine whose only command blocks for seven seconds, longer than a node tolerates being without a leader,
     * and then times out.
     */
    static final class LongBlockingMachine implements Machine {
        @Override
        public void command(Applier applier, Command wait) {
            applier.writeOrWait(
                    (context, command, reply) -> {
                        if (!context.await(Duration.ofSeconds(7), new byte[1])) {
                            reply.integer(context.hasWaited() ? 1 : 0);
                        }
                    },
                    wait);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    /** Uses long election timeouts, because an election would cancel the blocked command. */
    private Options.Builder withLongElectionTimeouts(String directory) {
        return options("ratis", directory)
                .electionTimeoutMin(Duration.ofSeconds(4))
                .electionTimeoutMax(Duration.ofSeconds(5));
    }

    @Test
    @Tag("long")
    void blockingCommandAtFollowerBlocksForItsFullTimeout() throws Exception {
        try (Node first = Node.open(withLongElectionTimeouts("a").build(), LongBlockingMachine::new);
                Node second = Node.open(
                        withLongElectionTimeouts("b").join(first.address()).build(), LongBlockingMachine::new)) {
            assertTrue(second.awaitLeader(RatisTestNodes.TIMEOUT).isPresent());
            assertEquals(1, sendCommand(second, "wait"));
        }
    }

    @Test
    @Tag("long")
    void learnerJoinsRestoredClusterIsPromotedAndOutlivesTheLeader() throws Exception {
        Path backup = backup(options("raft", "huck").build());
        try (Node first = open(options("ratis", "a").restore(backup).build());
                Node second = open(options("ratis", "b")
                        .join(first.address())
                        .learner(true)
                        .build())) {
            assertEquals(2, sendCommand(second, "add"));
            assertEquals(Role.LEARNER, second.status().role());
            assertEquals(1, voters(first));
            changeMembers(first, MembershipChange.builder().promote(second.address()));
            changeMembers(first, MembershipChange.builder().addVoter(second.address()));
            assertEquals(2, voters(first));
            assertRejected(
                    "not with this engine: RAFT DEMOTE",
                    first,
                    MembershipChange.builder().demote(second.address()));
            changeMembers(second, MembershipChange.builder().remove(first.address()));
            assertEquals(3, sendCommand(second, "add"));
            assertEquals(1, voters(second));
        }
    }

    @Test
    void backupOfEitherEngineRestoresIntoTheOtherEngine() throws Exception {
        Path first = backup(options("raft", "huck").build());
        Options restored = options("ratis", "ratis").restore(first).build();
        Path second = backup(restored);
        try (Node node = open(restored)) {
            assertEquals(2, sendCommand(node, "count"), "the option only counts once");
        }
        try (Node node = open(options("raft", "again").restore(second).build())) {
            assertEquals(2, sendCommand(node, "count"));
        }
    }

    /** Increments the counter, takes a snapshot, and returns a copy of the snapshot file. */
    private Path backup(Options options) throws Exception {
        try (Node node = open(options);
                Client client = node.client()) {
            sendCommand(node, "add");
            client.send("raft", "snapshot", "now").toCompletableFuture().join().orThrow();
        }
        try (Stream<Path> files = Files.walk(options.directory())) {
            Path newest = files.filter(file -> file.getParent().endsWith("snapshots"))
                    .max(Comparator.comparing(Path::getFileName))
                    .orElseThrow();
            return Files.copy(
                    newest, Files.createTempFile(folder, "backup", "").resolveSibling("b" + newest.hashCode()));
        }
    }

    @Test
    void eachEngineRefusesTheOtherEnginesDirectoryAndNamesItsOwner() throws Exception {
        Options ratis = options("ratis", "a").build();
        open(ratis).close();
        Options raft = options("raft", "b").build();
        open(raft).close();
        assertRefused("belongs to the engine 'ratis'", ratis.toBuilder().engine("raft"));
        assertRefused("belongs to the engine 'raft'", raft.toBuilder().engine("ratis"));
    }

    @Test
    void occupiedRatisPortIsNamedAndNodeStartsOnceItIsFree() throws Exception {
        int port = FreeRatisPorts.next();
        Options options = options("ratis", "a").address("127.0.0.1:" + port).build();
        int taken = RatisMemberId.ratisPort(port);
        try (ServerSocket other = new ServerSocket(taken, 1, InetAddress.getLoopbackAddress())) {
            assertRefused("at port " + other.getLocalPort(), options.toBuilder());
        }
        try (Node node = open(options)) {
            assertEquals(1, sendCommand(node, "add"));
        }
    }

    @Test
    void unsupportedOptionsAreRefusedAtStartAndListedInTheManual() throws Exception {
        Map<String, UnaryOperator<Options.Builder>> unsupported = Map.ofEntries(
                Map.entry("--expect", options -> options.join("127.0.0.1:1").expect(3)),
                Map.entry("--readmit", options -> options.join("127.0.0.1:1").readmit(true)),
                Map.entry(
                        "--peer-secret-before none",
                        options -> options.peerSecret("secret").peerSecretBefore("none")),
                Map.entry("--auth", options -> options.password("secret")),
                Map.entry("--hold-version", options -> options.holdVersion(true)),
                Map.entry("--tls-cert", options -> options.tlsCert(folder).tlsKey(folder)),
                Map.entry("--tls-keystore", options -> options.tlsKeystore(folder)),
                Map.entry("tlsContext", options -> options.tlsContext(assertDoesNotThrow(SSLContext::getDefault))),
                Map.entry("--backend", options -> options.backend("segment")),
                Map.entry("--log-tail", options -> options.logTailBytes(1 << 20)),
                Map.entry("--compression", options -> options.compression(true)),
                Map.entry("--snapshot-rate", options -> options.snapshotBytesPerSecond(1 << 20)),
                Map.entry("--snapshots-from-members", options -> options.snapshotsFromMembers(true)),
                Map.entry("--check-invariants", options -> options.checkInvariants(true)));
        String manual = Files.readString(Path.of(System.getProperty("huck.home"), "docs/reference/ratis.md"));
        unsupported.forEach((option, set) -> {
            assertRefused("not with this engine: " + option, set.apply(options("ratis", "a")));
            assertTrue(manual.contains("`" + option + "`"), option);
        });
        assertFalse(Files.exists(folder.resolve("a")), "a refused start leaves nothing");
    }

    @Test
    void defaultUserCanBeChangedOnlyWithAPeerSecret() throws Exception {
        try (Node node = open(options("ratis", "a").build());
                Client client = node.client()) {
            String refusal = client.send("acl", "setuser", "default", ">secret")
                    .toCompletableFuture()
                    .join()
                    .toString();
            assertTrue(refusal.contains("--peer-secret-file"), refusal);
            client.send("acl", "setuser", "other", ">secret")
                    .toCompletableFuture()
                    .join()
                    .orThrow();
        }
        try (Node node = open(options("ratis", "b")
                        .peerSecret("the secret of the nodes")
                        .build());
                Client client = node.client()) {
            client.send("acl", "setuser", "default", ">secret")
                    .toCompletableFuture()
                    .join()
                    .orThrow();
        }
    }

    @Test
    void checkRefusesWhatTheStartRefuses() throws Exception {
        RatisEngine engine = new RatisEngine();
        engine.check(options("ratis", "a").build());
        Files.createFile(Files.createDirectory(folder.resolve("a")).resolve("node"));
        Options options = options("ratis", "a").build();
        String refusal =
                assertThrows(HuckException.class, () -> engine.check(options)).getMessage();
        assertTrue(refusal.contains("belongs to the engine 'raft'"), refusal);
    }

    @Test
    void nodeCanNotMoveToAnotherAddress() throws Exception {
        Options first = options("ratis", "a").build();
        open(first).close();
        assertRefused("not with this engine: another address; start it at " + first.address(), options("ratis", "a"));
    }

    @Test
    void addressThatOthersCanNotConnectToIsRefused() {
        assertRefused(
                "other nodes can't connect to 0.0.0.0:",
                options("ratis", "a").advertise("0.0.0.0:" + FreeRatisPorts.next()));
    }

    private static void assertRefused(String why, Options.Builder options) {
        StartFailed refusal = assertThrows(
                StartFailed.class,
                () -> Node.open(options.build(), CounterState::machine).close());
        assertTrue(String.valueOf(refusal.getMessage()).contains(why), refusal.getMessage());
    }
}
