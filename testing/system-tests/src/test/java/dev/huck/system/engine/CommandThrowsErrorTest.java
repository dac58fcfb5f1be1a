package dev.huck.system.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a command which throws an {@link Error} has the same outcome on all nodes, and that the cluster goes on. */
@Tag("ci")
class CommandThrowsErrorTest {
    /** A depth of recursion that overflows a normal stack even as compiled code, and fits the stack of a trial. */
    private static final int DEEP = 300_000;

    private static final byte[] TOPIC = {1};

    /** The state machine threads on which the command {@code fragile} fails. */
    private final Set<Thread> fragileThreads = ConcurrentHashMap.newKeySet();
    /** Whether the command {@code fragile} fails on every thread. */
    private volatile boolean isAlwaysFragile;

    /** Whether the command {@code unlinked} fails, with an error that only all members together may drop. */
    private volatile boolean isClassMissing;

    private volatile Thread lastReader = Thread.currentThread();
    private final AtomicInteger fragileFailures = new AtomicInteger();
    private final AtomicInteger tickFailures = new AtomicInteger();
    private final AtomicInteger blockedExecutions = new AtomicInteger();
    private TestCluster cluster = TestCluster.of(1, LetterMachine::new);

    /** Each write appends its first argument to a text, and only then may fail. Ticks fail while it ends with "!". */
    private final class LetterMachine implements Machine {
        private String letters = "";

        @Override
        public void command(Applier applier, Command command) {
            if (command.name().equals("letters")) {
                applier.read(
                        context -> {
                            lastReader = Thread.currentThread();
                            return letters;
                        },
                        Reply::text);
                return;
            }
            if (command.name().equals("block")) {
                applier.writeOrWait((context, blocked, reply) -> blockThenFail(context), command);
                return;
            }
            applier.write(
                    context -> {
                        letters += command.string(0);
                        context.signal(TOPIC);
                        if (command.name().equals("recurse")) {
                            assertEquals(command.integer(1), depth(command.integer(1)));
                        } else if (command.name().equals("fragile")
                                && (isAlwaysFragile || fragileThreads.contains(Thread.currentThread()))) {
                            fragileFailures.incrementAndGet();
                            throw new AssertionError("planned");
                        } else if (command.name().equals("unlinked") && isClassMissing) {
                            fragileFailures.incrementAndGet();
                            throw new NoClassDefFoundError("planned");
                        }
                        return letters;
                    },
                    Reply::text);
        }

        private void blockThenFail(WriteContext context) {
            if (context.hasWaited()) {
                letters += "X";
                throw new AssertionError("planned");
            }
            assertTrue(context.await(Duration.ofMinutes(1), TOPIC));
            blockedExecutions.incrementAndGet();
        }

        @Override
        public long nextTick() {
            return letters.endsWith("!") ? 0 : Long.MAX_VALUE;
        }

        @Override
        public void tick(WriteContext context) {
            letters += "T";
            tickFailures.incrementAndGet();
            throw new AssertionError("planned");
        }

        @Override
        public Snapshot snapshot() {
            String captured = letters;
            return out -> out.writeUTF(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            letters = in.readUTF();
        }
    }

    private static long depth(long remaining) {
        return remaining == 0 ? 0 : 1 + depth(remaining - 1);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void commandThatFailsEverywhereIsDroppedAndItsNeighboursAreAnswered(int nodes) {
        start(nodes, options -> {});
        Client client = cluster.node(cluster.leader()).client();
        isAlwaysFragile = true;
        List<CompletableFuture<Result>> replies = Stream.of(
                        Command.of("add", "a"),
                        Command.of("add", "b"),
                        Command.of("recurse", "X", DEEP),
                        Command.of("add", "c"),
                        Command.of("fragile", "Y"),
                        Command.of("add", "d"))
                .map(command -> client.send(command).toCompletableFuture())
                .toList();
        assertDropped(replies.get(2).join());
        assertDropped(replies.get(4).join());
        assertEquals("ab", replies.get(1).join().asString());
        assertEquals("abc", replies.get(3).join().asString());
        assertEquals("abcd", replies.get(5).join().asString());
        awaitLetters("abcd", nodes);
        restartAll(nodes);
        awaitLetters("abcd", nodes);
    }

    @Test
    void droppedCommandStaysDroppedWhereItsReplayWouldSucceed() {
        start(3, options -> {});
        isAlwaysFragile = true;
        assertDropped(send((cluster.leader() + 1) % 3, "fragile", "X"));
        awaitLetters("", 3);
        isAlwaysFragile = false;
        assertEquals("a", cluster.send("add", "a").asString());
        restartAll(3);
        awaitLetters("a", 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower", "both followers"})
    void commandThatOneNodeCompletesRunsOnAllNodes(String failing) {
        start(3, options -> {});
        int leader = cluster.leader();
        List<Integer> offsets =
                failing.equals("leader") ? List.of(0) : failing.equals("follower") ? List.of(1) : List.of(1, 2);
        for (int offset : offsets) {
            assertEquals("", send((leader + offset) % 3, "letters").asString());
            fragileThreads.add(lastReader);
        }
        assertEquals("a", send(leader, "fragile", "a").asString());
        awaitLetters("a", 3);
        assertEquals(offsets.size(), fragileFailures.get());
    }

    @Test
    void majorityDropsEndlessRecursionWhileOneMemberIsDown() {
        start(3, options -> {});
        int down = (cluster.leader() + 1) % 3;
        cluster.kill(down);
        assertDropped(send(cluster.leader(), "recurse", "X", Long.MAX_VALUE));
        cluster.restart(down);
        awaitLetters("", 3);
    }

    @Test
    void majorityRunsCommandThatTheMissingMemberMayHaveCompleted() {
        start(3, options -> {});
        int down = (cluster.leader() + 1) % 3;
        cluster.kill(down);
        assertEquals("a", send(cluster.leader(), "recurse", "a", DEEP).asString());
        cluster.restart(down);
        awaitLetters("a", 3);
    }

    @Test
    void acknowledgedCommandIsNotDroppedWhenItsReplayFails() {
        start(1, options -> {});
        assertEquals("a", cluster.send("fragile", "a").asString());
        isAlwaysFragile = true;
        restartAll(1);
        await("the replay and its trial to fail", () -> fragileFailures.get() >= 2);
        isAlwaysFragile = false;
        restartAll(1);
        awaitLetters("a", 1);
    }

    @Test
    void failureOnANodeThatHasLostItsLogIsNoVoteToDrop() throws IOException {
        start(3, options -> {});
        int leader = cluster.leader();
        int damaged = (leader + 1) % 3;
        cluster.kill(damaged);
        try (Stream<Path> files = Files.walk(cluster.directory(damaged).resolve("log"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        isClassMissing = true;
        var unused = cluster.node(leader).client().send("unlinked", "a");
        await("the command to fail on two nodes", () -> fragileFailures.get() >= 2);
        cluster.restart(damaged);
        await("the command and its trial to fail on all nodes", () -> fragileFailures.get() >= 6);
        isClassMissing = false;
        restartAll(3);
        awaitLetters("a", 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void droppedTicksBackOffSoThatAWriteCanCorrectTheState(int nodes) {
        start(nodes, options -> {});
        long startedAt = System.nanoTime();
        assertEquals("!", cluster.send("add", "!").asString());
        await("three ticks to fail", () -> tickFailures.get() >= 3 * nodes);
        assertTrue(System.nanoTime() - startedAt >= TimeUnit.SECONDS.toNanos(1 + 2));
        awaitLetters("!", nodes);
        assertEquals("!a", send(cluster.leader(), "add", "a").asString());
        awaitLetters("!a", nodes);
    }

    @Test
    void wokenCommandThatFailsIsDroppedAndTheWakingWriteIsKept() {
        start(3, options -> {});
        int leader = cluster.leader();
        CompletableFuture<Result> blocked =
                cluster.node(leader).client().send("block").toCompletableFuture();
        await("the command to block", () -> blockedExecutions.get() >= 3);
        assertEquals("a", send(leader, "add", "a").asString());
        await("the blocked command's reply", blocked::isDone);
        assertDropped(blocked.join());
        awaitLetters("a", 3);
        assertEquals("ab", send(leader, "add", "b").asString());
        restartAll(3);
        awaitLetters("ab", 3);
    }

    @Test
    void repeatedSessionCommandGetsTheErrorOfTheDroppedCommand() {
        start(1, options -> {});
        long session = cluster.send("raft", "session", "open").asLong();
        isAlwaysFragile = true;
        Result first = send(0, "raft", "session", "do", session, 1, 1, "fragile", "X");
        assertDropped(first);
        awaitLetters("", 1);
        isAlwaysFragile = false;
        assertEquals(first, send(0, "raft", "session", "do", session, 1, 1, "fragile", "X"));
        assertEquals(
                "a", send(0, "raft", "session", "do", session, 2, 2, "add", "a").asString());
    }

    private void start(int nodes, Consumer<Options.Builder> more) {
        cluster = TestCluster.of(nodes, LetterMachine::new)
                .options(options -> more.accept(options.consistency(Consistency.HIGH)))
                .start();
        awaitLetters("", nodes);
    }

    private void restartAll(int nodes) {
        for (int node = 0; node < nodes; node++) {
            cluster.kill(node);
        }
        for (int node = 0; node < nodes; node++) {
            cluster.restart(node);
        }
    }

    private Result send(int node, String name, Object... arguments) {
        try (Client client = cluster.node(node).client()) {
            return client.send(name, arguments).toCompletableFuture().join();
        }
    }

    private static void assertDropped(Result reply) {
        assertTrue(reply.toString().contains("the command was dropped and changed nothing"), reply.toString());
    }

    /** Waits until each node serves reads, and checks its first answer. */
    private void awaitLetters(String expected, int nodes) {
        for (int node = 0; node < nodes; node++) {
            int asked = node;
            await("node " + node + " to serve", () -> {
                Result reply = send(asked, "letters");
                if (!reply.isError()) {
                    assertEquals(expected, reply.asString());
                }
                return !reply.isError();
            });
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertFalse(System.nanoTime() > deadline, "waited 30 s for " + what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
