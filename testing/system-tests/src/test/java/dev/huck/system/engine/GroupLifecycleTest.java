package dev.huck.system.engine;

import static dev.huck.system.engine.GroupTestCalls.done;
import static dev.huck.system.engine.GroupTestCalls.failure;
import static dev.huck.system.engine.GroupTestCalls.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.harness.FileBackedCounter;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how groups are created, moved and repaired while nodes stop and return. Each test has its own cluster. */
@Tag("long")
class GroupLifecycleTest {
    private final CountDownLatch stalled = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicBoolean isBroken = new AtomicBoolean();

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(4, CloneMachine::new).options(this::configure);

    private void configure(Options.Builder options) {
        options.heartbeat(Duration.ofMillis(100))
                .electionTimeoutMin(Duration.ofMillis(1500))
                .electionTimeoutMax(Duration.ofMillis(2000))
                .joinTimeout(Duration.ofSeconds(10))
                .kind("disk", FileBackedCounter::new)
                .kind("stalling", StallingMachine::new)
                .kind("fragile", () -> {
                    if (isBroken.get()) {
                        throw new NoClassDefFoundError("a library of the state machine");
                    }
                    return new FileBackedCounter();
                });
    }

    private final class StallingMachine implements Machine {
        private final CommandTable commands = CommandTable.builder()
                .write("incr", Arity.arity(0), (context, command, reply) -> reply.integer(1))
                .write("stall", Arity.arity(1), (context, command, reply) -> {
                    stallOn(command.string(0));
                    reply.ok();
                })
                .build();

        @Override
        public void command(Applier applier, Command command) {
            commands.dispatch(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    /** Blocks the calling thread if it belongs to the node with this address. */
    private void stallOn(String address) {
        if (Thread.currentThread().getName().endsWith(address)) {
            stalled.countDown();
            try {
                released.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Groups groups(int node) {
        return cluster.node(node).groups();
    }

    private void create(String name, String kind, int... nodes) throws Exception {
        done(groups(0).create(name, kind, ids(cluster, nodes)));
    }

    private Result send(int node, String group, String command) throws Exception {
        try (Client client = groups(node).client(group)) {
            return done(client.send(command));
        }
    }

    /** Waits until a counter can be read, which may take an election, and checks its value. */
    private void assertCount(long expected, int node, String group) throws Exception {
        assertEquals(expected, Await.<Long>value("the count of " + group, () -> {
            Result reply = send(node, group, "get");
            return reply instanceof Result.Int ? reply.asLong() : null;
        }));
    }

    private List<Path> folders(int node) throws IOException {
        try (Stream<Path> list = Files.list(cluster.directory(node).resolve("groups"))) {
            return list.toList();
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Waits until a node has another replica than the given one, and that replica votes. */
    private void awaitReplaced(int node, String group, long storeId) throws Exception {
        Await.until(
                "a new replica",
                () -> groups(node)
                        .replica(group)
                        .map(Node::status)
                        .filter(status -> status.storeId() != storeId
                                && status.members().stream()
                                        .anyMatch(each -> each.storeId() == status.storeId() && each.voter())
                                && status.members().stream().noneMatch(each -> each.storeId() == storeId))
                        .isPresent());
    }

    private static List<String> rolesAndTerms(List<Node> replicas) {
        return replicas.stream()
                .map(Node::status)
                .map(status -> status.role() + " " + status.term())
                .toList();
    }

    private long storeId(int node, String group) {
        return groups(node).replica(group).orElseThrow().status().storeId();
    }

    @Test
    void badRequestsAreRefusedAndABrokenKindStopsNoNode() throws Exception {
        assertTrue(failure(groups(1).create("a/b", "disk", 1)).startsWith("ERR the name of a group must have"));
        assertTrue(failure(groups(1).create("a", "none", 1)).contains("no state machine of the kind 'none'"));
        assertTrue(failure(groups(1).create("a", "disk", 5)).startsWith("ERR a group can have 1 to 4 replicas"));
        assertTrue(failure(groups(1).drop("a")).startsWith("NOTFOUND "));
        done(groups(1).rebalance());
        assertFalse(Files.exists(cluster.directory(1).resolve("groups")));

        create("works", "fragile", 0);
        isBroken.set(true);
        assertEquals(1, send(3, "works", "incr").asLong(), "a node without a replica needs no state machine");
        assertTrue(failure(groups(1).create("a", "fragile", 2)).contains("was not created"));
        isBroken.set(false);
        done(groups(1).create("a", "fragile", 4));
    }

    @Test
    void nodeIsRemovedOnlyAfterItIsDrainedWhichWorksWhileItIsDown() throws Exception {
        create("a", "disk", 0, 1, 3);
        create("alone", "disk", 3);
        assertEquals(1, send(2, "a", "incr").asLong());
        String dead = ids(cluster, 3).get(0);
        cluster.kill(3);
        assertTrue(failure(cluster.node(0).removeMember(dead)).contains("run RAFT GROUP DRAIN " + dead));
        assertTrue(failure(groups(1).create("b", "disk", List.of(dead))).contains("does not respond"));
        assertTrue(failure(groups(1).drain(dead)).contains("have no quorum: alone."));
        done(groups(1).drop("alone"));
        done(groups(1).drain(dead));
        done(cluster.node(cluster.leader()).removeMember(dead));
        assertTrue(groups(2).replica("a").isPresent());
        assertCount(1, 2, "a");
    }

    @Test
    void cancelledRebalancingCanBeRunAgain() throws Exception {
        done(groups(0).create("first", "disk", 1));
        done(groups(0).drop("first"));
        for (String empty : ids(cluster, 2, 3)) {
            done(groups(0).drain(empty));
        }
        for (int i = 0; i < 4; i++) {
            done(groups(0).create("g" + i, "disk", 2));
            assertEquals(1, send(0, "g" + i, "incr").asLong());
        }
        done(groups(0).cancel());
        CompletionStage<Void> first = groups(0).rebalance();
        Await.until("rebalancing to begin", () -> groups(1).placement().isRebalancing());
        done(groups(1).cancel());
        assertEquals("ERR rebalancing was cancelled", failure(first));
        done(groups(2).rebalance());
        assertEquals(
                List.of(2, 2, 2, 2),
                groups(2).placement().nodes().stream()
                        .map(GroupPlacement.NodeLoad::replicas)
                        .toList());
        for (int i = 0; i < 4; i++) {
            int node = i;
            assertCount(1, 3, "g" + i);
            Await.until("the old folders to be deleted", () -> folders(node).size() == 2);
        }
    }

    @Test
    void replicaIsReplacedWhenItsFolderOrItsNodesDirectoryIsLost() throws Exception {
        create("a", "disk", 0, 1, 3);
        assertEquals(1, send(3, "a", "incr").asLong());
        long first = storeId(3, "a");
        cluster.node(3).close();
        delete(folders(3).get(0));
        cluster.restart(3);
        awaitReplaced(3, "a", first);
        assertCount(1, 3, "a");

        long second = storeId(3, "a");
        Options.Builder options = Options.builder()
                .id(ids(cluster, 3).get(0))
                .address(cluster.node(3).address())
                .directory(cluster.directory(3))
                .join(cluster.node(0).address())
                .readmit(true);
        configure(options);
        cluster.kill(3);
        delete(cluster.directory(3));
        try (Node readmitted = Node.open(options.build(), CloneMachine::new)) {
            Await.until(
                    "a new replica",
                    () -> readmitted
                            .groups()
                            .replica("a")
                            .map(Node::status)
                            .filter(status -> status.members().stream()
                                    .anyMatch(each -> each.storeId() == status.storeId() && each.voter()))
                            .filter(status -> status.members().stream().noneMatch(each -> each.storeId() == second))
                            .isPresent());
        }
    }

    @Test
    void groupServesWhileTheDefaultGroupHasNoQuorum() throws Exception {
        create("a", "disk", 1);
        cluster.kill(2);
        cluster.kill(3);
        Await.until(
                "the leader to step down",
                () -> IntStream.of(0, 1)
                        .allMatch(node -> cluster.node(node).status().leader().isEmpty()));
        assertEquals(1, send(1, "a", "incr").asLong());
        try (RespTestClient client = GroupTestCalls.connect(cluster, 0, "a")) {
            assertEquals(2L, client.call("INCR"));
        }
        assertTrue(failure(groups(0).drop("a")).startsWith("CLUSTERDOWN "));
    }

    @Test
    void stalledStateMachineCausesNoElectionInTheGroupsThatShareItsThread() throws Exception {
        List<String> names = IntStream.range(0, 18).mapToObj(i -> "g" + i).toList();
        for (String name : names) {
            create(name, "stalling", 0, 1);
        }
        List<Node> others = names.stream()
                .skip(1)
                .map(name -> groups(0).replica(name).orElseThrow())
                .toList();
        List<String> before = rolesAndTerms(others);
        List<Client> clients = names.stream().map(groups(0)::client).toList();
        List<CompletionStage<Result>> writes = new ArrayList<>();
        try {
            assertEquals(1, done(clients.get(0).send("incr")).asLong());
            var unused = clients.get(0).send("stall", cluster.node(0).address());
            assertTrue(stalled.await(30, TimeUnit.SECONDS));
            // Another node's clients make entries wait for the stalled thread.
            for (String name : names.subList(1, names.size())) {
                writes.add(groups(2).client(name).send("incr"));
            }
            Node culprit = groups(0).replica("g0").orElseThrow();
            Await.until(
                    "the stalled leader to step down", () -> culprit.status().role() != Role.LEADER);
            Thread.sleep(3000); // Longer than an election timeout, in which no other group may hold an election.
            assertEquals(before, rolesAndTerms(others));
        } finally {
            released.countDown();
        }
        for (CompletionStage<Result> write : writes) {
            assertEquals(1, done(write).asLong());
        }
    }

    @Test
    void stoppingNodeHandsOverItsGroupsAndAnswersItsOwnClients() throws Exception {
        create("a", "disk", 1, 2, 3);
        create("alone", "disk", 1);
        assertEquals(1, send(0, "alone", "incr").asLong());
        Client local = groups(1).client("a");
        assertEquals(1, done(local.send("incr")).asLong());
        try (RespTestClient client = GroupTestCalls.connect(cluster, 0, "a")) {
            CompletableFuture<Void> closed = CompletableFuture.runAsync(cluster.node(1)::close);
            long count = 1;
            while (!closed.isDone()) {
                assertEquals(++count, client.call("INCR"));
            }
            assertTrue(done(local.send("incr")) instanceof Result.Error);
            assertTrue(send(1, "a", "incr") instanceof Result.Error);
            assertTrue(failure(groups(1).drop("a")).contains("stop"));
            cluster.restart(1);
            assertCount(count, 1, "a");
            assertCount(1, 0, "alone");
        }
    }
}
