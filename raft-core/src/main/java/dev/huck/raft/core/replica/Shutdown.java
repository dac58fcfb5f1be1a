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
 * Shuts a node down: transfers leadership, lets clients go, waits briefly for requests in progress, and closes the stages in
 * order.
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
    /** Whether this node led when it was told to stop. */
    private boolean led;

    /** The node's clients. */
    interface Clients {
        /** Tells them to move to a node; completed when they have, or have had enough time. */
        CompletionStage<Void> move(long store);

        /** Takes no more commands. */
        void stop();

        /** Whether any of their commands is not answered yet. */
        boolean areWaiting();
    }

    /**
     * Creates the object.
     *
     * @param stage the loop stage
     * @param turns runs a task in a turn of the loop
     * @param isIdle whether no command is in progress on this stage
     * @param files closes what accesses files other than the log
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

    /** Transfers leadership, lets clients go, waits briefly for requests in progress, then runs a task on this stage. */
    void wind(Runnable then) {
        turns.accept(() -> {
            isUnderWay = true;
            handOver(untilPatienceEnds(), then);
        });
    }

    /** Whether the node was told to stop. Thread-safe. */
    boolean isUnderWay() {
        return isUnderWay;
    }

    private long untilPatienceEnds() {
        return environment.nanoTime() + raft.configuration().settings().electionMaxNanos();
    }

    private void handOver(long until, Runnable then) {
        boolean hands = handsOver();
        led |= hands;
        // Clients are told to go to the new leader, which may not be known yet.
        boolean done = !hands && (raft.leader() != 0 || !led);
        if (done || environment.nanoTime() - until > 0) {
            letGo(then);
        } else {
            later(() -> handOver(until, then));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // what follows is in what it runs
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
        // It may have been elected again meanwhile. Commands may also be on other stages, and wait there for a leader.
        boolean idle = !handsOver() && isIdle.getAsBoolean() && !clients.areWaiting() && !machine.owesReceipts();
        if (idle || environment.nanoTime() - until > 0) {
            stage.execute(then);
        } else {
            later(() -> drain(until, then));
        }
    }

    /** Returns whether this node leads other nodes. If so, starts a transfer unless one is in progress. */
    @SuppressWarnings("FutureReturnValueIgnored") // the role is checked again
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
     * Closes the machine, then the log, then the rest. Does not wait forever for a disk that hangs.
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
        // The last replies have to be written before anything that they need is closed.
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
