package dev.huck.runtime.node;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.LeaderTask;
import dev.huck.runtime.logging.EngineLogger;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts and interrupts the runs of one {@link LeaderTask} on one replica. {@link LeaderTasks} polls the runner, so the
 * engine's threads do nothing for tasks. Noticing a change late is safe, because the engine checks the term of each of
 * the task's writes. One thread polls; the other methods are thread-safe.
 */
final class LeaderTaskRunner {
    /** How long an interrupted run may take to end before a warning is logged, and before a closing node gives up. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final int MAX_RETRY_DELAY_FACTOR = 30;

    private final LeaderTask task;
    private final Leadership node;
    private final Duration retryDelay;
    private volatile @Nullable Run run;
    private volatile boolean isCancelled;
    private volatile boolean hasEnded;
    /** The last term in which the task has returned. */
    private volatile long completedTerm;

    /** The term of the last run, the pause after that run, and the time at which the pause ends. */
    private long lastTerm;

    private long delay;
    private long retryAt;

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
     * Creates a runner that does nothing until it is polled.
     *
     * @param retryDelay the pause after the first failed run
     */
    LeaderTaskRunner(LeaderTask task, Leadership node, Duration retryDelay) {
        this.task = task;
        this.node = node;
        this.retryDelay = retryDelay;
    }

    /** Makes the next poll interrupt the current run, and prevents further runs. */
    void cancel() {
        isCancelled = true;
    }

    /** Whether the runner has stopped, and its last run has ended. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether the calling thread runs the task. */
    boolean isOwnThread() {
        Run current = run;
        return current != null && Thread.currentThread().equals(current.thread);
    }

    /** Starts or interrupts a run, if the leadership requires it. Never blocks. */
    void poll() {
        Run current = run;
        if (current != null && current.thread.isAlive()) {
            current.interruptIfOver();
            return;
        }
        if (current != null) {
            run = null;
            backOff(current);
        }
        if (!isActive()) {
            hasEnded = true;
            return;
        }
        // A leader's first entry follows all entries of earlier leaders.
        long term = node.appliedTerm();
        if (term > completedTerm && mayRunIn(term) && (term != lastTerm || System.nanoTime() - retryAt >= 0)) {
            delay = term == lastTerm ? delay : 0;
            lastTerm = term;
            Run next = new Run(term);
            run = next;
            next.thread.start();
        }
    }

    /** The delay doubles while runs keep failing early. */
    private void backOff(Run ended) {
        long maxDelay = MAX_RETRY_DELAY_FACTOR * retryDelay.toNanos();
        long now = System.nanoTime();
        delay = delay == 0 || now - ended.startedAt > maxDelay ? retryDelay.toNanos() : Math.min(2 * delay, maxDelay);
        retryAt = now + delay;
    }

    private boolean isActive() {
        return !isCancelled && !node.isStopping();
    }

    private boolean mayRunIn(long term) {
        return isActive() && node.leaderTerm() == term;
    }

    /** One run of the task, on its own thread. */
    private final class Run {
        final Thread thread;
        final long startedAt = System.nanoTime();
        private final long term;
        private volatile boolean isInterrupted;
        private long warnAt;
        private boolean hasWarned;

        Run(long term) {
            this.term = term;
            this.thread = new Thread(this::work, "huck-leader-task-" + term);
            thread.setDaemon(true);
        }

        void interruptIfOver() {
            if (!isInterrupted && !mayRunIn(term)) {
                isInterrupted = true;
                warnAt = System.nanoTime() + STOP_TIMEOUT.toNanos();
                thread.interrupt();
            } else if (isInterrupted && !hasWarned && System.nanoTime() - warnAt > 0) {
                hasWarned = true;
                LOG.warn(
                        "the leader task of term {} ignores its interruption; it can't run again until it has ended",
                        term);
            }
        }

        private void work() {
            try (Client client = node.fencedClient(term)) {
                task.run(client, term);
                // A replica may stop serving and resume within a term. The interrupted task is not done then.
                if (!isInterrupted) {
                    completedTerm = term;
                }
            } catch (Throwable e) {
                if (!isInterrupted && mayRunIn(term)) {
                    LOG.error("the leader task failed in term {}, and will run again", term, e);
                } else {
                    LOG.debug("the leader task of term {} has ended", term, e);
                }
            }
        }
    }
}
