package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.FileBackedCounter;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.MembershipChange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes whose state machine keeps its state on disk. */
@Tag("long")
class RatisDiskStateTest {
    /** So many padded writes fill several snapshot intervals. */
    private static final int WRITES = 100;

    private static final String PADDING = "x".repeat(4096);

    @TempDir
    Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private final List<FileBackedCounter> machines = new ArrayList<>();
    private final Map<String, Integer> ports = new HashMap<>();

    @AfterEach
    void eachMachineIsOpenedAndClosedOnce() {
        nodes.forEach(Node::close);
        machines.forEach(each -> assertEquals(List.of(1, 1), List.of(each.calls("open"), each.calls("close"))));
    }

    private int port(String name) {
        return ports.computeIfAbsent(name, unused -> FreeRatisPorts.next());
    }

    private Node start(String name, UnaryOperator<Options.Builder> change) {
        Options.Builder options = RatisTestNodes.options(folder.resolve(name))
                .address("127.0.0.1:" + port(name))
                .snapshotEveryBytes(64 << 10);
        Node node = Node.open(change.apply(options).build(), () -> {
            machines.add(new FileBackedCounter());
            return newestMachine();
        });
        nodes.add(node);
        return node;
    }

    private Node open(String name) {
        return start(name, options -> options);
    }

    private Node joinAsLearner(String name, Node leader) {
        return start(name, options -> options.join(leader.address()).learner(true));
    }

    private FileBackedCounter newestMachine() {
        return machines.get(machines.size() - 1);
    }

    private static Result ask(Node node, String name, Object... arguments) {
        try (Client client = node.client()) {
            return client.send(name, arguments).toCompletableFuture().join();
        }
    }

    /** Writes until the log has been compacted. */
    private static Node fill(Node node) {
        for (int i = 0; i < WRITES; i++) {
            ask(node, "incr", PADDING).orThrow();
        }
        return node;
    }

    private Path backUp(Node node, String name) throws IOException {
        String id = ((Result.Array) ask(node, "RAFT", "SNAPSHOT", "NOW").orThrow())
                .elements()
                .get(1)
                .asString();
        return Files.copy(Path.of(ask(node, "RAFT", "SNAPSHOT", "FILE", id).asString()), folder.resolve(name));
    }

    private List<Path> segments(String name) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(name))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_"))
                    .toList();
        }
    }

    private void assertRefused(String why, String name) {
        String message =
                assertThrows(HuckException.StartFailed.class, () -> open(name)).getMessage();
        assertTrue(Objects.requireNonNull(message).contains(why), message);
    }

    @Test
    void logIsPurgedWithoutASnapshotAndARestartKeepsTheSessions() throws Exception {
        Node node = open("a");
        long session = ask(node, "RAFT", "SESSION", "OPEN").asLong();
        assertEquals(
                1, ask(node, "RAFT", "SESSION", "DO", session, 1, 1, "incr").asLong());
        fill(node).close();
        assertEquals(0, newestMachine().calls("snapshot"));
        assertTrue(segments("a").size() < WRITES / 8, segments("a").toString());

        node = open("a");
        assertEquals(
                1, ask(node, "RAFT", "SESSION", "DO", session, 1, 1, "incr").asLong());
        assertEquals(WRITES + 1, ask(node, "get").asLong());
        assertTrue(newestMachine().calls("incr") <= 8);
        assertEquals(0, newestMachine().calls("restore"));
    }

    @Test
    void joiningNodeGetsOneSnapshotEvenIfWritingItOutlastsManyIntervals() throws Exception {
        Node leader = fill(open("a"));
        FileBackedCounter source = newestMachine();
        CompletableFuture<Void> mayWrite = new CompletableFuture<>();
        source.beforeSnapshotWrite = mayWrite::join;
        Node joiner = joinAsLearner("b", leader);
        try {
            Await.until("a snapshot", () -> source.calls("snapshot") == 1);
            fill(leader);
        } finally {
            mayWrite.complete(null);
        }
        assertEquals(2 * WRITES + 1, ask(joiner, "incr").asLong());
        assertEquals(1, source.calls("snapshot"));
        assertEquals(1, newestMachine().calls("restore"));

        joiner.close();
        assertEquals(2 * WRITES + 1, ask(joinAsLearner("b", leader), "get").asLong());
        assertEquals(0, newestMachine().calls("restore"));
    }

    @Test
    void snapshotIsWrittenOnlyWhenAFollowerThatLacksPurgedEntriesAnswers() throws Exception {
        Node leader = open("a");
        FileBackedCounter source = newestMachine();
        Node follower = joinAsLearner("b", leader);
        assertEquals(1, ask(follower, "incr").asLong());
        follower.close();
        Await.until(
                "the follower's silence",
                () -> ask(leader, "CLUSTER", "NODES").asString().contains("fail"));
        fill(leader);
        assertEquals(0, source.calls("snapshot"));

        assertEquals(WRITES + 1, ask(joinAsLearner("b", leader), "get").asLong());
        assertEquals(1, source.calls("snapshot"));
    }

    @Test
    void snapshotThatRatisReceivedBeforeACrashIsInstalledAtTheNextStart() throws Exception {
        Node leader = fill(open("a"));
        Node joiner = joinAsLearner("b", leader);
        assertEquals(WRITES + 1, ask(joiner, "incr").asLong());
        joiner.close();
        FileUtils.deleteFully(folder.resolve("b/ratis/snapshots"));
        FileUtils.deleteFully(folder.resolve("b/ratis/state"));

        assertEquals(WRITES + 1, ask(joinAsLearner("b", leader), "get").asLong());
    }

    @Test
    void nodeRefusesToStartWithoutItsStateAndStartsOnceItIsBack() throws Exception {
        fill(open("a")).close();
        Path file = folder.resolve("a/ratis/state/counter");
        Files.move(file, folder.resolve("moved"));
        assertRefused("put the missing folder 'state'", "a");
        assertRefused("put the missing folder 'state'", "a");

        Files.move(folder.resolve("moved"), file, StandardCopyOption.REPLACE_EXISTING);
        assertEquals(WRITES, ask(open("a"), "get").asLong());
    }

    @Test
    void stateWithoutTheNodesIdentityIsRefusedAndKept() throws Exception {
        fill(open("a")).close();
        Files.move(folder.resolve("a/engine"), folder.resolve("moved"));
        assertRefused("the node's other files are missing", "a");

        Files.move(folder.resolve("moved"), folder.resolve("a/engine"));
        assertEquals(WRITES, ask(open("a"), "get").asLong());
    }

    @Test
    void nodeWhoseLogEndsBeforeItsCommitPointContinuesFromThatPoint() throws Exception {
        Node node = open("a");
        ask(node, "incr").orThrow();
        Path segment = segments("a").get(0);
        byte[] early = Files.readAllBytes(segment);
        fill(node).snapshot().toCompletableFuture().join();
        node.close();
        for (Path each : segments("a")) {
            Files.delete(each);
        }
        Files.write(segment, early);

        node = open("a");
        assertEquals(WRITES + 2, ask(node, "incr").asLong());
        node.close();
        assertEquals(WRITES + 2, ask(open("a"), "get").asLong());
    }

    @Test
    void invitedNodeDiscardsTheStateOfItsUnusedCluster() throws Exception {
        Node leader = open("a");
        assertEquals(1, ask(leader, "incr").asLong());
        Node unused = start("b", options -> options.joinsIfInvited(true));
        Await.until(
                "a commit",
                () -> !ask(unused, "get").isError() && newestMachine().calls("commit") > 1);

        CompletableFuture<?> added = leader.changeMembers(
                        MembershipChange.builder().addVoter(unused.address()).build())
                .toCompletableFuture();
        assertThrows(HuckException.Stopped.class, unused::awaitClose);
        Node member = open("b");
        added.join();
        assertEquals(2, ask(member, "incr").asLong());
    }

    @Test
    void backupsMoveTheStateBetweenTheEngines() throws Exception {
        Path first = backUp(fill(open("a")), "first");
        Node own = start("b", options -> options.engine("raft").restore(first));
        own.awaitLeader(RatisTestNodes.TIMEOUT);
        Path second = backUp(fill(own), "second");

        Node restored = start("c", options -> options.restore(second));
        assertEquals(2 * WRITES + 1, ask(restored, "incr").asLong());
        assertEquals(2 * WRITES + 2, ask(joinAsLearner("d", restored), "incr").asLong());
        nodes.forEach(Node::close);
        assertEquals(2 * WRITES + 2, ask(open("c"), "get").asLong());
        assertEquals(0, newestMachine().calls("restore"));
    }

    @Test
    void commandThatFailsHalfwayIsRolledBackAndLaterEntriesAreRedelivered() throws Exception {
        Node node = fill(open("a"));
        assertEquals(WRITES + 1, ask(node, "incr").asLong());
        assertTrue(ask(node, "incr", "fail").isError());
        Await.until("the rebuild", () -> !ask(node, "get").isError());
        assertEquals(WRITES + 2, ask(node, "incr").asLong());
    }

    @Test
    void failedCommitStopsTheNodeAndLosesNoAcknowledgedWrite() throws Exception {
        Node node = fill(open("a"));
        newestMachine().failsToCommit = true;
        long acknowledged = WRITES;
        while (!ask(node, "incr", PADDING).isError()) {
            acknowledged++;
        }
        assertThrows(HuckException.StorageFailed.class, node::awaitClose);
        assertTrue(ask(open("a"), "get").asLong() >= acknowledged);
    }

    @Test
    void stateIsClosedIfRatisCannotStart() throws Exception {
        int port = RatisMemberId.ratisPort(port("a"));
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertRefused("at port " + taken.getLocalPort(), "a");
        }
        assertEquals(1, newestMachine().calls("close"));
    }
}
