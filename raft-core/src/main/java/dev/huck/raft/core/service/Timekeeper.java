package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.machine.InternalClient;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.session.WaitingCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets replicated time go on where nobody writes: when the machine has something to do, when the patience of a command that
 * waits ends, or when a read depends on it. That takes a command in the log. The node that leads writes it; another
 * node only for a read of its own. Machine stage only, unless stated otherwise.
 */
final class Timekeeper {
    private static final Logger LOG = LoggerFactory.getLogger(Timekeeper.class);
    /** The wall clock may be set forward, so it is looked at from time to time. */
    private static final long LONGEST_NANOS = 1_000_000_000L;

    private static final long RETRY_NANOS = 100_000_000L;

    private final Environment environment;
    private final Stage stage;
    private final Consumer<Runnable> inbox;
    private final MachineState state;
    private final Replicator replicator;
    private final boolean isForwarding;
    private final Supplier<InternalClient> clients;
    private @Nullable InternalClient client;
    /** What waits for the tick that is under way, and what came after it was sent. */
    private List<Runnable> readers = new ArrayList<>();

    private List<Runnable> nextReaders = new ArrayList<>();
    private boolean ticking;
    /** The replicated time of the last change of the state, and when that was. */
    private long seen;

    private long seenAt;
    private Stage.@Nullable Timer timer;
    private long timerAt;

    /**
     * Creates the object.
     *
     * @param stage the machine stage
     * @param inbox runs a task in a turn of that stage
     * @param isForwarding whether this node takes writes while another one leads
     * @param clients opens a client for the engine's own commands
     */
    Timekeeper(
            Environment environment,
            Stage stage,
            Consumer<Runnable> inbox,
            MachineState state,
            Replicator replicator,
            boolean isForwarding,
            Supplier<InternalClient> clients) {
        this.isForwarding = isForwarding;
        this.environment = environment;
        this.stage = stage;
        this.inbox = inbox;
        this.state = state;
        this.replicator = replicator;
        this.clients = clients;
    }

    /**
     * The time that a command would get if this node wrote one now. That is its wall clock, or, where earlier leaders' clocks
     * were ahead, their time and what has passed since. Where another node leads, it is an estimate: good enough to tell
     * when a read should have the leader's time written first.
     *
     * @return nanoseconds since the epoch; 0 while this node can write nothing
     */
    long now() {
        return (replicator.leads() || isForwarding) && state.allWait()
                ? Math.max(environment.wallNanos(), seen + environment.nanoTime() - seenAt)
                : 0;
    }

    /** Sets the next tick, after the state has changed. */
    void look() {
        if (state.readContext().nanos() != seen) {
            seen = state.readContext().nanos();
            seenAt = environment.nanoTime();
        }
        if (ticking || state.suspect() != null || !state.allWait()) {
            return;
        }
        long due = due();
        if (due == Long.MAX_VALUE || !replicator.leads()) {
            return;
        }
        long left = due - now();
        if (left <= 0) {
            tick();
        } else {
            lookIn(Math.min(left, LONGEST_NANOS));
        }
    }

    private long due() {
        WaitingCommand first = state.waiting().first();
        long patience = first == null ? Long.MAX_VALUE : first.until();
        try {
            return Math.min(patience, state.machine().nextTick());
        } catch (RuntimeException e) {
            LOG.error("the machine can't say when its next tick is due; it gets none", e);
            return patience;
        }
    }

    private void lookIn(long nanos) {
        long at = environment.nanoTime() + nanos;
        if (timer != null && timerAt - at <= 0) {
            return; // When it fires, it finds the later time.
        }
        if (timer != null) {
            timer.cancel();
        }
        timerAt = at;
        timer = stage.schedule(
                nanos,
                () -> inbox.accept(() -> {
                    timer = null;
                    look();
                }));
    }

    /** Runs a task once the log has reached the leader's present time, or if that fails. */
    void settle(Runnable task) {
        nextReaders.add(task);
        if (!ticking) {
            tick();
        }
    }

    private void tick() {
        ticking = true;
        readers = nextReaders;
        nextReaders = new ArrayList<>();
        client().write(EngineCommands.TICK)
                .whenComplete((answer, none) -> inbox.accept(() ->
                        ticked(answer.result().isError() || answer.result().asLong() == 0)));
    }

    private void ticked(boolean failed) {
        ticking = false;
        readers.forEach(Runnable::run);
        readers = List.of();
        if (!nextReaders.isEmpty()) {
            tick();
        } else if (failed) {
            lookIn(RETRY_NANOS);
        } else {
            look();
        }
    }

    /** Writes a command of the engine to the log, again and again while this node leads. */
    void propose(Command command) {
        client().write(command).whenComplete((answer, none) -> {
            if (answer.result().isError() && replicator.leads()) {
                stage.schedule(RETRY_NANOS, () -> inbox.accept(() -> propose(command)));
            }
        });
    }

    private InternalClient client() {
        InternalClient open = client;
        if (open == null || open.isClosed()) {
            open = clients.get();
            client = open;
        }
        return open;
    }
}
