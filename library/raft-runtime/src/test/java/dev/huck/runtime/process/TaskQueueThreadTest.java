package dev.huck.runtime.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.env.EventThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TaskQueueThreadTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final LinkedBlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private final TaskQueueThread eventThread = new TaskQueueThread("a-thread", failures::add);

    @AfterEach
    void end() throws InterruptedException {
        eventThread.close();
        assertTrue(eventThread.awaitEnd(LONG));
    }

    @Test
    void taskRunsOnTheEventThread() {
        assertEquals("a-thread", thread().getName());
    }

    @Test
    void eventThreadIsADaemonThread() {
        assertTrue(thread().isDaemon());
    }

    @Test
    void tasksFromEachSubmitterRunInSubmissionOrder() throws InterruptedException {
        int senders = 4;
        int each = 20_000;
        List<List<Integer>> seen = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int sender = 0; sender < senders; sender++) {
            List<Integer> mine = new ArrayList<>();
            seen.add(mine);
            threads.add(new Thread(
                    () -> IntStream.range(0, each).forEach(i -> eventThread.execute(() -> mine.add(i)))));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        List<Integer> all = IntStream.range(0, each).boxed().toList();
        assertEquals(Collections.nCopies(senders, all), callOnThread(() -> List.copyOf(seen)));
    }

    /** Two threads pass a task back and forth; a lost wake-up would hang the test. */
    @Test
    void sleepingThreadIsWokenByEveryTask() throws InterruptedException {
        TaskQueueThread other = new TaskQueueThread("another-thread", failures::add);
        CountDownLatch done = new CountDownLatch(20_000);
        bounce(eventThread, other, done);
        assertTrue(done.await(60, TimeUnit.SECONDS), () -> done.getCount() + " bounces to go");
        other.close();
        assertTrue(other.awaitEnd(LONG));
    }

    private static void bounce(EventThread from, EventThread to, CountDownLatch left) {
        left.countDown();
        if (left.getCount() > 0) {
            to.execute(() -> bounce(to, from, left));
        }
    }

    @Test
    void timersFireInTheOrderOfTheirDeadlines() {
        List<String> order = new ArrayList<>();
        CompletableFuture<Void> last = new CompletableFuture<>();
        eventThread.execute(() -> {
            // Each delay counts from its own call, so only a very long delay is sure to be overtaken by later timers.
            eventThread.schedule(TimeUnit.HOURS.toNanos(1), () -> order.add("overtaken"));
            eventThread.schedule(0, () -> order.add("first"));
            eventThread.schedule(20_000_000, () -> order.add("second"));
            eventThread.schedule(30_000_000, () -> {
                order.add("third");
                last.complete(null);
            });
        });
        last.join();
        assertEquals(List.of("first", "second", "third"), order);
    }

    @Test
    void timerDoesNotFireEarly() {
        long begin = System.nanoTime();
        CompletableFuture<Long> ended = new CompletableFuture<>();
        eventThread.schedule(50_000_000, () -> ended.complete(System.nanoTime()));
        assertTrue(ended.join() - begin >= 50_000_000);
    }

    @Test
    void timerFiresEvenIfTheTaskQueueNeverEmpties() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Runnable[] again = new Runnable[1];
        again[0] = () -> {
            if (!ended.isDone()) {
                eventThread.execute(again[0]);
            }
        };
        eventThread.execute(again[0]);
        eventThread.schedule(1_000_000, () -> ended.complete(null));
        ended.join();
    }

    @Test
    void cancelledTimerDoesNotRun() {
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Void> later = new CompletableFuture<>();
        CountDownLatch cancelled = new CountDownLatch(1);
        // Block the event thread, so that the timer can't fire before the test cancels it.
        eventThread.execute(() -> awaitQuietly(cancelled));
        EventThread.Timer timer = eventThread.schedule(20_000_000, runs::incrementAndGet);
        eventThread.schedule(40_000_000, () -> later.complete(null));
        timer.cancel();
        cancelled.countDown();
        later.join();
        assertEquals(0, runs.get());
    }

    @Test
    void timerCancelledByAnEarlierTimerWithTheSameDeadlineDoesNotRun() {
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Void> later = new CompletableFuture<>();
        eventThread.execute(() -> {
            EventThread.Timer[] second = new EventThread.Timer[1];
            eventThread.schedule(0, () -> second[0].cancel());
            second[0] = eventThread.schedule(0, runs::incrementAndGet);
            eventThread.schedule(1_000_000, () -> later.complete(null));
        });
        later.join();
        assertEquals(0, runs.get());
    }

    @Test
    void exceptionFromATaskReachesTheFailureHandler() throws InterruptedException {
        AssertionError thrown = new AssertionError("as planned");
        eventThread.execute(() -> {
            throw thrown;
        });
        assertSame(thrown, failures.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void exceptionFromATimerReachesTheFailureHandler() throws InterruptedException {
        IllegalStateException thrown = new IllegalStateException("as planned");
        eventThread.schedule(1, () -> {
            throw thrown;
        });
        assertSame(thrown, failures.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void failureIsReportedBeforeTheNextTaskRuns() {
        eventThread.execute(() -> {
            throw new IllegalStateException("as planned");
        });
        assertEquals(1, callOnThread(failures::size));
    }

    @Test
    void tasksSubmittedBeforeClosingStillRun() throws InterruptedException {
        CountDownLatch go = new CountDownLatch(1);
        AtomicInteger runs = new AtomicInteger();
        eventThread.execute(() -> awaitQuietly(go));
        IntStream.range(0, 500).forEach(i -> eventThread.execute(runs::incrementAndGet));
        eventThread.close();
        go.countDown();
        assertTrue(eventThread.awaitEnd(LONG));
        assertEquals(500, runs.get());
    }

    @Test
    void tasksSubmittedAfterClosingAreDropped() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        eventThread.close();
        eventThread.execute(runs::incrementAndGet);
        assertTrue(eventThread.awaitEnd(LONG));
        assertEquals(0, runs.get());
    }

    @Test
    void closedThreadDoesNotWaitForPendingTimers() throws InterruptedException {
        eventThread.schedule(TimeUnit.HOURS.toNanos(1), () -> {});
        eventThread.close();
        assertTrue(eventThread.awaitEnd(LONG));
    }

    @Test
    void awaitEndOnTheThreadItselfReturnsAtOnce() {
        assertTrue(callOnThread(() -> {
            try {
                return eventThread.awaitEnd(LONG);
            } catch (InterruptedException e) {
                return false;
            }
        }));
    }

    @Test
    void interruptOfASleepingThreadIsCleared() {
        Thread thread = thread();
        await().until(thread::getState, state -> state == Thread.State.WAITING);
        thread.interrupt();
        assertFalse(callOnThread(() -> Thread.currentThread().isInterrupted()));
    }

    /** The idle thread parks without a timeout, so it does not poll. */
    @Test
    void idleThreadSleepsUntilItIsWoken() {
        Thread thread = thread();
        await().until(thread::getState, state -> state == Thread.State.WAITING);
    }

    @Test
    void failureHandlerThatThrowsDoesNotEndTheThread() throws InterruptedException {
        TaskQueueThread other = new TaskQueueThread("another-thread", thrown -> {
            throw new IllegalStateException("the handler too");
        });
        CompletableFuture<Thread> next = new CompletableFuture<>();
        other.execute(() -> {
            throw new IllegalStateException("as planned");
        });
        other.execute(() -> next.complete(Thread.currentThread()));
        assertNotSame(Thread.currentThread(), next.join());
        other.close();
        assertTrue(other.awaitEnd(LONG));
    }

    /** The same error instance is thrown twice, as the JVM does when it has no memory for a new one. */
    @Test
    void handlerThatRunsOutOfMemoryIsCalledAgainBeforeTheNextTask() throws Exception {
        OutOfMemoryError planned = new OutOfMemoryError("as planned");
        AtomicInteger calls = new AtomicInteger();
        TaskQueueThread other = new TaskQueueThread("another-thread", thrown -> {
            if (calls.incrementAndGet() == 1) {
                throw planned;
            }
        });
        CompletableFuture<Integer> next = new CompletableFuture<>();
        other.execute(() -> {
            throw planned;
        });
        other.execute(() -> next.complete(calls.get()));
        assertEquals(2, next.get(LONG.toSeconds(), TimeUnit.SECONDS));
        other.close();
        assertTrue(other.awaitEnd(LONG));
    }

    @Test
    void threadWhoseFailureHandlerAlwaysRunsOutOfMemoryCanBeClosed() throws InterruptedException {
        TaskQueueThread other = new TaskQueueThread("another-thread", thrown -> {
            throw new OutOfMemoryError("the handler too");
        });
        other.execute(() -> {
            throw new OutOfMemoryError("as planned");
        });
        other.close();
        assertTrue(other.awaitEnd(LONG));
    }

    private Thread thread() {
        return callOnThread(Thread::currentThread);
    }

    private <T> T callOnThread(Supplier<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        eventThread.execute(() -> result.complete(task.get()));
        return result.join();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
