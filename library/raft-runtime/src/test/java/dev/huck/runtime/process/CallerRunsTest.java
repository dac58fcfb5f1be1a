package dev.huck.runtime.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.env.BatchingQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A caller takes the place of a sleeping {@link TaskQueueThread}. */
class CallerRunsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final TaskQueueThread loop = new TaskQueueThread("loop", thrown -> record(thrown.getMessage()));
    private final TaskQueueThread producer = new TaskQueueThread("producer", thrown -> record(thrown.getMessage()));
    private final BatchingQueue<String> mailbox = BatchingQueue.nonBlocking(loop, 10, items -> record("" + items));
    private Thread loopThread;

    @BeforeEach
    void findThread() {
        loopThread = CompletableFuture.supplyAsync(Thread::currentThread, loop::execute)
                .join();
        awaitSleep();
    }

    @AfterEach
    void close() throws InterruptedException {
        loop.close();
        producer.close();
        assertTrue(loop.awaitEnd(LONG));
        assertTrue(producer.awaitEnd(LONG));
    }

    private void awaitSleep() {
        await().atMost(LONG).pollInterval(Duration.ofMillis(1)).until(() -> LockSupport.getBlocker(loopThread) == loop);
    }

    private void record(String event) {
        events.add(event + " on " + Thread.currentThread().getName());
    }

    private String nextEvent() throws InterruptedException {
        return events.poll(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void callerCountsAsTheThreadOnlyDuringItsTask() {
        List<Object> seen = new ArrayList<>();
        loop.runOrExecute(() -> seen.addAll(List.of(Thread.currentThread(), loop.isCurrent())));
        assertEquals(List.of(Thread.currentThread(), true), seen);
        assertFalse(loop.isCurrent());
    }

    @Test
    void interruptByTheTaskDoesNotStayWithTheCaller() {
        loop.runOrExecute(() -> Thread.currentThread().interrupt());
        assertFalse(Thread.interrupted());
    }

    @Test
    void busyThreadRunsTheTaskItselfAfterItsEarlierTasks() throws InterruptedException {
        Semaphore gate = new Semaphore(0);
        loop.execute(gate::acquireUninterruptibly);
        loop.execute(() -> record("first"));
        loop.runOrExecute(() -> record("second"));
        gate.release();
        assertEquals("first on loop", nextEvent());
        assertEquals("second on loop", nextEvent());
    }

    @Test
    void taskThatArrivesDuringTheCallersTaskRunsAfterwards() throws InterruptedException {
        loop.runOrExecute(() -> loop.execute(() -> record("later")));
        assertEquals("later on loop", nextEvent());
    }

    @Test
    void timerThatTheCallerSetsShortensTheThreadsSleep() throws InterruptedException {
        loop.runOrExecute(() -> loop.schedule(TimeUnit.HOURS.toNanos(1), () -> record("late timer")));
        await().atMost(LONG).until(() -> loopThread.getState() == Thread.State.TIMED_WAITING);
        loop.runOrExecute(() -> loop.schedule(1_000, () -> record("early timer")));
        assertEquals("early timer on loop", nextEvent());
    }

    @Test
    void closingDuringTheCallersTaskEndsTheThreadAfterThatTask() throws InterruptedException {
        loop.runOrExecute(() -> {
            loop.close();
            await().during(Duration.ofMillis(50)).atMost(LONG).until(loopThread::isAlive);
        });
        assertTrue(loop.awaitEnd(LONG));
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void failureOfTheCallersTaskIsReportedOnTheThreadBeforeItsNextTask() throws InterruptedException {
        loop.runOrExecute(() -> {
            loop.execute(() -> record("next"));
            throw new IllegalStateException("failure");
        });
        assertEquals("failure on loop", nextEvent());
        assertEquals("next on loop", nextEvent());
    }

    @Test
    void callersAndTimersNeverRunAtTheSameTimeAndLoseNoTask() throws InterruptedException {
        int callers = 3;
        int rounds = 5_000;
        AtomicInteger running = new AtomicInteger();
        AtomicInteger tasks = new AtomicInteger();
        CountDownLatch finished = new CountDownLatch(callers);
        for (int i = 0; i < callers; i++) {
            new Thread(() -> {
                        Semaphore done = new Semaphore(0);
                        Runnable exclusive = () -> {
                            assertEquals(1, running.incrementAndGet(), "two tasks run at the same time");
                            // On a busy host each yield costs a whole time slice, so only some tasks yield.
                            if (tasks.incrementAndGet() % 16 == 0) {
                                Thread.yield();
                            }
                            running.decrementAndGet();
                            done.release();
                        };
                        for (int round = 0; round < rounds; round++) {
                            loop.runOrExecute(round % 8 == 0 ? () -> loop.schedule(20_000, exclusive) : exclusive);
                            done.acquireUninterruptibly();
                        }
                        finished.countDown();
                    })
                    .start();
        }
        assertTrue(finished.await(2 * LONG.toSeconds(), TimeUnit.SECONDS), events::toString);
    }

    @Test
    void deferringProducerRunsOneBatchAfterItsTaskAndBeforeItsNextTask() throws InterruptedException {
        producer.enableDeferring();
        producer.executeAll(List.of(
                () -> {
                    mailbox.post("a");
                    mailbox.post("b");
                    record("posted");
                },
                () -> record("next")));
        assertEquals("posted on producer", nextEvent());
        assertEquals("[a, b] on producer", nextEvent());
        assertEquals("next on producer", nextEvent());
    }

    @Test
    void otherProducerWakesTheThread() throws InterruptedException {
        producer.execute(() -> mailbox.post("a"));
        assertEquals("[a] on loop", nextEvent());
    }

    @Test
    void stalledProducerDelaysNoOtherProducersItems() throws InterruptedException {
        Semaphore gate = new Semaphore(0);
        producer.enableDeferring();
        producer.execute(() -> {
            mailbox.post("a");
            record("posted");
            gate.acquireUninterruptibly();
        });
        assertEquals("posted on producer", nextEvent());
        mailbox.post("b");
        String event = nextEvent();
        gate.release();
        assertEquals("[a, b] on loop", event);
    }

    @Test
    void deferringProducerCanWaitForAnItemThatItHasNotDeferred() {
        CompletableFuture<Thread> handler = new CompletableFuture<>();
        BatchingQueue<String> queue =
                BatchingQueue.nonBlocking(loop, 10, items -> handler.complete(Thread.currentThread()));
        producer.enableDeferring();
        CompletableFuture<Thread> awaited = CompletableFuture.supplyAsync(
                () -> {
                    queue.postWithoutDeferring("a");
                    return handler.orTimeout(LONG.toSeconds(), TimeUnit.SECONDS).join();
                },
                producer::execute);
        assertSame(loopThread, awaited.join());
    }

    @Test
    void queueWhoseHandlerMayBlockAlwaysUsesItsOwnThread() {
        CompletableFuture<Thread> handler = new CompletableFuture<>();
        BatchingQueue<String> blocking =
                new BatchingQueue<>(loop, 10, items -> handler.complete(Thread.currentThread()));
        producer.enableDeferring();
        producer.execute(() -> blocking.post("a"));
        assertSame(loopThread, handler.join());
    }
}
