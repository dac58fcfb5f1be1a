package dev.huck.engine.ratis;

import static dev.huck.engine.ratis.RatisTestNodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.Machines;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.admin.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link Node#whileLeader} with real nodes of both engines. */
class LeaderTaskTest {
    @TempDir
    Path folder;

    private final List<Node> nodes = new ArrayList<>();
    private final List<Options> options = new ArrayList<>();
    private final BlockingQueue<Run> runs = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();

    /** A run that outlives its interruption until the test releases it, as a slow task would. */
    private record Run(
            Node node,
            Client client,
            long term,
            long countAtStart,
            CompletableFuture<Boolean> interrupted,
            CompletableFuture<Boolean> released) {}

    interface Adder {
        @Write
        CompletionStage<Long> add();
    }

    static final class Counter {
        long count;

        static Machine machine() {
            return Machines.json(
                    new Counter(),
                    commands -> commands.write("add", (state, context, command) -> ++state.count)
                            .read("count", (state, context, command) -> state.count)
                            .write("term", (state, context, command) -> context.term())
                            .prepared("prepare", (caller, command) -> Command.of("add")));
        }
    }

    @AfterEach
    void close() {
        testEnded.complete(true);
        PartitionedTransportProvider.ISOLATED.clear();
        nodes.parallelStream().forEach(Node::close);
    }

    @Test
    @Tag("ci")
    void formerLeadersWritesAreRefusedEvenIfItLeadsAgain() throws Exception {
        transferLeadershipAndBack("raft");
    }

    @Test
    @Tag("long")
    void formerRatisLeadersWritesAreRefusedEvenIfItLeadsAgain() throws Exception {
        transferLeadershipAndBack("ratis");
    }

    private void transferLeadershipAndBack(String engine) throws Exception {
        Run first = start(engine, 2);
        assertEquals(1, get(first.client.send("add")).asLong());
        assertEquals(2, get(first.client.send("prepare")).asLong());

        Node other = nodes.get(1 - nodes.indexOf(first.node));
        get(first.node.transferLeadership(other.address()));
        get(first.interrupted);
        Run second = nextRun();
        assertEquals(other, second.node);
        assertTrue(second.term > first.term);
        assertEquals(2, second.countAtStart);
        assertFenced(first);

        get(other.transferLeadership(first.node.address()));
        assertEquals(3, RatisTestNodes.sendCommand(first.node, "add"));
        assertFenced(first);
        assertTrue(runs.isEmpty(), "a run has started before the previous run on its node has ended");

        first.released.complete(true);
        Run third = nextRun();
        assertTrue(third.term > second.term);
        assertEquals(4, get(third.client.send("add")).asLong());
    }

    @Test
    @Tag("long")
    void isolatedLeaderIsInterruptedAndItsWritesAreLost() throws Exception {
        Run first = start("raft", 3);
        PartitionedTransportProvider.ISOLATED.add(first.node.address());
        CompletionStage<Answer> pending = first.client.ask(Command.of("add"));
        get(first.interrupted);
        Run second = nextRun();
        assertTrue(second.term > first.term);
        CompletionStage<Answer> late = first.client.ask(Command.of("add"));

        PartitionedTransportProvider.ISOLATED.clear();
        assertTrue(get(pending).result().isError());
        assertEquals(Answer.Outcome.REFUSED, get(late).outcome());
        assertFenced(first);
        assertEquals(1, get(second.client.send("add")).asLong());
    }

    /** With Ratis, the second write waits in this node until the first write is committed in the next term. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    @Tag("long")
    void writeThatWaitsForAMajorityIsNotAppendedInALaterTerm(String engine) throws Exception {
        Run first = start(engine, 2);
        int follower = 1 - nodes.indexOf(first.node);
        get(first.client.send("add"));
        nodes.get(follower).close();
        long before = first.node.status().lastIndex();
        CompletionStage<Answer> appended = first.client.ask(Command.of("add"));
        await(() -> first.node.status().lastIndex() > before);
        CompletionStage<Answer> waiting = first.client.ask(Command.of("add"));
        get(first.interrupted);
        long lastIndexOfTerm = first.node.status().lastIndex();

        nodes.set(follower, Node.open(options.get(follower), Counter::machine));
        get(appended);
        get(waiting);
        assertTrue(first.client.lastIndex() <= lastIndexOfTerm, "a write was appended after the term had ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    @Tag("long")
    void taskSeesTheReplayedLogAndEndsBeforeItsNodeIsClosed(String engine) throws Exception {
        Run first = start(engine, 1);
        for (int i = 0; i < 200; i++) {
            get(first.client.send("add"));
        }
        first.released.complete(true);
        first.node.close();
        assertTrue(first.interrupted.isDone());

        open(options.get(0));
        Run second = nextRun();
        assertEquals(200, second.countAtStart);
        assertTrue(second.term > first.term);
        assertFalse(second.interrupted.isDone());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "ratis"})
    @Tag("long")
    void writesThatRaceWithTransfersRunOnlyInTheirTasksTerm(String engine) throws Exception {
        Run run = start(engine, 2);
        int executed = 0;
        for (int transfer = 0; transfer < 20; transfer++) {
            Node other = nodes.get(1 - nodes.indexOf(run.node));
            executed += get(run.client.send("term")).isError() ? 0 : 1;
            CompletableFuture<Void> transferred =
                    run.node.transferLeadership(other.address()).toCompletableFuture();
            for (boolean isLast = false; !isLast; ) {
                isLast = transferred.isDone();
                List<CompletionStage<Result>> replies = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    replies.add(run.client.send("term"));
                }
                for (CompletionStage<Result> reply : replies) {
                    Result result = get(reply);
                    assertTrue(result.isError() || result.asLong() == run.term, result + " in term " + run.term);
                }
            }
            // Under load, a transfer may fail with or without ending the term.
            if (!transferred.isCompletedExceptionally() || run.node.status().term() != run.term) {
                run.released.complete(true);
                run = nextRun();
            }
        }
        assertTrue(executed > 10 && run.term > 10, executed + " writes were executed up to term " + run.term);
    }

    private static void assertFenced(Run run) throws Exception {
        Result refusal =
                new Result.Error("CLUSTERDOWN this node no longer leads in term " + run.term + "; nothing was done");
        for (String command : List.of("add", "prepare", "count")) {
            assertEquals(refusal, get(run.client.send(command)), command);
        }
        Adder proxy = run.client.as(Adder.class, Duration.ofDays(1));
        assertInstanceOf(
                HuckException.Busy.class,
                assertThrows(ExecutionException.class, () -> get(proxy.add())).getCause());
    }

    /** Starts a cluster with the task on each node, and returns the leader's run. */
    private Run start(String engine, int size) throws Exception {
        for (int number = 0; number < size; number++) {
            Options.Builder each = RatisTestNodes.options(folder.resolve("node" + number))
                    .engine(engine)
                    .transport("partitioned")
                    .heartbeat(Duration.ofMillis(50))
                    .electionTimeoutMin(Duration.ofSeconds(2))
                    .electionTimeoutMax(Duration.ofSeconds(3));
            if (number > 0) {
                each.join(nodes.get(0).address());
            }
            options.add(each.build());
            open(options.get(number));
            await(() -> nodes.stream().allMatch(node -> RatisTestNodes.voters(node) == nodes.size())
                    && nodes.get(0).status().role() == Role.LEADER);
            // The write commits the new configuration.
            get(nodes.get(0).client().send("barrier"));
        }
        return nextRun();
    }

    private void open(Options chosen) {
        Node node = Node.open(chosen, Counter::machine);
        nodes.add(node);
        node.whileLeader((client, term) -> {
            long count = get(client.send(Consistency.LOW, Command.of("count"))).asLong();
            Run run = new Run(node, client, term, count, new CompletableFuture<>(), new CompletableFuture<>());
            runs.add(run);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                run.interrupted.complete(true);
                CompletableFuture.anyOf(run.released, testEnded).join();
            }
        });
    }

    private Run nextRun() throws InterruptedException {
        Run run = runs.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(run, "no run has started");
        return run;
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, "the condition is still false");
            Thread.sleep(5);
        }
    }
}
