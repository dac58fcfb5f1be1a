package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.FileBackedCounter;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests real nodes whose state machine keeps its state on disk. */
@Tag("ci")
class DiskStateTest {
    /** So many padded writes fill several snapshot intervals. */
    private static final int WRITES = 100;

    private static final String PADDING = "x".repeat(4096);

    @TempDir
    Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private final List<FileBackedCounter> machines = new ArrayList<>();
    private final Map<String, Integer> ports = new HashMap<>();

    @AfterEach
    void closeNodes() {
        nodes.forEach(Node::close);
    }

    private Options.Builder options(String name) {
        return Options.builder()
                .address("127.0.0.1:" + ports.computeIfAbsent(name, unused -> Ports.free()))
                .directory(folder.resolve(name))
                .heartbeat(Duration.ofMillis(50))
                .snapshotEveryBytes(64 << 10)
                .logTailBytes(0);
    }

    private Node open(String name) throws InterruptedException {
        return open(name, options -> options);
    }

    private Node open(String name, UnaryOperator<Options.Builder> change) throws InterruptedException {
        Node node = Node.open(change.apply(options(name)).build(), () -> {
            machines.add(new FileBackedCounter());
            return newestMachine();
        });
        nodes.add(node);
        assertTrue(node.awaitLeader(Duration.ofSeconds(30)).isPresent());
        return node;
    }

    private FileBackedCounter newestMachine() {
        return machines.get(machines.size() - 1);
    }

    private static Result ask(Node node, String name, Object... arguments) {
        try (Client client = node.client()) {
            return client.send(name, arguments).toCompletableFuture().join();
        }
    }

    /** Opens a node, and writes until its log has been compacted. */
    private Node openAndFill(String name) throws InterruptedException {
        Node node = open(name);
        for (int i = 0; i < WRITES; i++) {
            ask(node, "incr", PADDING).orThrow();
        }
        return node;
    }

    private static long retention(Node node) {
        List<Result> fields = ((Result.Array) ask(node, "RAFT", "FEED", "INFO").orThrow()).elements();
        assertEquals("retention-bytes", fields.get(8).asString());
        return fields.get(9).asLong();
    }

    @Test
    void feedRetainsOnlyWhatACommitCanCopy() throws Exception {
        Node node = open("a");
        assertEquals(4 << 20, retention(node));
        long allowedInHeap = Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 4);
        Result refusal = ask(node, "RAFT", "FEED", "RETAIN", allowedInHeap);
        assertTrue(refusal.toString().contains("a state on disk"), refusal::toString);

        ask(node, "RAFT", "FEED", "RETAIN", 1 << 20).orThrow();
        backUp(node);
        node.close();
        assertEquals(1 << 20, retention(open("a")));
    }

    private Path backUp(Node node) throws IOException {
        String id = ((Result.Array) ask(node, "RAFT", "SNAPSHOT", "NOW").orThrow())
                .elements()
                .get(1)
                .asString();
        return Files.copy(Path.of(ask(node, "RAFT", "SNAPSHOT", "FILE", id).asString()), folder.resolve("backup"));
    }

    private static void assertContains(String expected, Exception thrown) {
        assertTrue(thrown.getMessage().contains(expected), thrown.getMessage());
    }

    @Test
    void restartReplaysOnlyTheEntriesAfterTheLastCommitAndKeepsTheSessions() throws Exception {
        Node node = open("a");
        long session = ask(node, "RAFT", "SESSION", "OPEN").asLong();
        assertEquals(
                1, ask(node, "RAFT", "SESSION", "DO", session, 1, 1, "incr").asLong());
        for (int i = 0; i < WRITES; i++) {
            ask(node, "incr", PADDING).orThrow();
        }
        node.close();
        FileBackedCounter first = newestMachine();
        assertEquals(List.of(1, 1, 0), List.of(first.calls("open"), first.calls("close"), first.calls("snapshot")));

        node = open("a");
        assertEquals(
                1, ask(node, "RAFT", "SESSION", "DO", session, 1, 1, "incr").asLong());
        assertEquals(WRITES + 1, ask(node, "get").asLong());
        assertTrue(
                newestMachine().calls("incr") <= 8,
                "replayed " + newestMachine().calls("incr"));
        assertEquals(0, newestMachine().calls("restore"));
        assertEquals(2, machines.size());
    }

    @Test
    void joiningNodeGetsASnapshotThatIsWrittenOnDemand() throws Exception {
        Node leader = openAndFill("a");
        FileBackedCounter source = newestMachine();
        assertEquals(0, source.calls("snapshot"));
        Node joiner = open("b", options -> options.join(leader.address()).learner(true));
        assertEquals(WRITES, ask(joiner, "get").asLong());
        assertEquals(1, source.calls("snapshot"));
        assertEquals(1, newestMachine().calls("restore"));

        joiner.close();
        assertEquals(WRITES, ask(open("b"), "get").asLong());
        assertEquals(0, newestMachine().calls("restore"));
    }

    @Test
    void followerWhoseStateWasDeletedGetsItFromTheLeader() throws Exception {
        Node leader = open("a");
        Node follower = open("b", options -> options.join(leader.address()).learner(true));
        for (int i = 0; i < WRITES; i++) {
            ask(follower, "incr", PADDING).orThrow();
        }
        follower.close();
        Files.move(folder.resolve("b/state"), folder.resolve("moved"));
        Node again = open("b");
        Await.until("the state", () -> ask(again, "get").equals(ask(leader, "get")));
        assertEquals(1, newestMachine().calls("restore"));
    }

    @Test
    void onlyNodeRefusesToStartWithoutItsStateAndStartsOnceItIsBack() throws Exception {
        openAndFill("a").close();
        Path file = folder.resolve("a/state/counter");
        Files.move(file, folder.resolve("moved"));
        assertThrows(HuckException.class, () -> open("a"));
        assertEquals(1, newestMachine().calls("close"));
        Files.move(folder.resolve("moved"), file, StandardCopyOption.REPLACE_EXISTING);
        assertEquals(WRITES, ask(open("a"), "get").asLong());
    }

    @Test
    void stateWithoutTheNodesOtherFilesIsRefusedAndKept() throws Exception {
        openAndFill("a").close();
        Files.createDirectory(folder.resolve("b"));
        Files.move(folder.resolve("a/state"), folder.resolve("b/state"));
        assertContains("the node's other files are missing", assertThrows(HuckException.class, () -> open("b")));
        Files.move(folder.resolve("b/state"), folder.resolve("a/state"));
        assertEquals(WRITES, ask(open("a"), "get").asLong());
    }

    @Test
    void backupDoesNotReplaceTheStateOfANodeWhoseNodeFileIsEmpty() throws Exception {
        Node node = openAndFill("a");
        Path backup = backUp(node);
        node.close();
        byte[] state = Files.readAllBytes(folder.resolve("a/state/counter"));
        Files.write(folder.resolve("a/node"), new byte[0]);

        assertThrows(HuckException.class, () -> open("a", options -> options.restore(backup)));
        assertArrayEquals(state, Files.readAllBytes(folder.resolve("a/state/counter")));
    }

    @Test
    void damagedCommitPointIsRefused() throws Exception {
        openAndFill("a").close();
        Path file = folder.resolve("a/state/counter");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 10] ^= 1;
        Files.write(file, bytes);
        assertContains("its commit point is damaged", assertThrows(HuckException.class, () -> open("a")));
    }

    @Test
    void backupStartsANewClusterButAMarkerDoesNot() throws Exception {
        Node node = openAndFill("a");
        node.close();
        node = open("a");
        Path marker;
        try (Stream<Path> files = Files.list(folder.resolve("a/snapshots"))) {
            marker = Files.copy(files.max(Path::compareTo).orElseThrow(), folder.resolve("marker"));
        }
        assertEquals(new Result.Array(List.of()), ask(node, "RAFT", "SNAPSHOT", "LIST"));
        assertContains(
                "has no data", assertThrows(HuckException.class, () -> open("c", options -> options.restore(marker))));

        Path backup = backUp(node);
        assertEquals(
                WRITES + 1,
                ask(open("b", options -> options.restore(backup)), "incr").asLong());
    }

    @Test
    void commandThatFailsHalfwayIsRolledBack() throws Exception {
        Node node = openAndFill("a");
        assertTrue(ask(node, "incr", "fail").isError());
        Await.until("the rebuild", () -> !ask(node, "get").isError());
        assertEquals(WRITES, ask(node, "get").asLong());
        assertEquals(1, machines.size());
    }

    @Test
    void failedCommitStopsTheNodeAndLosesNoAcknowledgedWrite() throws Exception {
        Node node = openAndFill("a");
        newestMachine().failsToCommit = true;
        long acknowledged = WRITES;
        while (!ask(node, "incr", PADDING).isError()) {
            acknowledged++;
        }
        assertContains("No space left on device", assertThrows(HuckException.StorageFailed.class, node::awaitClose));
        assertEquals(1, newestMachine().calls("close"));
        assertTrue(ask(open("a"), "get").asLong() >= acknowledged);
    }

    @Test
    void forcedConfigurationKeepsTheState() throws Exception {
        openAndFill("a").close();
        try (NodeDirectory directory = NodeDirectory.open(folder.resolve("a"))) {
            directory.forceConfiguration().carryOut();
        }
        assertEquals(WRITES + 1, ask(open("a"), "incr").asLong());
    }

    @Test
    void programWithItsStateInTheHeapRefusesTheDirectory() throws Exception {
        openAndFill("a").close();
        assertContains(
                "has no data, because the state was on disk",
                assertThrows(
                        HuckException.class, () -> Node.open(options("a").build(), TicketCounterMachine::machine)));
    }
}
