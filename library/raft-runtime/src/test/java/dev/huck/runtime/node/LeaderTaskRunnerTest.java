package dev.huck.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.LeaderTask;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests when a leader task starts and ends, on a node whose leadership the test sets. */
class LeaderTaskRunnerTest {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor();
    private final List<LeaderTaskRunner> runners = new ArrayList<>();
    private final FakeNode node = new FakeNode();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private final class FakeNode implements LeaderTaskRunner.Leadership {
        final Semaphore polls = new Semaphore(0);
        volatile long leaderTerm = 1;
        volatile long appliedTerm = 1;
        volatile boolean isStopping;

        @Override
        public long leaderTerm() {
            return leaderTerm;
        }

        @Override
        public long appliedTerm() {
            polls.release();
            return appliedTerm;
        }

        @Override
        public boolean isStopping() {
            return isStopping;
        }

        @Override
        public Client fencedClient(long term) {
            return (Client) Proxy.newProxyInstance(
                    Client.class.getClassLoader(),
                    new Class<?>[] {Client.class},
                    (proxy, method, arguments) -> events.add(method.getName() + " " + term));
        }
    }

    @AfterEach
    void stop() {
        node.isStopping = true;
        runners.forEach(runner -> poller.execute(runner::poll));
        poller.shutdown();
    }

    @Test
    void taskStartsOnlyWhenTheLeaderHasAppliedAnEntryOfItsTerm() throws Exception {
        node.leaderTerm = 2;
        start(this::runUntilInterrupted);
        assertNoRunStarts();
        node.appliedTerm = 2;
        expect("run 2");
    }

    @Test
    void taskIsInterruptedIfItsNodeLeadsInAnotherTerm() throws Exception {
        start(this::runUntilInterrupted);
        expect("run 1");
        node.leaderTerm = 3;
        node.appliedTerm = 3;
        expect("close 1", "run 3");
    }

    @Test
    void interruptedTaskRunsAgainIfItsReplicaResumesInTheSameTerm() throws Exception {
        start((client, term) -> {
            events.add("run " + term);
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
        });
        expect("run 1");
        node.leaderTerm = 0;
        expect("close 1");
        node.leaderTerm = 1;
        expect("run 1");
    }

    @Test
    void taskThatReturnsRunsOncePerTerm() throws Exception {
        start((client, term) -> events.add("run " + term));
        expect("run 1", "close 1");
        assertNoRunStarts();
        node.leaderTerm = 2;
        node.appliedTerm = 2;
        expect("run 2", "close 2");
    }

    @Test
    void taskThatThrowsRunsAgainAfterGrowingDelays() throws Exception {
        long began = System.nanoTime();
        AtomicInteger attempts = new AtomicInteger();
        start((client, term) -> {
            if (attempts.incrementAndGet() <= 2) {
                throw new IOException("expected by the test");
            }
            events.add("run " + term);
        });
        expect("close 1", "close 1", "run 1");
        assertTrue(System.nanoTime() - began >= 3 * RETRY_DELAY.toNanos());
    }

    @Test
    void cancelledTaskIsInterruptedAndNeverRunsAgain() throws Exception {
        LeaderTaskRunner runner = start(this::runUntilInterrupted);
        expect("run 1");
        runner.cancel();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!runner.hasEnded()) {
            assertTrue(System.nanoTime() - deadline < 0, "the runner has not ended");
            Thread.sleep(1);
        }
        assertEquals(List.of("close 1"), List.copyOf(events));
    }

    @Test
    void runnerHasNotEndedWhileItsTaskIgnoresTheInterruption() throws Exception {
        Semaphore released = new Semaphore(0);
        LeaderTaskRunner runner = start((client, term) -> {
            events.add("run " + term);
            released.acquireUninterruptibly();
        });
        expect("run 1");
        node.isStopping = true;
        poller.submit(runner::poll).get();
        poller.submit(runner::poll).get();
        assertFalse(runner.hasEnded());
        released.release();
        expect("close 1");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // polling ends with the executor
    private LeaderTaskRunner start(LeaderTask task) {
        LeaderTaskRunner runner = new LeaderTaskRunner(task, node, RETRY_DELAY);
        poller.scheduleWithFixedDelay(runner::poll, 0, 5, TimeUnit.MILLISECONDS);
        runners.add(runner);
        return runner;
    }

    @SuppressWarnings("UnusedVariable") // The signature is that of a task.
    private void runUntilInterrupted(Client client, long term) throws InterruptedException {
        events.add("run " + term);
        new CountDownLatch(1).await();
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertEquals(event, events.poll(30, TimeUnit.SECONDS));
        }
    }

    /** The runner polls the applied term only between runs, so a run would be over by the second poll. */
    private void assertNoRunStarts() throws InterruptedException {
        node.polls.drainPermits();
        assertTrue(node.polls.tryAcquire(2, 30, TimeUnit.SECONDS));
        assertEquals(List.of(), List.copyOf(events));
    }
}
