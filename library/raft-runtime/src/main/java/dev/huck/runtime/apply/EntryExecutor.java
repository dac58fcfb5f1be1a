package dev.huck.runtime.apply;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.blocking.BlockedCommandWaker;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.machine.FailedStepCommand;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.machine.WriteExecutor;
import dev.huck.runtime.program.IncompatibleProgramException;

/**
 * Executes a committed entry: makes all of the entry's changes to the state, with the entry's time and random seed. A
 * running node, a rebuild and a restore all use this class, so they reach the same state. For one thread.
 */
final class EntryExecutor {
    /** Connects an entry to the clients and peers of a running node. It must not change the replicated state. */
    interface Listener {
        /** Called before the first entry of a term cancels all blocked commands. */
        default void onNewTerm(LogEntry entry) {}

        /** Called after a configuration is applied, and before it cancels any blocked commands. */
        default void onConfiguration(long index, boolean cancelsBlockedCommands) {}

        /** Passes the current command to the {@code CommittedCommandRunner}, with the receiver of its reply. */
        void run(EntryCommandReader call, AppliedWriteContext context) throws StateMachineFault;

        /** Called after work that belongs to no client's command. */
        default void onEffectsProcessed() {}

        /** Called for a command at whose entry the replicas compare their states. */
        default void onCompareCommand(Command command) {}

        /** Handles a report or decision about a failed step, and returns false to abandon the entry. */
        default boolean onFailedStepCommand(FailedStepCommand command, LogEntry entry, int ordinal) {
            return true;
        }
    }

    private final ReplicatedState state;
    private final WriteExecutor writes;
    private final AppliedWriteContext context;
    private final BlockedCommandWaker waker;
    private final Listener listener;
    private final VersionRange versions;

    /** The command that the state machine has undone after a fault, with which the entry can continue; -1 for none. */
    private int undoneOrdinal = -1;

    /** @param context the context that is reused for all commands */
    EntryExecutor(
            ReplicatedState state,
            WriteExecutor writes,
            AppliedWriteContext context,
            BlockedCommandWaker waker,
            Listener listener) {
        this.state = state;
        this.writes = writes;
        this.context = context;
        this.waker = waker;
        this.listener = listener;
        this.versions = state.machine().versions();
        context.observer(state.observer());
        if (state.machine().isReplayVerified()) {
            writes.outcomes().verify(state::machine);
        }
    }

    /**
     * Executes the entry after the state's applied index.
     *
     * @return false if the listener has abandoned the entry; the state must then be rebuilt
     * @throws StateMachineFault if the state can't be trusted any more
     */
    boolean execute(LogEntry entry) throws StateMachineFault {
        undoneOrdinal = -1;
        if (entry.term() != state.term()) {
            // A new leader does not know which blocked clients are still connected.
            listener.onNewTerm(entry);
            state.blockedCommands().clear();
        }
        writes.beginEntry(entry);
        // Only an entry of commands can correct an unconfirmed time, because deadlines must move with it.
        long nanos = state.clients().time().isConfirmed() ? LogEntryCodec.stamp(entry.payload()) : 0;
        byte type = LogEntryCodec.type(entry.payload());
        try {
            switch (type) {
                case LogEntryCodec.NOOP -> {}
                case LogEntryCodec.CONFIGURATION ->
                    configure(LogEntryCodec.configuration(entry.index(), entry.payload()));
                case LogEntryCodec.COMMANDS -> {
                    if (!runCommands(entry, beginCommands(entry), -1)) {
                        return false;
                    }
                    nanos = context.nanos();
                }
                default ->
                    throw new StateMachineFault(new IllegalStateException(
                            "an entry has type " + type + ", written by a newer version of Huck; update this node"));
            }
        } catch (StateMachineFault e) {
            throw abandon(e);
        }
        end(entry, nanos);
        return true;
    }

    /** Whether the last fault has left the state as it was before one of the entry's commands. */
    boolean canResume() {
        return undoneOrdinal >= 0;
    }

    /** Like {@link #execute}, but begins with the command that was undone. */
    boolean resume(LogEntry entry) throws StateMachineFault {
        int first = undoneOrdinal;
        undoneOrdinal = -1;
        writes.policies().repeatStep();
        try {
            if (!runCommands(entry, LogEntryCodec.reader(entry.payload()), first)) {
                return false;
            }
        } catch (StateMachineFault e) {
            throw abandon(e);
        }
        end(entry, context.nanos());
        return true;
    }

    /** An undone command has no effects left, and the entry's later messages must keep their numbers. */
    private StateMachineFault abandon(StateMachineFault fault) {
        if (!canResume()) {
            context.abandon();
        }
        return fault;
    }

    private void end(LogEntry entry, long nanos) throws StateMachineFault {
        try {
            writes.outcomes().endEntry(entry);
        } catch (IncompatibleProgramException e) {
            throw new StateMachineFault(e);
        }
        state.setUnverifiedUntil(writes.outcomes().unverifiedUntil());
        state.applied(entry.index(), entry.term(), nanos);
        state.digest().applied(entry);
    }

    private void configure(Configuration configuration) throws StateMachineFault {
        if (configuration.machine() > versions.newest()) {
            throw new StateMachineFault(IncompatibleProgramException.versionUnknown(
                    configuration.index(), configuration.machine(), versions));
        }
        state.configured(configuration);
        // The first release had no ticks, so the blocked commands would never time out.
        boolean cancels = !state.allowsBlocking() && !state.blockedCommands().isEmpty();
        listener.onConfiguration(configuration.index(), cancels);
        if (cancels) {
            state.blockedCommands().clear();
        }
    }

    private EntryCommandReader beginCommands(LogEntry entry) throws StateMachineFault {
        EntryCommandReader calls = LogEntryCodec.reader(entry.payload());
        context.version(state.configuration().machine());
        // A read that runs just before the first command has this entry's time.
        TimeCorrection correction = state.advanceTime(entry.payload());
        context.time(state.clients().time());
        context.beginEntry(
                entry.index(),
                entry.term(),
                calls.count(),
                LogEntryCodec.stamp(entry.payload()),
                LogEntryCodec.seed(entry.payload()),
                state.readContext().appliedNanos());
        if (correction != null) {
            correctTime(correction);
        }
        return calls;
    }

    /** @param resumed the ordinal at which the context still stands; -1 to begin with the first command */
    private boolean runCommands(LogEntry entry, EntryCommandReader calls, int resumed) throws StateMachineFault {
        int version = context.version();
        int engineCommands = 0;
        for (int ordinal = 0; next(calls); ordinal++) {
            if (ordinal < resumed) {
                continue;
            }
            Command command = calls.command();
            if (version < versions.oldest() && (!calls.isEngineCommand() || InternalLogCommands.isTick(command))) {
                throw new StateMachineFault(IncompatibleProgramException.versionDropped(
                        command, entry.index(), ordinal, version, versions));
            }
            if (ordinal > resumed) {
                context.moveTo(ordinal);
            }
            try {
                listener.run(calls, context);
            } catch (StateMachineFault e) {
                undoneOrdinal = e.isUndone() ? ordinal : -1;
                throw e;
            }
            if (context.hasPendingEffects()) {
                waker.processEffects(context);
                listener.onEffectsProcessed();
            }
            if (calls.isEngineCommand()) {
                engineCommands++;
                FailedStepCommand failedStep = FailedStepCommand.decode(command);
                if (failedStep != null && !listener.onFailedStepCommand(failedStep, entry, ordinal)) {
                    return false;
                }
                if (InternalLogCommands.isCompare(command)) {
                    listener.onCompareCommand(command);
                }
                waker.afterInternalCommand(command, context);
                listener.onEffectsProcessed();
            }
            state.commandApplied(entry.index(), context.nanos());
        }
        if (engineCommands < calls.count()) {
            state.written(entry.index());
        }
        return true;
    }

    private void correctTime(TimeCorrection correction) throws StateMachineFault {
        CoverageMark.DEADLINES_MOVED.reachIf(correction.nanos() > 0);
        state.sessions().moveDeadlines(correction);
        state.blockedCommands().moveDeadlines(correction);
        context.moveTo(0);
        writes.correctTime(state.machine(), context, correction);
        if (context.hasPendingEffects()) {
            waker.processEffects(context);
            listener.onEffectsProcessed();
        }
    }

    private static boolean next(EntryCommandReader calls) throws StateMachineFault {
        try {
            return calls.next();
        } catch (RuntimeException e) {
            throw new StateMachineFault(e);
        }
    }
}
