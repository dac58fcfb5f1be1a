package dev.huck.raft.core.node;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.LeaderTask;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** The {@link LeaderTask}s of one node. Thread-safe. */
final class LeaderTasks implements LeaderTaskRunner.Leadership {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Supplier<ClientServingComponents> clients;
    private final List<LeaderTaskRunner> runners = new CopyOnWriteArrayList<>();
    private volatile boolean isStopping;

    LeaderTasks(Supplier<ClientServingComponents> clients) {
        this.clients = clients;
    }

    /** Registers a task, and returns an action that cancels the task. */
    Runnable add(LeaderTask task) {
        LeaderTaskRunner runner = new LeaderTaskRunner(Objects.requireNonNull(task, "task"), this, RETRY_DELAY);
        runners.removeIf(LeaderTaskRunner::hasEnded);
        runners.add(runner);
        runner.start();
        return runner::cancel;
    }

    /** Makes all runners interrupt their tasks and end. Allocates no memory. */
    void stop() {
        isStopping = true;
    }

    /** Waits for a limited time until all runs have ended. Allocates no memory if there is no task. */
    void awaitEnd() throws InterruptedException {
        if (!runners.isEmpty()) {
            long deadline = System.nanoTime() + LeaderTaskRunner.STOP_TIMEOUT.toNanos();
            for (LeaderTaskRunner runner : runners) {
                runner.awaitEnd(deadline);
            }
        }
    }

    @Override
    public long leaderTerm() {
        return clients.get().leaderTerm();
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
