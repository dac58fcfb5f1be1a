package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.replica.membership.LeadershipTransfers;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shuts a node down: transfers leadership, redirects the clients, waits briefly for requests in progress, and stops the
 * threads in order.
 */
final class GracefulShutdown {
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final NodeEnvironment environment;
    private final BatchExecutor eventLoop;
    private final Raft raft;
    private final LeadershipTransfers transfers;
    private final ClientConnections clients;
    private final ReplicatedMachine machine;
    private final Consumer<Runnable> closeFiles;

    private volatile boolean isInProgress;
    /** Whether this node was the leader at some point during the shutdown. */
    private boolean wasLeader;

    /** Present once the shutdown has become a clean stop. */
    private OptionalLong logBase = OptionalLong.empty();

    private volatile EventThread.@Nullable Timer closeTimeout;

    /** The operations that a shutdown performs on the node's client connections. */
    interface ClientConnections {
        /** Tells the clients to move to another node; completes when they have moved or a timeout has expired. */
        CompletionStage<Void> move(long store);

        /** Stops accepting commands from clients. */
        void stop();

        /** Whether any client's command is not answered yet. */
        boolean hasUnansweredCommands();
    }

    /** @param closeFiles closes the log and the other files, and then runs its argument */
    GracefulShutdown(
            NodeEnvironment environment,
            BatchExecutor eventLoop,
            Raft raft,
            LeadershipTransfers transfers,
            ClientConnections clients,
            ReplicatedMachine machine,
            Consumer<Runnable> closeFiles) {
        this.environment = environment;
        this.eventLoop = eventLoop;
        this.raft = raft;
        this.transfers = transfers;
        this.clients = clients;
        this.machine = machine;
        this.closeFiles = closeFiles;
    }

    /**
     * Transfers leadership, redirects the clients, waits briefly for requests in progress, then runs a task on the
     * event-loop thread.
     */
    void begin(Runnable then) {
        eventLoop.execute(() -> {
            isInProgress = true;
            handOver(nextDeadline(), then);
        });
    }

    /** Whether the shutdown has begun. Thread-safe. */
    boolean isInProgress() {
        return isInProgress;
    }

    private long nextDeadline() {
        return environment.nanoTime() + raft.configuration().settings().electionMaxNanos();
    }

    private void handOver(long deadline, Runnable then) {
        boolean hands = transferIfLeader();
        wasLeader |= hands;
        // Clients are redirected to the new leader, so wait until the new leader is known.
        boolean done = !hands && (raft.leader() != 0 || !wasLeader);
        if (done || environment.nanoTime() - deadline > 0) {
            redirectClients(then);
        } else {
            pollLater(() -> handOver(deadline, then));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback continues the shutdown
    private void redirectClients(Runnable then) {
        long leader = raft.leader();
        CompletionStage<Void> gone = leader == 0 || leader == raft.storeId()
                ? CompletableFuture.completedFuture(null)
                : clients.move(leader);
        gone.thenRun(() -> eventLoop.execute(() -> {
            clients.stop();
            drain(nextDeadline(), then);
        }));
    }

    private void drain(long deadline, Runnable then) {
        // This node may have been elected again meanwhile. Commands may also be waiting for a leader on other threads.
        boolean idle = !transferIfLeader()
                && machine.activity().isIdle()
                && !clients.hasUnansweredCommands()
                && !hasUnappliedEntries();
        if (idle || environment.nanoTime() - deadline > 0) {
            logBase = OptionalLong.of(raft.base().index());
            eventLoop.thread().execute(then);
        } else {
            pollLater(() -> drain(deadline, then));
        }
    }

    /** An entry that this node has stored may be acknowledged, and the next program should not be the first to execute it here. */
    private boolean hasUnappliedEntries() {
        return machine.program().isReplayVerified()
                && raft.leader() != 0
                && machine.activity().isInService()
                && machine.appliedIndex() < raft.last().index();
    }

    /**
     * Returns whether this node is the leader of a cluster with other voters. If so, starts a leadership transfer
     * unless one is in progress.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the caller polls the role instead of the future
    private boolean transferIfLeader() {
        boolean leads = raft.role() == Role.LEADER && !raft.configuration().isSoleVoter(raft.storeId());
        if (leads && raft.transferee() == 0) {
            transfers.begin(new CompletableFuture<>());
        }
        return leads;
    }

    private void pollLater(Runnable task) {
        eventLoop.schedule(POLL_INTERVAL_NANOS, task);
    }

    /**
     * Closes the state machine, then the log, then the other files. Does not wait forever for a hung disk.
     *
     * @param end runs once when everything is closed; takes the error if something could not be closed
     */
    void close(Consumer<@Nullable HuckException> end) {
        AtomicBoolean ended = new AtomicBoolean();
        AtomicBoolean machineEnded = new AtomicBoolean();
        long start = environment.nanoTime();
        scheduleTimeout(start, () -> {
            if (ended.compareAndSet(false, true)) {
                end.accept(new HuckException.StorageFailed(
                        "ERR " + (machineEnded.get() ? "the log's disk" : "the machine") + " has not answered for "
                                + TimeUnit.NANOSECONDS.toSeconds(environment.nanoTime() - start)
                                + " s; the node stops as if it had been killed",
                        null));
            }
        });
        // The last replies must be written before any resource that they need is closed.
        machine.close(logBase, () -> {
            machineEnded.set(true);
            closeFiles.accept(() -> {
                Objects.requireNonNull(closeTimeout).cancel();
                eventLoop.thread().close();
                if (ended.compareAndSet(false, true)) {
                    end.accept(null);
                }
            });
        });
    }

    private void scheduleTimeout(long start, Runnable expire) {
        closeTimeout = eventLoop.thread().schedule(CLOSE_TIMEOUT_NANOS, () -> {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(environment.nanoTime() - start);
            if (machine.activity().isSavingAtClose() && seconds < ReplicatedMachine.SAVE_AT_CLOSE_SECONDS) {
                scheduleTimeout(start, expire);
            } else {
                expire.run();
            }
        });
    }
}
