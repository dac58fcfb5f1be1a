package dev.huck.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.NodeEvent.SpaceBack;
import dev.huck.raft.api.admin.NodeEvent.SpaceLow;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.disk.DiskSpaceMonitor.DiskSpaceStatus;
import dev.huck.runtime.env.DiskSpace;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.memorylog.MemoryLogStore;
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
class DiskSpaceMonitorTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    /** A test environment that reports the disk space that the test sets. */
    private static final class FakeDiskSpaceEnvironment extends NodeTestEnvironment {
        volatile DiskSpace space = new DiskSpace(0, 100 * GIB, 200 * GIB);

        FakeDiskSpaceEnvironment() {
            super(store -> store);
        }

        @Override
        public Optional<DiskSpace.DiskSpaceMeter> space() {
            return Optional.of(() -> space);
        }
    }

    /** An event thread that only queues its tasks, so that the test can run them one by one. */
    private static final class QueuedTaskThread implements EventThread {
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
    void eachChangeOfDiskSpaceStatusIsReportedOnce() {
        FakeDiskSpaceEnvironment world = new FakeDiskSpaceEnvironment();
        world.open().close();
        QueuedTaskThread thread = new QueuedTaskThread();
        List<NodeEvent> events = new ArrayList<>();
        DiskSpaceMonitor watch = new DiskSpaceMonitor(world, thread, 10 * GIB);
        watch.start(events::add);
        DiskSpace[] spaces = {
            new DiskSpace(9 * GIB, 100 * GIB, 200 * GIB),
            new DiskSpace(11 * GIB, 98 * GIB, 200 * GIB),
            new DiskSpace(12 * GIB, 97 * GIB, 200 * GIB),
            new DiskSpace(12 * GIB, 3 * GIB, 200 * GIB),
            new DiskSpace(1 * GIB, 100 * GIB, 200 * GIB),
        };
        List<String> states = new ArrayList<>();
        for (DiskSpace space : spaces) {
            world.space = space;
            thread.tasks.remove().run();
            states.add(watch.state());
            assertEquals(Optional.of(space), watch.space());
        }
        assertEquals(List.of("ok", "beyond-bound", "beyond-bound", "nearly-full", "ok"), states);
        assertEquals(
                List.of(
                        new SpaceLow(false, 11 * GIB, 98 * GIB),
                        new SpaceLow(true, 12 * GIB, 3 * GIB),
                        new SpaceBack(100 * GIB)),
                events);
    }

    @Test
    void nodeStopsWhenItsDirectoryIsDeletedOrReplaced() throws IOException {
        FakeDiskSpaceEnvironment world = new FakeDiskSpaceEnvironment();
        world.open().close();
        QueuedTaskThread thread = new QueuedTaskThread();
        new DiskSpaceMonitor(world, thread, 0).start(event -> {});
        thread.tasks.remove().run();
        thread.tasks.remove().run();
        world.disk.delete("node");
        thread.tasks.remove().run();
        String gone = assertThrows(HuckException.StorageFailed.class, thread.tasks.remove()::run)
                .getMessage();
        assertTrue(gone.contains("is gone"), gone);

        FakeDiskSpaceEnvironment other = new FakeDiskSpaceEnvironment();
        other.open().close();
        new DiskSpaceMonitor(other, thread, 0).start(event -> {});
        thread.tasks.remove().run();
        other.disk.delete("node");
        other.logs.add(MemoryLogStore::new);
        other.open().close();
        thread.tasks.remove().run();
        String replaced = assertThrows(HuckException.StorageFailed.class, thread.tasks.remove()::run)
                .getMessage();
        assertTrue(replaced.contains("now another node's"), replaced);
    }

    @Test
    void diskIsNearlyFullBelowATenthOfItsSizeOrFourGibibytesWhicheverIsLess() {
        assertEquals(
                DiskSpaceStatus.OK,
                DiskSpaceMonitor.classify(new DiskSpace(0, 26 * MIB, 256 * MIB), 0, DiskSpaceStatus.OK));
        assertEquals(
                DiskSpaceStatus.NEARLY_FULL,
                DiskSpaceMonitor.classify(new DiskSpace(0, 25 * MIB, 256 * MIB), 0, DiskSpaceStatus.OK));
        assertEquals(
                DiskSpaceStatus.OK,
                DiskSpaceMonitor.classify(new DiskSpace(0, 4 * GIB, 4000 * GIB), 0, DiskSpaceStatus.OK));
        assertEquals(
                DiskSpaceStatus.NEARLY_FULL,
                DiskSpaceMonitor.classify(new DiskSpace(0, 4 * GIB - 1, 4000 * GIB), 0, DiskSpaceStatus.OK));
    }

    @Test
    void warningEndsOnlyAfterAnImprovementOfATenth() {
        DiskSpace little = new DiskSpace(95 * MIB, 4 * GIB, 4000 * GIB);
        assertEquals(DiskSpaceStatus.NEARLY_FULL, DiskSpaceMonitor.classify(little, 0, DiskSpaceStatus.NEARLY_FULL));
        DiskSpace much = new DiskSpace(95 * MIB, 400 * GIB, 4000 * GIB);
        assertEquals(DiskSpaceStatus.OK, DiskSpaceMonitor.classify(much, 100 * MIB, DiskSpaceStatus.OK));
        assertEquals(
                DiskSpaceStatus.BEYOND_BOUND, DiskSpaceMonitor.classify(much, 100 * MIB, DiskSpaceStatus.BEYOND_BOUND));
    }

    @Test
    void environmentWithoutADiskIsNotMonitored() {
        QueuedTaskThread thread = new QueuedTaskThread();
        new DiskSpaceMonitor(new NodeTestEnvironment(store -> store), thread, 1).start(event -> {});
        assertTrue(thread.tasks.isEmpty());
    }

    @Test
    @Timeout(60)
    void nodeReportsLowDiskSpaceToItsListenerAndInInfo() throws Exception {
        FakeDiskSpaceEnvironment world = new FakeDiskSpaceEnvironment();
        world.space = new DiskSpace(7 * MIB, 100 * GIB, 200 * GIB);
        BlockingQueue<NodeEvent> events = new LinkedBlockingQueue<>();
        RaftNode node = world.open(Options.builder().diskWarningBytes(5 * MIB).listener(event -> {
            if (event instanceof SpaceLow) {
                events.add(event);
            }
        }));
        assertEquals(new SpaceLow(false, 7 * MIB, 100 * GIB), events.poll(30, TimeUnit.SECONDS));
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
