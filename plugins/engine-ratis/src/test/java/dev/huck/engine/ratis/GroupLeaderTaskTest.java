package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.LeaderTaskTest.Counter;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Options.Builder#whileLeader} with real nodes of both engines. */
class GroupLeaderTaskTest {
    @TempDir
    Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private final List<Options> options = new ArrayList<>();
    /** Each running task, as its kind, its group, its node, and the count that it has found in the group. */
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    @AfterEach
    void close() {
        nodes.parallelStream().forEach(Node::close);
    }

    @Test
    void taskOfAnUnknownKindIsRefused() {
        Options.Builder builder = Options.builder().whileLeader("stok", group -> (client, term) -> {});
        String message =
                assertThrows(HuckException.StartFailed.class, builder::build).getMessage();
        assertTrue(String.valueOf(message).contains("unknown kind 'stok'"), message);
    }

    @Test
    @Tag("ci")
    void taskFollowsItsGroup() throws Exception {
        createMoveRestartAndDrop("raft");
    }

    @Test
    @Tag("long")
    void taskFollowsItsRatisGroup() throws Exception {
        createMoveRestartAndDrop("ratis");
    }

    private void createMoveRestartAndDrop(String engine) throws Exception {
        start(engine);
        Groups groups = nodes.get(0).groups();
        get(groups.create("a", "counter", List.of("n0")));
        get(groups.create("b", "default", List.of("n0")));
        expect("counter a n0 0", "default b n0 0");
        await(() -> running.stream().anyMatch(run -> run.startsWith("default default ")), running::toString);
        assertEquals(2, supervisors(), "one for each node");

        get(groups.client("a").send("add"));
        get(groups.place("a", List.of("n1")));
        expect("counter a n1 1", "default b n0 0");

        nodes.get(1).close();
        assertTrue(running.stream().noneMatch(run -> run.contains(" n1 ")), "close waits for the tasks");
        nodes.set(1, Node.open(options.get(1), Counter::machine));
        expect("counter a n1 1", "default b n0 0");

        get(nodes.get(0).client().send("barrier"));
        get(groups.drop("a"));
        expect("default b n0 0");
        get(groups.create("a", "counter", List.of("n0")));
        expect("counter a n0 0", "default b n0 0");

        close();
        await(() -> supervisors() == 0, () -> "a supervisor is left");
    }

    private static long supervisors() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("huck-leader-task-supervisor"))
                .count();
    }

    private void start(String engine) throws Exception {
        for (String id : List.of("n0", "n1")) {
            Options.Builder each = RatisTestNodes.options(folder.resolve(id))
                    .engine(engine)
                    .id(id)
                    .maxCommandBytes(1 << 20)
                    .heartbeat(Duration.ofMillis(50))
                    .electionTimeoutMin(Duration.ofSeconds(1))
                    .electionTimeoutMax(Duration.ofSeconds(2))
                    .kind("counter", Counter::machine)
                    .whileLeader("counter", group -> task("counter " + group + " " + id))
                    .whileLeader("default", group -> task("default " + group + " " + id));
            if (!nodes.isEmpty()) {
                each.join(nodes.get(0).address());
            }
            options.add(each.build());
            nodes.add(Node.open(each.build(), Counter::machine));
            await(
                    () -> nodes.stream().allMatch(node -> RatisTestNodes.voters(node) == nodes.size()),
                    () -> id + " has not joined");
            get(nodes.get(0).client().send("barrier"));
        }
    }

    private LeaderTask task(String name) {
        return (client, term) -> {
            String run = name + " " + get(client.send("count")).asLong();
            running.add(run);
            try {
                new CountDownLatch(1).await();
            } finally {
                running.remove(run);
            }
        };
    }

    /** Waits until exactly these tasks run, apart from that of the default group. */
    private void expect(String... runs) throws InterruptedException {
        await(
                () -> running.stream()
                        .filter(run -> !run.startsWith("default default "))
                        .sorted()
                        .toList()
                        .equals(List.of(runs)),
                running::toString);
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void await(BooleanSupplier condition, Supplier<String> problem) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, problem);
            Thread.sleep(5);
        }
    }
}
