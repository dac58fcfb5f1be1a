package dev.huck.raft.core.host;

import static dev.huck.raft.api.Arity.arity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.core.env.Heap;
import dev.huck.raft.core.machine.HeapGuard;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.testing.NodeWorld;
import dev.huck.raft.core.testing.StepStage;
import java.io.DataInput;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Tests that a node whose heap fills up refuses commands that need more memory, before the heap is exhausted. */
class HeapWatchTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Result OK = new Result.Simple("OK");

    /** A fake heap of a hundred bytes. */
    private final class SmallHeap implements Heap {
        private volatile long garbage;
        private volatile long alive;
        private int collections;
        private long pause;

        @Override
        public long used() {
            return alive + garbage;
        }

        @Override
        public long most() {
            return 100;
        }

        @Override
        public void collect() {
            garbage = 0;
            collections++;
            paused += pause;
        }
    }

    private final SmallHeap heap = new SmallHeap();
    private final StepStage stage = new StepStage();
    private final HeapWatch watch = new HeapWatch(heap, stage, this::now);
    private long applied;
    private long paused;

    private long now() {
        return stage.now() + paused;
    }

    private boolean isFull() {
        watch.isFull(applied);
        stage.run();
        return watch.isFull(applied);
    }

    @Test
    void whatNobodyHasAnyUseForIsNoReasonToRefuseAnything() {
        heap.alive = 20;
        heap.garbage = 70;
        assertFalse(isFull());
        assertEquals(1, heap.collections);
        heap.garbage = 50;
        assertFalse(isFull());
        assertEquals(1, heap.collections, "no collection is needed while usage is low");
    }

    @Test
    void whatLivesIsAReason() {
        heap.alive = 76;
        assertTrue(isFull());
    }

    @Test
    void slowCollectionDelaysTheNextOnlyWhileThereIsRoom() {
        heap.pause = SECOND;
        heap.alive = 60;
        heap.garbage = 30;
        assertFalse(isFull());
        heap.alive = 78;
        assertFalse(isFull());
        assertEquals(1, heap.collections);
        heap.alive = 81;
        assertTrue(isFull());
    }

    @Test
    void afterSomethingWasDeletedThereIsRoomAgainWithinASecond() {
        heap.alive = 76;
        assertTrue(isFull());
        heap.alive = 60;
        applied++;
        stage.pass(SECOND + 1);
        assertFalse(isFull());
    }

    @Test
    void whileNothingHappensCollectionsAreRare() {
        heap.alive = 76;
        for (int i = 0; i < 600; i++) {
            assertTrue(isFull());
            stage.pass(SECOND / 10);
        }
        assertTrue(heap.collections <= 3, () -> heap.collections + " in a minute");
    }

    /** A state machine without state; only the names and flags of its commands matter. */
    private static final class Shelf implements Machine {
        private final CommandTable table;

        Shelf(boolean tells) {
            table = CommandTable.builder()
                    .write(
                            "put",
                            arity(0),
                            (context, command, reply) -> reply.ok(),
                            spec -> tells ? spec.flags("denyoom") : spec)
                    .write(
                            "script",
                            arity(0),
                            (context, command, reply) -> reply.ok(),
                            spec -> tells ? spec.flags("may_grow") : spec)
                    .write("remove", arity(0), (context, command, reply) -> reply.ok())
                    .container("box", "Fills and empties a box.")
                    .write(
                            "box|fill",
                            arity(1),
                            (context, command, reply) -> reply.ok(),
                            spec -> tells ? spec.flags("denyoom") : spec)
                    .write("box|empty", arity(1), (context, command, reply) -> reply.ok())
                    .read("look", arity(0), (context, command, reply) -> reply.ok())
                    .build();
        }

        @Override
        public CommandTable commands() {
            return table;
        }

        @Override
        public void command(Applier applier, Command command) {
            table.dispatch(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + 20 * SECOND;
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadline, "the condition was not met in time");
            Thread.sleep(5);
        }
    }

    private static Result ask(RaftNode node, String... words) {
        return node.client()
                .send(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length))
                .toCompletableFuture()
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    private RaftNode open(boolean tells) throws InterruptedException {
        NodeWorld world = new NodeWorld(store -> store) {
            @Override
            public Optional<Heap> heap() {
                return Optional.of(heap);
            }
        };
        RaftNode node =
                RaftNode.open(world, Options.builder().address("127.0.0.1:1").build(), () -> new Shelf(tells));
        await(() -> ask(node, "put").equals(OK));
        heap.alive = 80;
        if (tells) {
            await(() -> !ask(node, "put").equals(OK));
        }
        return node;
    }

    @Test
    void whatTakesMemoryIsRefusedAndWhatFreesItIsServed() throws Exception {
        try (RaftNode node = open(true)) {
            assertEquals(new Result.Error(HeapGuard.OUT_OF_MEMORY), ask(node, "put"));
            assertEquals(new Result.Error(HeapGuard.OUT_OF_MEMORY), ask(node, "script"));
            assertEquals(OK, ask(node, "remove"));
            assertEquals(OK, ask(node, "look"));
            assertEquals(new Result.Error(HeapGuard.OUT_OF_MEMORY), ask(node, "box", "fill"));
            assertEquals(OK, ask(node, "box", "empty"));
            heap.alive = 50;
            await(() -> ask(node, "remove").equals(OK) && ask(node, "put").equals(OK));
        }
    }

    @Test
    void ofAMachineThatDoesNotTellWhatTakesMemoryNothingIsRefused() throws Exception {
        try (RaftNode node = open(false)) {
            assertEquals(OK, ask(node, "put"));
            assertEquals(0, heap.collections);
        }
    }

    /**
     * In a session, the client would take any error other than the node's own as the command's result, and its sequence
     * number as used.
     */
    @Test
    void inASessionItIsToBeTriedAgain() throws Exception {
        try (RaftNode node = open(true)) {
            Result opened = ask(node, "raft", "session", "open");
            Result refused = ask(node, "raft", "session", "do", "" + opened.asLong(), "1", "1", "put");
            assertTrue(refused instanceof Result.Error error && error.message().startsWith("BUSY "), refused::toString);
        }
    }
}
