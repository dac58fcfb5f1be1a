package dev.huck.raft.core.replica;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.members.Transfers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shuts a node down: transfers leadership, redirects the clients, waits briefly for requests in progress, and stops the
 * threads in order.
 */
final class Shutdown {
    private static final long CLOSING_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Environment environment;
    private final Stage stage;
    private final Consumer<Runnable> turns;
    private final Raft raft;
    private final Transfers transfers;
    private final Clients clients;
    private final BooleanSupplier isIdle;
    private final ReplicatedMachine machine;
    private final LogWriter writer;
    private final Runnable files;

    private volatile boolean isUnderWay;
    /** Whether this node was the leader at some point during the shutdown. */
    private boolean led;

    /** The operations that a shutdown performs on the node's client connections. */
    interface Clients {
        /** Tells the clients to move to another node; completes when they have moved or a timeout has expired. */
        CompletionStage<Void> move(long store);

        /** Stops accepting commands from clients. */
        void stop();

        /** Whether any client's command is not answered yet. */
        boolean areWaiting();
    }

    /**
     * @param stage the event-loop thread
     * @param turns runs a task in an event-loop iteration
     * @param isIdle tells whether no command is in progress on the event-loop thread
     * @param files closes the components that access files other than the log
     */
    Shutdown(
            Environment environment,
            Stage stage,
            Consumer<Runnable> turns,
            Raft raft,
            Transfers transfers,
            Clients clients,
            BooleanSupplier isIdle,
            ReplicatedMachine machine,
            LogWriter writer,
            Runnable files) {
        this.environment = environment;
        this.stage = stage;
        this.turns = turns;
        this.raft = raft;
        this.transfers = transfers;
        this.clients = clients;
        this.isIdle = isIdle;
        this.machine = machine;
        this.writer = writer;
        this.files = files;
    }

    /**
     * Transfers leadership, redirects the clients, waits briefly for requests in progress, then runs a task on the
     * event-loop thread.
     */
    void wind(Runnable then) {
        turns.accept(() -> {
            isUnderWay = true;
            handOver(untilPatienceEnds(), then);
        });
    }

    /** Whether the shutdown has begun. Thread-safe. */
    boolean isUnderWay() {
        return isUnderWay;
    }

    private long untilPatienceEnds() {
        return environment.nanoTime() + raft.configuration().settings().electionMaxNanos();
    }

    private void handOver(long until, Runnable then) {
        boolean hands = handsOver();
        led |= hands;
        // Clients are redirected to the new leader, so wait until the new leader is known.
        boolean done = !hands && (raft.leader() != 0 || !led);
        if (done || environment.nanoTime() - until > 0) {
            letGo(then);
        } else {
            later(() -> handOver(until, then));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback continues the shutdown
    private void letGo(Runnable then) {
        long leader = raft.leader();
        CompletionStage<Void> gone = leader == 0 || leader == raft.storeId()
                ? CompletableFuture.completedFuture(null)
                : clients.move(leader);
        gone.thenRun(() -> turns.accept(() -> {
            clients.stop();
            drain(untilPatienceEnds(), then);
        }));
    }

    private void drain(long until, Runnable then) {
        // This node may have been elected again meanwhile. Commands may also be waiting for a leader on other threads.
        boolean idle = !handsOver() && isIdle.getAsBoolean() && !clients.areWaiting() && !machine.owesReceipts();
        if (idle || environment.nanoTime() - until > 0) {
            stage.execute(then);
        } else {
            later(() -> drain(until, then));
        }
    }

    /**
     * Returns whether this node is the leader of a cluster with other voters. If so, starts a leadership transfer
     * unless one is in progress.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the caller polls the role instead of the future
    private boolean handsOver() {
        boolean leads = raft.role() == Role.LEADER && !raft.configuration().isSoleVoter(raft.storeId());
        if (leads && raft.transferee() == 0) {
            transfers.begin(new CompletableFuture<>());
        }
        return leads;
    }

    private void later(Runnable task) {
        stage.schedule(DRAIN_NANOS, () -> turns.accept(task));
    }

    /**
     * Closes the state machine, then the log, then the other files. Does not wait forever for a hung disk.
     *
     * @param end runs once when everything is closed; takes the error if something could not be closed
     */
    void close(Consumer<@Nullable HuckException> end) {
        AtomicBoolean ended = new AtomicBoolean();
        AtomicBoolean machineEnded = new AtomicBoolean();
        Stage.Timer late = stage.schedule(CLOSING_NANOS, () -> {
            if (ended.compareAndSet(false, true)) {
                end.accept(new HuckException.StorageFailed(
                        "ERR " + (machineEnded.get() ? "the log's disk" : "the machine") + " has not answered for "
                                + TimeUnit.NANOSECONDS.toSeconds(CLOSING_NANOS)
                                + " s; the node stops as if it had been killed",
                        null));
            }
        });
        // The last replies must be written before any resource that they need is closed.
        machine.close(() -> {
            machineEnded.set(true);
            writer.close(() -> {
                late.cancel();
                files.run();
                stage.close();
                if (ended.compareAndSet(false, true)) {
                    end.accept(null);
                }
            });
        });
    }
}
