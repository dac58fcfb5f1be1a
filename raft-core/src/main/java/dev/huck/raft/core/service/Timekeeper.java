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
 * Advances replicated time while there are no writes, by writing a tick command to the log. The leader writes a tick
 * when a state machine timer is due or a blocked command times out. Any node writes a tick when one of its reads
 * depends on the current time. State machine thread only, unless stated otherwise.
 */
final class Timekeeper {
    private static final Logger LOG = LoggerFactory.getLogger(Timekeeper.class);
    /** The wall clock may jump forward, so the next deadline is checked at least this often. */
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
    /** The reads that wait for the tick in flight, and the reads that arrived after that tick was sent. */
    private List<Runnable> readers = new ArrayList<>();

    private List<Runnable> nextReaders = new ArrayList<>();
    private boolean ticking;
    /** The replicated time of the last state change, and the monotonic time at which this node noticed it. */
    private long seen;

    private long seenAt;
    private Stage.@Nullable Timer timer;
    private long timerAt;

    /**
     * Creates a scheduler with no tick scheduled.
     *
     * @param stage the state machine thread
     * @param inbox runs a task in a batch of the state machine thread
     * @param isForwarding whether this node accepts writes while it is a follower
     * @param clients opens a client for internal commands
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
     * Returns the time that a command would get if this node wrote it to the log now. That is this node's wall clock
     * or, if an earlier leader's clock was ahead, the last replicated time plus the time elapsed since. On a follower
     * the value is an estimate, which is good enough to decide whether a read needs a tick first.
     *
     * @return nanoseconds since the epoch; 0 while this node can't submit a tick
     */
    long now() {
        return (replicator.leads() || isForwarding) && state.allWait()
                ? Math.max(environment.wallNanos(), seen + environment.nanoTime() - seenAt)
                : 0;
    }

    /** Writes or schedules the next tick, after the state has changed. */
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
            LOG.error("the state machine's nextTick() has failed, so no tick is scheduled for it", e);
            return patience;
        }
    }

    private void lookIn(long nanos) {
        long at = environment.nanoTime() + nanos;
        if (timer != null && timerAt - at <= 0) {
            return; // The earlier timer will schedule the later deadline when it fires.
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

    /** Writes a tick, and runs a task once the tick is applied or has failed. */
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

    /** Writes an internal command to the log, and retries after a failure as long as this node is the leader. */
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
