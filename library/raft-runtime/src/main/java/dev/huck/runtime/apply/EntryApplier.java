package dev.huck.runtime.apply;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.blocking.BlockedClients;
import dev.huck.runtime.blocking.BlockedCommandWaker;
import dev.huck.runtime.comparison.FailedStepResolver;
import dev.huck.runtime.comparison.StateChooser;
import dev.huck.runtime.comparison.StateComparer;
import dev.huck.runtime.comparison.StateMachineRebuilder;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.machine.FailedStepCommand;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.ReplicatedStateListener;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.machine.StuckCommandDetector;
import dev.huck.runtime.machine.WriteExecutor;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.queue.CommandLatencyRecorder;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedWrite;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.ForwardedConnection;
import org.jspecify.annotations.Nullable;

/**
 * Passes a running node's committed entries to the {@link EntryExecutor}, and connects them to the node's clients and to
 * the handling of failures. State machine thread only.
 */
final class EntryApplier implements EntryExecutor.Listener {
    private final ReplicatedState state;
    private final WriteResponder writes;
    private final ReplicationRequestDispatcher dispatcher;
    private final BlockedClients blockedClients;
    private final CommandLatencyRecorder times;
    private final BlockedCommandWaker waker;
    private final StateMachineRebuilder rebuilder;
    private final FailedStepResolver failedSteps;
    private final StateComparer comparer;
    private final StateChooser chooser;
    private final WritesAwaitingReplay awaitingReplay;
    private final NodeMetrics metrics;
    private final ReplicatedStateListener listener;
    private final EntryExecutor executor;
    private final StuckCommandDetector stuckCommandDetector = new StuckCommandDetector();
    /** The number of commands of the current entry that have run. */
    private int completedCommands;
    /** The operations of this node's clients in the current entry, indexed by ordinal; null if there are none. */
    private @Nullable ClientRequest @Nullable [] localOperations;

    /** The current entry's command to compare the states; null if it has none. */
    private @Nullable Command compareCommand;

    /** Whether a client of this node has got a result of the current entry from this replica. */
    private boolean isAnswered;

    EntryApplier(
            ReplicatedState state,
            AppliedWriteContext context,
            WriteResponder writes,
            ReplicationRequestDispatcher dispatcher,
            CommandLatencyRecorder times,
            BlockedCommandWaker waker,
            StateMachineRebuilder rebuilder,
            FailedStepResolver failedSteps,
            StateComparer comparer,
            StateChooser chooser,
            WriteExecutor writeExecutor,
            WritesAwaitingReplay awaitingReplay,
            NodeMetrics metrics,
            ReplicatedStateListener listener) {
        this.state = state;
        this.writes = writes;
        this.dispatcher = dispatcher;
        this.blockedClients = dispatcher.blockedClients();
        this.times = times;
        this.waker = waker;
        this.rebuilder = rebuilder;
        this.failedSteps = failedSteps;
        this.comparer = comparer;
        this.chooser = chooser;
        this.awaitingReplay = awaitingReplay;
        this.metrics = metrics;
        this.listener = listener;
        this.executor = new EntryExecutor(state, writeExecutor, context, waker, this);
    }

    /**
     * Applies an entry if it directly follows the last applied entry, and otherwise skips it.
     *
     * @param operations the operations of this node's clients, indexed by ordinal; null if the entry has no such
     *     operation
     */
    void apply(LogEntry entry, @Nullable ClientRequest @Nullable [] operations) {
        boolean isResumed = failedSteps.resumeAt(entry);
        if (state.outOfServiceError() != null || entry.index() != state.index() + 1) {
            if (entry.index() > state.index() && (failedSteps.isAwaitingDecision() || !awaitingReplay.isEmpty())) {
                awaitingReplay.keep(entry.index(), operations, 0);
            } else {
                awaitingReplay.failAsUnknown(entry.index(), operations);
            }
            failedSteps.read(entry);
            // Report the applied index again, because an outdated restart notification may have reset it in the
            // consensus core.
            if (state.outOfServiceError() == null && entry.index() <= state.index()) {
                listener.changed();
            }
            return;
        }
        @Nullable ClientRequest[] local = operations == null ? awaitingReplay.take(entry.index()) : operations;
        localOperations = local;
        if (!isResumed) {
            completedCommands = 0;
            compareCommand = null;
            isAnswered = false;
        }
        times.pause();
        try {
            if (isResumed ? executor.resume(entry) : executor.execute(entry)) {
                finishEntry(entry);
            } else {
                awaitingReplay.keep(entry.index(), local, completedCommands);
            }
        } catch (StateMachineFault e) {
            if (e.thrown() instanceof IncompatibleProgramException incompatible) {
                awaitingReplay.failAsUnknown(entry.index(), local);
                throw incompatible;
            }
            if (failedSteps.onFault(e, entry, executor.canResume())) {
                awaitingReplay.keep(entry.index(), local, completedCommands);
            } else {
                awaitingReplay.failAsUnknown(entry.index(), local);
            }
        } catch (RuntimeException | Error e) {
            // The node is going to stop, but until then no read or snapshot may see a half-applied entry.
            state.takeOutOfService("MACHINE this node has failed, and is stopping; nothing was done, ask another node");
            throw e;
        } finally {
            localOperations = null;
            stuckCommandDetector.commandFinished();
        }
    }

    StuckCommandDetector stuckCommandDetector() {
        return stuckCommandDetector;
    }

    @Override
    public void onNewTerm(LogEntry entry) {
        blockedClients.releaseAll(entry.index(), entry.term());
    }

    @Override
    public void onConfiguration(long index, boolean cancelsBlockedCommands) {
        comparer.onConfiguration();
        if (cancelsBlockedCommands) {
            blockedClients.releaseForOldMember(index);
        }
    }

    @Override
    public void run(EntryCommandReader call, AppliedWriteContext context) throws StateMachineFault {
        int ordinal = completedCommands;
        stuckCommandDetector.commandStarted(context.index(), ordinal);
        @Nullable ClientRequest[] operations = localOperations;
        QueuedClientCommand operation =
                operations == null || ordinal >= operations.length ? null : (QueuedClientCommand) operations[ordinal];
        operation = operation == null ? dispatcher.findForwarded(call) : operation;
        if (operation instanceof QueuedWrite && !call.isEngineCommand() && state.refusal() != null) {
            dispatcher.fail(
                    operation,
                    "UNKNOWN the command is committed at index " + context.index() + ", but this node's state differs"
                            + " from that on other nodes; check on another node whether it was applied before retrying");
        }
        if (!(operation instanceof QueuedWrite write) || !writes.answer(write, call, context)) {
            writes.run(call, context);
            times.pause();
        } else if (!call.isEngineCommand() && !(write.replies().connection() instanceof ForwardedConnection)) {
            isAnswered = true;
        }
        if (operation != null) {
            operation.markApplied();
        }
        if (context.observer().hasAuditedCommands()) {
            context.observer()
                    .audit(operation instanceof QueuedWrite write ? write.actor() : writes.actorOfRelayed(call));
        }
        completedCommands = ordinal + 1;
    }

    @Override
    public void onCompareCommand(Command command) {
        if (compareCommand == null || InternalLogCommands.isRegular(compareCommand)) {
            compareCommand = command;
        }
    }

    @Override
    public void onEffectsProcessed() {
        times.pause();
    }

    @Override
    public boolean onFailedStepCommand(FailedStepCommand command, LogEntry entry, int ordinal) {
        return failedSteps.onApplied(command, entry, ordinal);
    }

    private void finishEntry(LogEntry entry) {
        if (completedCommands > 0) {
            metrics.add("commands_applied", completedCommands);
            comparer.onCommandsApplied(compareCommand);
        }
        chooser.onApplied(entry.index(), isAnswered);
        listener.changed();
        rebuilder.applied(entry.index());
        failedSteps.mayHaveApplied(entry.index());
        waker.applied(entry.index());
        blockedClients.scheduleSweep();
    }
}
