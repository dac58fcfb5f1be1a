package dev.huck.runtime.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Options;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.process.TaskQueueThread;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RequestQueueTest {
    private final List<QueuedClientCommand> made = new ArrayList<>();
    private int wakeups;
    private CommandProcessingFixture shell;
    private RequestQueue queue;

    @BeforeEach
    void open() throws IOException {
        shell = new CommandProcessingFixture(new MemoryDisk(), null, null, made::addAll);
        queue = queueOf(new BatchExecutor(shell.manualThread, task -> wakeups++));
    }

    private RequestQueue queueOf(BatchExecutor eventLoop) {
        return new RequestQueue(
                shell.loop,
                new EngineTraits(1, eventLoop, true, false),
                shell.environment,
                Options.builder().build());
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

    @Test
    void loopIsNotWokenUntilTheWriteLimitIsExceeded() {
        queue.setLimits(2, 0);
        queue.submit(writes(2));
        assertEquals(0, wakeups);
        queue.submit(writes(1));
        assertEquals(1, wakeups);
    }

    @Test
    void largeCommandCountsAsSeveralAndWakesTheLoop() {
        queue.setLimits(2, 0);
        made.clear();
        shell.connect().send("add " + "1".repeat(4_000));
        queue.submit(List.copyOf(made));
        assertEquals(1, wakeups);
    }

    @Test
    void dequeuedRequestsDoNotCountTowardsTheLimit() {
        queue.setLimits(2, 0);
        List<QueuedClientCommand> two = writes(2);
        queue.submit(two);
        queue.drainTo(shell.newProcessor(Options.builder().build(), queue));
        queue.setLimits(2, 0);
        queue.submit(writes(2));
        assertEquals(0, wakeups);
    }

    @Test
    void readsHaveTheirOwnLimitSeparateFromWrites() {
        queue.setLimits(2, 0);
        queue.submit(read(Consistency.HIGH));
        assertEquals(1, wakeups);
    }

    @Test
    void leaseReadWakesTheLoopAtOnce() {
        queue.setLimits(2, 2);
        queue.submit(read(Consistency.HIGH));
        assertEquals(0, wakeups);
        queue.submit(read(Consistency.MEDIUM));
        assertEquals(1, wakeups);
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
        AtomicReference<RequestQueue> own = new AtomicReference<>();
        ClientRequestProcessor processor = shell.newProcessor(Options.builder().build(), queue);
        BatchingQueue<Runnable> racing = new BatchingQueue<>(thread, 10, items -> {
            int submissions = own.get().drainTo(processor);
            own.get().setLimits(0, 0);
            found.release(submissions);
        });
        own.set(queueOf(new BatchExecutor(thread, racing::post)));
        int rounds = 20_000;
        CyclicBarrier both = new CyclicBarrier(2);
        Thread client = new Thread(() -> {
            for (int i = 0; i < rounds; i++) {
                meet(both);
                own.get().submit(operation);
            }
        });
        client.setDaemon(true);
        client.start();
        for (int i = 0; i < rounds; i++) {
            CompletableFuture.runAsync(() -> own.get().setLimits(1, 1), thread::execute)
                    .join();
            meet(both);
            racing.post(() -> {});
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
