package dev.huck.engine.ratis;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.RatisNodeTest.CounterState;
import dev.huck.harness.FileBackedCounter;
import dev.huck.json.Machines;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests further groups on in-process nodes. */
@Tag("long")
class RatisGroupsTest {
    /** Larger than any log entry of these nodes. */
    private static final int LARGE_REPLY_BYTES = 7 << 20;

    @TempDir
    Path folder;

    private final Map<String, RatisNode> nodes = new TreeMap<>();
    private final Map<String, Integer> ports = new HashMap<>();

    @AfterEach
    void stopAll() {
        nodes.values().forEach(RatisNode::shutdown);
        nodes.values().forEach(Node::close);
        nodes.clear();
    }

    private RatisNode node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private void start(String id, boolean joins) {
        start(id, joins, options -> {});
    }

    private void start(String id, boolean joins, Consumer<Options.Builder> more) {
        Options.Builder options = RatisTestNodes.options(folder.resolve(id))
                .id(id)
                .address("127.0.0.1:" + ports.computeIfAbsent(id, unused -> FreeRatisPorts.next()))
                .electionTimeoutMin(Duration.ofSeconds(2))
                .electionTimeoutMax(Duration.ofSeconds(3))
                .maxCommandBytes(1 << 20)
                .kind("disk", FileBackedCounter::new)
                .kind("large", RatisGroupsTest::machineWithLargeReply);
        more.accept(options);
        if (joins) {
            options.join(node("a").address());
        }
        nodes.put(id, (RatisNode) Node.open(options.build(), CounterState::machine));
    }

    private static Machine machineWithLargeReply() {
        return Machines.json(
                new CounterState(),
                commands -> commands.read("large", (state, context, command) -> "x".repeat(LARGE_REPLY_BYTES)));
    }

    private void startCluster(String... ids) throws Exception {
        for (String id : ids) {
            start(id, !nodes.isEmpty());
            eventually("a vote", () -> RatisTestNodes.voters(node(id)) == nodes.size());
        }
    }

    /** Starts nodes that have been members, and waits until they know the groups. */
    private void restart(String... ids) throws Exception {
        Stream.of(ids).forEach(id -> start(id, false));
        for (String id : ids) {
            ask(id, "default", "count");
        }
    }

    private void kill(String id) {
        RatisNode killed = Objects.requireNonNull(nodes.remove(id));
        killed.asReplica().kill();
        killed.close();
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(RatisTestNodes.TIMEOUT.toSeconds(), SECONDS);
    }

    private static void eventually(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + RatisTestNodes.TIMEOUT.toNanos();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - end < 0, "waited in vain for " + what);
            Thread.sleep(50);
        }
    }

    private Result send(String id, String group, String command) throws Exception {
        try (Client client = node(id).groups().client(group)) {
            return await(client.send(command));
        }
    }

    private long ask(String id, String group, String command) throws Exception {
        return send(id, group, command).orThrow().asLong();
    }

    private NodeStatus status(String id, String group) {
        return node(id).groups().replica(group).orElseThrow().status();
    }

    private List<Path> replicaFolders(String id) throws IOException {
        try (Stream<Path> folders =
                Files.list(NodeIdentityFile.dataDirectory(folder.resolve(id)).resolve("groups"))) {
            return folders.toList();
        }
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void groupIsRelayedMovedDrainedDroppedAndCreatedAgain() throws Exception {
        startCluster("a", "b", "c");
        await(node("c").groups().create("orders", "default", List.of("a", "b")));
        long cluster = status("a", "orders").clusterId();
        assertEquals(cluster, status("b", "orders").clusterId());
        assertEquals(1, ask("a", "orders", "add"));
        assertEquals(2, ask("c", "orders", "add"));
        assertEquals(0, ask("c", "default", "count"));

        await(node("a").groups().place("orders", List.of("b", "c")));
        assertEquals(3, ask("a", "orders", "add"));
        eventually("the deletion", () -> replicaFolders("a").isEmpty());

        await(node("a").groups().drain("b"));
        assertEquals(4, ask("b", "orders", "add"));
        assertEquals(4, ask("a", "orders", "count"));
        // The node a has had the group before, so it must not have replayed the configurations in which it voted.
        assertTrue(status("a", "orders").snapshotIndex() > 0);

        await(node("b").groups().drop("orders"));
        await(node("b").groups().create("orders", "default", 2));
        assertEquals(1, ask("b", "orders", "add"));
        assertNotEquals(cluster, status("a", "orders").clusterId());
    }

    @Test
    void sixteenGroupsSurviveAKillAStopAndARestartOfAllNodes() throws Exception {
        startCluster("a", "b", "c");
        List<String> groups = IntStream.range(0, 16).mapToObj(i -> "g" + i).toList();
        for (CompletionStage<Void> created : groups.stream()
                .map(group -> node("a").groups().create(group, "default", 3))
                .toList()) {
            await(created);
        }
        for (String group : groups) {
            assertEquals(1, ask("b", group, "add"));
        }

        kill("c");
        for (String group : groups) {
            assertEquals(2, ask("b", group, "add"));
        }
        await(node("b").groups().create("late", "default", 2));
        restart("c");
        for (String group : groups) {
            assertEquals(2, ask("c", group, "count"));
        }

        Objects.requireNonNull(nodes.remove("a")).close();
        for (String group : groups) {
            assertTrue(
                    status("b", group).role() == Role.LEADER
                            || status("c", group).role() == Role.LEADER,
                    group + " was not handed over");
        }

        stopAll();
        restart("a", "b", "c");
        for (String group : groups) {
            assertEquals(3, ask("a", group, "add"));
        }

        start("d", true);
        eventually("the fourth node", () -> RatisTestNodes.voters(node("a")) == 4);
        assertEquals(4, ask("d", "g0", "add"));
    }

    @Test
    void restartedNodeWaitsForTheGroupsAsLongAsItsElectionsTake() throws Exception {
        // No election can end within twice the default election timeout.
        Consumer<Options.Builder> slow =
                options -> options.electionTimeoutMin(Duration.ofSeconds(5)).electionTimeoutMax(Duration.ofSeconds(10));
        startCluster("a", "b");
        await(node("a").groups().create("orders", "default", 2));
        assertEquals(1, ask("a", "orders", "add"));
        kill("a");
        kill("b");

        start("b", false, slow);
        start("a", false, slow);
        assertEquals(1, ask("a", "orders", "count"));
    }

    @Test
    void replicaThatHasLostItsLogIsRemovedBeforeItsNodeJoinsAgain() throws Exception {
        startCluster("a", "b", "c");
        await(node("a").groups().create("orders", "disk", 3));
        assertEquals(1, ask("c", "orders", "incr"));
        kill("c");
        Path lost = replicaFolders("c").get(0);
        delete(lost.resolve(RatisServer.LOG_FOLDER));

        restart("c");
        eventually("a new replica", () -> Files.notExists(lost));
        eventually(
                "its promotion",
                () -> node("c").groups().list().stream().allMatch(group -> group.state() == GroupInfo.State.READY));
        kill("a");
        assertEquals(2, ask("c", "orders", "incr"));

        stopAll();
        restart("b", "c");
        assertEquals(2, ask("c", "orders", "get"));
    }

    @Test
    void nodeThatIsDownIsDrainedAndDeletesItsReplicaWhenItReturns() throws Exception {
        startCluster("a", "b", "c", "d");
        await(node("a").groups().create("orders", "large", List.of("a", "b", "c")));
        kill("c");
        assertEquals(
                LARGE_REPLY_BYTES,
                send("d", "orders", "large").orThrow().asString().length());

        await(node("b").groups().drain("c"));
        assertEquals(3, status("d", "orders").members().size());
        restart("c");
        eventually("the deletion", () -> replicaFolders("c").isEmpty());
    }

    @Test
    void newReplicaStartsInTheTermOfTheLastKnownLeader() throws Exception {
        startCluster("a", "b", "c");
        await(node("a").groups().create("orders", "default", List.of("a", "b")));
        long term = status("a", "orders").term();
        kill("b");

        // The group has no majority, so no leader contacts the new replica.
        CompletionStage<Void> placed = node("c").groups().place("orders", List.of("a", "b", "c"));
        eventually("the new replica", () -> node("c").groups().replica("orders").isPresent());
        assertEquals(Role.LEARNER, status("c", "orders").role());
        assertEquals(term, status("c", "orders").term());

        restart("b");
        await(placed);
    }

    @Test
    void nodeThatMissedTheFirstGroupMarksItsDirectoryWhenItReturns() throws Exception {
        startCluster("a", "b", "c");
        kill("c");
        await(node("b").groups().create("orders", "default", List.of("a")));
        Path file = folder.resolve("c").resolve("engine");
        assertFalse(Files.readAllLines(file).contains("groups"));

        restart("c");
        eventually("the mark", () -> Files.readAllLines(file).contains("groups"));
    }

    @Test
    void archivedGroupsAreRestoredAndRegainTheirReplicas() throws Exception {
        Path backups = folder.resolve("backups");
        start("a", false, options -> options.backupDirectory(backups));
        start("b", true);
        eventually("a vote", () -> RatisTestNodes.voters(node("b")) == 2);
        await(node("a").groups().create("heap", "default", 2));
        await(node("a").groups().create("disk", "disk", List.of("a")));
        eventually("three backups", () -> {
            try (Stream<Path> files = Files.walk(backups)) {
                return files.filter(file -> file.toString().endsWith(".backup"))
                                .map(Path::getParent)
                                .distinct()
                                .count()
                        == 3;
            } catch (UncheckedIOException renamedMeanwhile) {
                return false;
            }
        });
        assertEquals(1, ask("a", "heap", "add"));
        assertEquals(1, ask("a", "heap", "count"));
        assertEquals(1, ask("a", "disk", "incr"));
        stopAll();
        delete(folder.resolve("a"));

        start("a", false, options -> options.restore(backups));
        eventually(
                "both groups",
                () -> !send("a", "heap", "count").isError()
                        && !send("a", "disk", "get").isError());
        assertEquals(2, ask("a", "heap", "add"));
        assertEquals(2, ask("a", "disk", "incr"));
        start("c", true);
        eventually(
                "a second replica",
                () -> node("a").groups().list().stream()
                        .anyMatch(group ->
                                group.name().equals("heap") && group.voters().equals(List.of("a", "c"))));
        await(node("a").groups().place("heap", List.of("c")));
        assertEquals(2, ask("c", "heap", "count"));
    }

    @Test
    void droppedGroupsLeaveNoThreadsAndNoDirectMemory() throws Exception {
        startCluster("a", "b");
        createAndDrop();
        long threads = ManagementFactory.getThreadMXBean().getThreadCount();
        long bytes = directBytes();
        for (int round = 0; round < 4; round++) {
            createAndDrop();
        }
        // A thread or a buffer for each of the 32 replicas would exceed these margins, which are for pools that grow.
        eventually("threads to end", () -> ManagementFactory.getThreadMXBean().getThreadCount() < threads + 24);
        assertTrue(directBytes() - bytes < 32 << 20, "direct memory has grown by " + (directBytes() - bytes));
    }

    private void createAndDrop() throws Exception {
        List<String> groups = List.of("w", "x", "y", "z");
        for (CompletionStage<Void> created : groups.stream()
                .map(group -> node("a").groups().create(group, "default", 2))
                .toList()) {
            await(created);
        }
        for (String group : groups) {
            assertEquals(1, ask("b", group, "add"));
            await(node("a").groups().drop(group));
        }
        eventually(
                "the deletion",
                () -> replicaFolders("a").isEmpty() && replicaFolders("b").isEmpty());
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }

    /** Counts once more after a restore. */
    private record RestoreCountingMachine(Machine counter) implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            counter.command(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return counter.snapshot();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            counter.restore(in);
        }

        @Override
        public Optional<Command> afterBackup() {
            return Optional.of(Command.of("add"));
        }
    }

    @Test
    void groupThatIsRestoredOnItsFormerNodeRunsTheCommandAfterABackupOnce() throws Exception {
        Consumer<Options.Builder> kind =
                options -> options.kind("restored", () -> new RestoreCountingMachine(CounterState.machine()));
        start("a", false, kind);
        ask("a", "default", "count");
        await(node("a").groups().create("orders", "restored", List.of("a")));
        assertEquals(1, ask("a", "orders", "add"));
        try (Client client = node("a").client()) {
            Path backup = Path.of(await(client.send("raft", "group", "backup")).asString());
            await(node("a").groups().restore("orders", GroupRestore.from(backup).replacing()));
        }
        assertEquals(2, ask("a", "orders", "count"));

        kill("a");
        start("a", false, kind);
        assertEquals(3, ask("a", "orders", "add"));
    }
}
