package dev.huck.raft.core.node;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.LeaderTask;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and interrupts the runs of one {@link LeaderTask}. A supervising thread polls the node's leadership, so the
 * engine's threads do nothing for tasks. Noticing a change late is safe, because the engine checks the term of each of
 * the task's writes. Thread-safe.
 */
final class LeaderTaskRunner {
    /** How long an interrupted run may take to end before a warning is logged, and before a closing node gives up. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_RETRY_DELAY_FACTOR = 30;

    private final LeaderTask task;
    private final Leadership node;
    private final Duration retryDelay;
    private final Thread supervisor;
    private volatile @Nullable Thread worker;
    private volatile boolean isCancelled;
    /** The last term in which the task has returned. */
    private volatile long completedTerm;

    /** The view that a runner has of its node. Thread-safe. */
    interface Leadership {
        /** Returns the term in which the node leads; 0 if the node does not lead. */
        long leaderTerm();

        /** Returns the term of the last entry that the node has applied. */
        long appliedTerm();

        /** Whether the node has begun to stop. */
        boolean isStopping();

        /** Opens a client whose writes enter the log only in the given term. */
        Client fencedClient(long term);
    }

    /**
     * Creates a runner that does nothing until {@link #start} is called.
     *
     * @param retryDelay the pause after the first failed run
     */
    LeaderTaskRunner(LeaderTask task, Leadership node, Duration retryDelay) {
        this.task = task;
        this.node = node;
        this.retryDelay = retryDelay;
        this.supervisor = new Thread(this::supervise, "huck-leader-task-supervisor");
    }

    void start() {
        supervisor.setDaemon(true);
        supervisor.start();
    }

    /** Interrupts the current run, and starts no further run. Does not wait. */
    void cancel() {
        isCancelled = true;
        LockSupport.unpark(supervisor);
    }

    /** Whether the runner has stopped, and its last run has ended. */
    boolean hasEnded() {
        return supervisor.getState() == Thread.State.TERMINATED;
    }

    /** Waits until the runner has ended, at most until the deadline. Returns at once if the task itself calls. */
    void awaitEnd(long deadlineNanos) throws InterruptedException {
        if (!Thread.currentThread().equals(worker)) {
            TimeUnit.NANOSECONDS.timedJoin(supervisor, deadlineNanos - System.nanoTime());
        }
    }

    private boolean isActive() {
        return !isCancelled && !node.isStopping();
    }

    private boolean mayRunIn(long term) {
        return isActive() && node.leaderTerm() == term;
    }

    private void supervise() {
        while (isActive()) {
            // A leader's first entry follows all entries of earlier leaders.
            long term = node.appliedTerm();
            if (term > completedTerm && mayRunIn(term)) {
                runUntilCompleted(term);
            } else {
                pause();
            }
        }
    }

    /** Runs the task until it returns or the term ends. The delay doubles while runs keep failing early. */
    private void runUntilCompleted(long term) {
        long maxDelay = MAX_RETRY_DELAY_FACTOR * retryDelay.toNanos();
        long delay = 0;
        long retryAt = System.nanoTime();
        while (term > completedTerm && mayRunIn(term)) {
            long startedAt = System.nanoTime();
            if (startedAt - retryAt < 0) {
                pause();
            } else {
                runOnce(term);
                long now = System.nanoTime();
                delay = delay == 0 || now - startedAt > maxDelay ? retryDelay.toNanos() : Math.min(2 * delay, maxDelay);
                retryAt = now + delay;
            }
        }
    }

    /** Runs the task on a new thread, interrupts the thread when the term ends, and returns when the run has ended. */
    private void runOnce(long term) {
        Thread thread = new Thread(() -> work(term), "huck-leader-task-" + term);
        thread.setDaemon(true);
        worker = thread;
        thread.start();
        while (thread.isAlive() && mayRunIn(term)) {
            pause();
        }
        thread.interrupt();
        long warnAt = System.nanoTime() + STOP_TIMEOUT.toNanos();
        boolean hasWarned = false;
        while (thread.isAlive()) {
            if (!hasWarned && System.nanoTime() - warnAt > 0) {
                hasWarned = true;
                LOG.warn(
                        "the leader task of term {} ignores its interruption; it can't run again until it has ended",
                        term);
            }
            pause();
        }
    }

    private void work(long term) {
        try (Client client = node.fencedClient(term)) {
            task.run(client, term);
            completedTerm = term;
        } catch (Throwable e) {
            if (mayRunIn(term)) {
                LOG.error("the leader task failed in term {}, and will run again", term, e);
            } else {
                LOG.debug("the leader task of term {} has ended", term, e);
            }
        }
    }

    private static void pause() {
        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
    }
}
