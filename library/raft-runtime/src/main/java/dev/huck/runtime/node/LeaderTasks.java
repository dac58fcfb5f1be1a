package dev.huck.runtime.node;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Options;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.RestoreHold;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link LeaderTask}s of one node. One thread polls the runners of all groups, and exists only while there are
 * runners. Thread-safe.
 */
final class LeaderTasks implements LeaderTaskRunner.Leadership {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Supplier<ClientServingComponents> clients;
    /** The runners of a task, oldest first. Only the first is polled, so the runs on successive replicas don't overlap. */
    private final Map<Object, Queue<LeaderTaskRunner>> runners = new ConcurrentHashMap<>();

    private volatile @Nullable Thread supervisor;
    private volatile boolean isStopping;

    /** Identifies a task of a kind, by its position among that kind's tasks, in one group. */
    private record DeclaredTask(String kind, int number, String group) {}

    LeaderTasks(Supplier<ClientServingComponents> clients) {
        this.clients = clients;
    }

    /** Registers a task, and returns an action that cancels the task. */
    Runnable add(LeaderTask task) {
        LeaderTaskRunner runner = new LeaderTaskRunner(
                Objects.requireNonNull(task, "task"), new ServingLeadership(this, () -> true), RETRY_DELAY);
        supervise(runner, runner);
        return runner::cancel;
    }

    /**
     * Registers the tasks of a replica's kind, which end with the replica.
     *
     * @param isServing whether the replica is a confirmed member of its group. A folder that a dropped group has left
     *     behind may elect itself before the node knows of the drop
     */
    void addDeclared(
            Options options,
            String kind,
            String group,
            LeaderTaskRunner.Leadership replica,
            BooleanSupplier isServing) {
        int number = 0;
        for (Function<String, LeaderTask> tasks : options.leaderTasks().getOrDefault(kind, List.of())) {
            LeaderTask task = (client, term) -> tasks.apply(group).run(client, term);
            supervise(
                    new DeclaredTask(kind, number++, group),
                    new LeaderTaskRunner(task, new ServingLeadership(replica, isServing), RETRY_DELAY));
        }
    }

    private synchronized void supervise(Object key, LeaderTaskRunner runner) {
        runners.computeIfAbsent(key, absent -> new ConcurrentLinkedQueue<>()).add(runner);
        if (supervisor == null) {
            Thread thread = new Thread(this::pollRunners, "huck-leader-task-supervisor");
            thread.setDaemon(true);
            thread.start();
            supervisor = thread;
        }
    }

    private void pollRunners() {
        boolean hasRunners = true;
        while (hasRunners) {
            try {
                hasRunners = pollOnce();
            } catch (OutOfMemoryError e) {
                // The tasks must still be interrupted once there is memory again.
            }
            if (hasRunners) {
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            }
        }
    }

    /** Returns false if no runner is left. */
    private synchronized boolean pollOnce() {
        for (Queue<LeaderTaskRunner> queue : runners.values()) {
            try {
                queue.element().poll();
            } catch (RuntimeException e) {
                LOG.debug("the leadership of a replica can't be read", e); // The other replicas are still polled.
            }
            if (queue.element().hasEnded()) {
                queue.remove();
            }
        }
        runners.values().removeIf(Queue::isEmpty);
        if (runners.isEmpty()) {
            supervisor = null;
        }
        return !runners.isEmpty();
    }

    /** Whether the cluster may act on other systems. */
    private boolean isReleased() {
        return clients.get().runner().directory().restoreHold() == RestoreHold.Status.RELEASED;
    }

    /** Makes all runners interrupt their tasks and end. Allocates no memory. */
    void stop() {
        isStopping = true;
    }

    /**
     * Waits for a limited time until all runs have ended, except a run that calls this method. Allocates no memory if
     * there is no task.
     */
    void awaitEnd() throws InterruptedException {
        long deadline = System.nanoTime() + LeaderTaskRunner.STOP_TIMEOUT.toNanos();
        for (Thread thread = supervisor;
                thread != null && hasOtherRunner() && deadline - System.nanoTime() > 0;
                thread = supervisor) {
            TimeUnit.NANOSECONDS.timedJoin(thread, POLL_INTERVAL_NANOS);
        }
    }

    private boolean hasOtherRunner() {
        return runners.values().stream().map(Queue::peek).anyMatch(first -> first != null && !first.isOwnThread());
    }

    /** The leadership of a replica, which counts only while the replica serves, its node runs, and no restore holds the cluster. */
    private final class ServingLeadership implements LeaderTaskRunner.Leadership {
        private final LeaderTaskRunner.Leadership replica;
        private final BooleanSupplier isServing;

        ServingLeadership(LeaderTaskRunner.Leadership replica, BooleanSupplier isServing) {
            this.replica = replica;
            this.isServing = isServing;
        }

        @Override
        public long leaderTerm() {
            return isReleased() && isServing.getAsBoolean() ? replica.leaderTerm() : 0;
        }

        @Override
        public long appliedTerm() {
            return replica.appliedTerm();
        }

        @Override
        public boolean isStopping() {
            return isStopping || replica.isStopping();
        }

        @Override
        public Client fencedClient(long term) {
            return replica.fencedClient(term);
        }
    }

    @Override
    public long leaderTerm() {
        return clients.get().context().proposer().state().leaderTerm();
    }

    @Override
    public long appliedTerm() {
        return clients.get().runner().appliedTerm();
    }

    @Override
    public boolean isStopping() {
        return isStopping;
    }

    @Override
    public Client fencedClient(long term) {
        return clients.get().fencedClient(term);
    }
}
