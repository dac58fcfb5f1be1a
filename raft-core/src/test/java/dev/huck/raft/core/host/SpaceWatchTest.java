package dev.huck.raft.core.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.NodeEvent.SpaceBack;
import dev.huck.raft.api.NodeEvent.SpaceLow;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.env.Space;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.SpaceWatch.Finding;
import dev.huck.raft.core.memory.MemoryLogStore;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.testing.NodeWorld;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a node warns when its disk is filling up, before the disk is full. */
class SpaceWatchTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    /** A test environment that reports the disk space that the test sets. */
    private static final class Disked extends NodeWorld {
        volatile Space space = new Space(0, 100 * GIB, 200 * GIB);

        Disked() {
            super(store -> store);
        }

        @Override
        public Optional<Space.Meter> space() {
            return Optional.of(() -> space);
        }
    }

    /** An event thread that only queues its tasks, so that the test can run them one by one. */
    private static final class Turns implements Stage {
        final Queue<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public void close() {}
    }

    @Test
    void eachChangeIsToldOnce() {
        Disked world = new Disked();
        world.open().close();
        Turns turns = new Turns();
        List<NodeEvent> told = new ArrayList<>();
        SpaceWatch watch = new SpaceWatch(world, turns, 10 * GIB);
        watch.start(told::add);
        Space[] spaces = {
            new Space(9 * GIB, 100 * GIB, 200 * GIB),
            new Space(11 * GIB, 98 * GIB, 200 * GIB),
            new Space(12 * GIB, 97 * GIB, 200 * GIB),
            new Space(12 * GIB, 3 * GIB, 200 * GIB),
            new Space(1 * GIB, 100 * GIB, 200 * GIB),
        };
        List<String> states = new ArrayList<>();
        for (Space space : spaces) {
            world.space = space;
            turns.tasks.remove().run();
            states.add(watch.state());
            assertEquals(Optional.of(space), watch.space());
        }
        assertEquals(List.of("ok", "beyond-bound", "beyond-bound", "nearly-full", "ok"), states);
        assertEquals(
                List.of(
                        new SpaceLow(false, 11 * GIB, 98 * GIB),
                        new SpaceLow(true, 12 * GIB, 3 * GIB),
                        new SpaceBack(100 * GIB)),
                told);
    }

    @Test
    void aDirectoryThatIsDeletedOrReplacedUnderItsNodeEndsThat() throws IOException {
        Disked world = new Disked();
        world.open().close();
        Turns turns = new Turns();
        new SpaceWatch(world, turns, 0).start(event -> {});
        turns.tasks.remove().run();
        turns.tasks.remove().run();
        world.disk.delete("node");
        turns.tasks.remove().run();
        String gone = assertThrows(HuckException.StorageFailed.class, turns.tasks.remove()::run)
                .getMessage();
        assertTrue(gone.contains("is gone"), gone);

        Disked other = new Disked();
        other.open().close();
        new SpaceWatch(other, turns, 0).start(event -> {});
        turns.tasks.remove().run();
        other.disk.delete("node");
        other.logs.add(MemoryLogStore::new);
        other.open().close();
        turns.tasks.remove().run();
        String replaced = assertThrows(HuckException.StorageFailed.class, turns.tasks.remove()::run)
                .getMessage();
        assertTrue(replaced.contains("now another node's"), replaced);
    }

    @Test
    void aTenthOfASmallDiskIsEnoughAndFourGibibytesOfAnyOther() {
        assertEquals(Finding.OK, SpaceWatch.find(new Space(0, 26 * MIB, 256 * MIB), 0, Finding.OK));
        assertEquals(Finding.NEARLY_FULL, SpaceWatch.find(new Space(0, 25 * MIB, 256 * MIB), 0, Finding.OK));
        assertEquals(Finding.OK, SpaceWatch.find(new Space(0, 4 * GIB, 4000 * GIB), 0, Finding.OK));
        assertEquals(Finding.NEARLY_FULL, SpaceWatch.find(new Space(0, 4 * GIB - 1, 4000 * GIB), 0, Finding.OK));
    }

    @Test
    void itIsBetterOnlyWhenItIsBetterByATenth() {
        Space little = new Space(95 * MIB, 4 * GIB, 4000 * GIB);
        assertEquals(Finding.NEARLY_FULL, SpaceWatch.find(little, 0, Finding.NEARLY_FULL));
        Space much = new Space(95 * MIB, 400 * GIB, 4000 * GIB);
        assertEquals(Finding.OK, SpaceWatch.find(much, 100 * MIB, Finding.OK));
        assertEquals(Finding.BEYOND_BOUND, SpaceWatch.find(much, 100 * MIB, Finding.BEYOND_BOUND));
    }

    @Test
    void whereNobodyKnowsOfADiskThereIsNothingToWatch() {
        Turns turns = new Turns();
        new SpaceWatch(new NodeWorld(store -> store), turns, 1).start(event -> {});
        assertTrue(turns.tasks.isEmpty());
    }

    @Test
    @Timeout(60)
    void aNodeTellsItToItsListenerAndInItsFigures() throws Exception {
        Disked world = new Disked();
        world.space = new Space(7 * MIB, 100 * GIB, 200 * GIB);
        BlockingQueue<NodeEvent> told = new LinkedBlockingQueue<>();
        RaftNode node = world.open(Options.builder().diskWarningBytes(5 * MIB).listener(event -> {
            if (event instanceof SpaceLow) {
                told.add(event);
            }
        }));
        assertEquals(new SpaceLow(false, 7 * MIB, 100 * GIB), told.poll(30, TimeUnit.SECONDS));
        String info = node.client()
                .send("info", "raft")
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .toString();
        assertTrue(info.contains("raft_disk_space:beyond-bound"), info);
        assertTrue(info.contains("raft_disk_used_bytes:" + 7 * MIB), info);
        node.close();
    }
}
