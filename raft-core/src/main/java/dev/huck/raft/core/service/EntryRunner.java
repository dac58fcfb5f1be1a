package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.CommandReader;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.machine.CommandContext;
import dev.huck.raft.core.machine.CommandWatch;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.machine.MachineFault;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.machine.Rebuild;
import dev.huck.raft.core.machine.StateListener;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries: runs an entry's commands in order, with the entry's time and random seed. State machine
 * thread only.
 */
final class EntryRunner {
    private final MachineState state;
    private final Writes writes;
    private final Dispatcher dispatcher;
    private final WaitingWrites waiting;
    private final CommandTimes times;
    private final Wakeups wakeups;
    private final Rebuild rebuild;
    private final Metrics metrics;
    private final StateListener listener;
    private final CommandContext context;
    private final CommandWatch watch = new CommandWatch();

    /**
     * Creates an applier that continues after the state's applied index.
     *
     * @param context the context that is reused for all commands
     * @param writes runs the commands and writes their replies
     * @param wakeups retries blocked commands and delivers published messages
     * @param rebuild is notified when the state machine fails
     * @param listener is notified when the state has changed
     */
    EntryRunner(
            MachineState state,
            CommandContext context,
            Writes writes,
            Dispatcher dispatcher,
            WaitingWrites waiting,
            CommandTimes times,
            Wakeups wakeups,
            Rebuild rebuild,
            Metrics metrics,
            StateListener listener) {
        this.state = state;
        this.writes = writes;
        this.dispatcher = dispatcher;
        this.waiting = waiting;
        this.times = times;
        this.wakeups = wakeups;
        this.rebuild = rebuild;
        this.metrics = metrics;
        this.listener = listener;
        this.context = context;
    }

    /**
     * Applies an entry if it directly follows the last applied entry, and otherwise skips it.
     *
     * @param operations the operations of this node's clients, indexed by ordinal; null if the entry has no such
     *     operation
     */
    void apply(LogEntry entry, @Nullable Request @Nullable [] operations) {
        if (state.suspect() != null || entry.index() != state.index() + 1) {
            outcomeUnknown(operations, entry.index());
            // Report the applied index again, because an outdated restart notification may have reset it in the
            // consensus core.
            if (state.suspect() == null && entry.index() <= state.index()) {
                listener.changed();
            }
            return;
        }
        if (entry.term() != state.term()) {
            // A new leader does not know which blocked clients are still connected.
            waiting.releaseAll(entry.index(), entry.term());
        }
        try {
            switch (type(entry)) {
                case Entries.NOOP -> applied(entry, Entries.stamp(entry.payload()));
                case Entries.CONFIGURATION -> {
                    configured(Entries.configuration(entry.index(), entry.payload()));
                    dispatcher.configured();
                    if (!state.allWait() && !state.waiting().isEmpty()) {
                        waiting.releaseAsOneIsOlder(entry.index()); // Without ticks, the blocked commands would never time out.
                    }
                    applied(entry, Entries.stamp(entry.payload()));
                }
                case Entries.COMMANDS -> applyCommands(entry, operations);
                default ->
                    throw new MachineFault(new IllegalStateException("an entry has type " + type(entry)
                            + ", written by a newer version of Huck; update this node"));
            }
        } catch (MachineFault e) {
            context.abandon();
            rebuild.failed(e.thrown(), entry.index());
            outcomeUnknown(operations, entry.index());
        } catch (RuntimeException | Error e) {
            // The node is going to stop, but until then no read or snapshot may see a half-applied entry.
            state.distrust("MACHINE this node has failed, and is stopping; nothing was done, ask another node");
            throw e;
        } finally {
            watch.ends();
        }
    }

    CommandWatch watch() {
        return watch;
    }

    private void configured(Configuration configuration) throws MachineFault {
        int newest = state.machine().versions().newest();
        if (configuration.machine() > newest) {
            throw new MachineFault(new IllegalStateException("version " + configuration.machine()
                    + " of the machine's commands is in use from here on, and this build knows them up to " + newest
                    + "; update this node"));
        }
        state.configured(configuration);
    }

    private static byte type(LogEntry entry) {
        return Entries.type(entry.payload());
    }

    private void applyCommands(LogEntry entry, @Nullable Request @Nullable [] operations) throws MachineFault {
        CommandReader calls = Entries.reader(entry.payload());
        context.version(state.configuration().machine());
        context.enter(
                entry.index(),
                entry.term(),
                calls.count(),
                Entries.stamp(entry.payload()),
                Entries.seed(entry.payload()),
                state.readContext().nanos());
        times.pause();
        int count = 0;
        for (; next(calls); count++) {
            watch.begins(entry.index(), count);
            context.moveTo(count);
            Operation operation =
                    operations == null || count >= operations.length ? null : (Operation) operations[count];
            operation = operation == null ? dispatcher.find(calls) : operation;
            if (operation == null || !writes.answer(operation, calls, context)) {
                writes.run(calls, context);
                times.pause();
            }
            if (context.hasConsequences()) {
                wakeups.follow(context);
                times.pause();
            }
            if (calls.isEngines()) {
                followEngines(calls.command());
                times.pause();
            }
            state.ran(entry.index(), context.nanos());
        }
        metrics.add("commands_applied", count);
        applied(entry, context.nanos());
    }

    private void followEngines(Command command) throws MachineFault {
        if (EngineCommands.isTick(command)) {
            wakeups.expire(context);
        } else if (EngineCommands.isUnblock(command)) {
            wakeups.unblock(EngineCommands.subject(command), command.is(3, "error"), context);
        }
    }

    private static boolean next(CommandReader calls) throws MachineFault {
        try {
            return calls.next();
        } catch (RuntimeException e) {
            throw new MachineFault(e);
        }
    }

    private void applied(LogEntry entry, long nanos) {
        state.applied(entry.index(), entry.term(), nanos);
        state.digest().applied(entry);
        listener.changed();
        rebuild.applied(entry.index());
        wakeups.applied(entry.index());
        waiting.sweepLater();
    }

    private void outcomeUnknown(@Nullable Request @Nullable [] operations, long index) {
        if (operations == null) {
            return;
        }
        for (Request operation : operations) {
            if (operation != null) {
                dispatcher.fail(
                        (Operation) operation,
                        "UNKNOWN the command is committed at index " + index + ", but this node's machine failed before"
                                + " its result was known; check whether it was applied before retrying");
            }
        }
    }
}
