package dev.huck.raft.core.replica.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.platform.env.BatchingQueue;
import dev.huck.raft.core.platform.jvm.TaskQueueThread;
import dev.huck.raft.core.server.queue.QueuedClientCommand;
import dev.huck.raft.core.testing.CommandProcessingFixture;
import dev.huck.raft.core.testing.ManualEventThread;
import dev.huck.raft.core.testing.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class EventLoopWakeupBatcherTest {
    private final List<QueuedClientCommand> made = new ArrayList<>();
    private final ManualEventThread eventThread = new ManualEventThread();
    private int taken;
    private final BatchingQueue<Object> mailbox = new BatchingQueue<>(eventThread, 10, items -> taken += items.size());
    private final EventLoopWakeupBatcher wakeups = new EventLoopWakeupBatcher(mailbox);
    private CommandProcessingFixture shell;

    @BeforeEach
    void open() throws IOException {
        shell = new CommandProcessingFixture(new MemoryDisk(), null, null, made::addAll);
    }

    private List<QueuedClientCommand> writes(int count) {
        made.clear();
        for (int i = 0; i < count; i++) {
            shell.connect().send("add 1");
        }
        assertEquals(count, made.size());
        return List.copyOf(made);
    }

    private List<QueuedClientCommand> read(Consistency consistency) {
        made.clear();
        shell.connect().read(consistency, "get");
        assertEquals(1, made.size());
        return List.copyOf(made);
    }

    /** Returns how many submitted lists of requests the event loop has taken from its mailbox. */
    private int taken() {
        eventThread.run();
        return taken;
    }

    @Test
    void loopIsNotWokenUntilTheWriteLimitIsExceeded() {
        wakeups.setLimits(2, 0);
        wakeups.submit(writes(2));
        assertEquals(0, taken());
        wakeups.submit(writes(1));
        assertEquals(2, taken());
    }

    @Test
    void largeCommandCountsAsSeveralAndWakesTheLoop() {
        wakeups.setLimits(2, 0);
        made.clear();
        shell.connect().send("add " + "1".repeat(4_000));
        wakeups.submit(List.copyOf(made));
        assertEquals(1, taken());
    }

    @Test
    void dequeuedRequestsDoNotCountTowardsTheLimit() {
        wakeups.setLimits(2, 0);
        List<QueuedClientCommand> two = writes(2);
        wakeups.submit(two);
        wakeups.onDequeued(new EventLoopWakeupBatcher.Submission(two, 2, 0));
        wakeups.setLimits(2, 0);
        wakeups.submit(writes(2));
        assertEquals(0, taken());
    }

    @Test
    void readsHaveTheirOwnLimitSeparateFromWrites() {
        wakeups.setLimits(2, 0);
        wakeups.submit(read(Consistency.HIGH));
        assertEquals(1, taken());
    }

    @Test
    void leaseReadWakesTheLoopAtOnce() {
        wakeups.setLimits(2, 2);
        wakeups.submit(read(Consistency.HIGH));
        assertEquals(0, taken());
        wakeups.submit(read(Consistency.MEDIUM));
        assertEquals(2, taken());
    }

    /**
     * A client that submits while the event loop lowers the limit may still see the old limit; the loop must then see
     * the request.
     */
    @Test
    @Tag("ci")
    void noRequestIsMissedWhenSubmittedWhileTheLimitIsLowered() throws Exception {
        List<QueuedClientCommand> operation = writes(1);
        Semaphore found = new Semaphore(0);
        TaskQueueThread thread = new TaskQueueThread("loop", failure -> {});
        List<EventLoopWakeupBatcher> own = new ArrayList<>();
        BatchingQueue<Object> racing = new BatchingQueue<>(thread, 10, items -> {
            List<EventLoopWakeupBatcher.Submission> submissions = items.stream()
                    .filter(EventLoopWakeupBatcher.Submission.class::isInstance)
                    .map(EventLoopWakeupBatcher.Submission.class::cast)
                    .toList();
            submissions.forEach(own.get(0)::onDequeued);
            own.get(0).setLimits(0, 0);
            found.release(submissions.size());
        });
        own.add(new EventLoopWakeupBatcher(racing));
        int rounds = 20_000;
        CyclicBarrier both = new CyclicBarrier(2);
        Thread client = new Thread(() -> {
            for (int i = 0; i < rounds; i++) {
                meet(both);
                own.get(0).submit(operation);
            }
        });
        client.setDaemon(true);
        client.start();
        for (int i = 0; i < rounds; i++) {
            CompletableFuture.runAsync(() -> own.get(0).setLimits(1, 1), thread::execute)
                    .join();
            meet(both);
            racing.post("committed");
            assertTrue(found.tryAcquire(10, TimeUnit.SECONDS), "operation " + i + " was left behind");
        }
        thread.close();
        assertTrue(thread.awaitEnd(Duration.ofSeconds(10)));
    }

    private static void meet(CyclicBarrier barrier) {
        try {
            barrier.await();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
