package dev.huck.raft.core.server.apply;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.entry.EntryCommandReader;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.platform.jvm.NodeMetrics;
import dev.huck.raft.core.server.blocking.BlockedClients;
import dev.huck.raft.core.server.blocking.BlockedCommandWaker;
import dev.huck.raft.core.server.divergence.FailedStepResolver;
import dev.huck.raft.core.server.divergence.StateMachineRebuilder;
import dev.huck.raft.core.server.machine.AppliedWriteContext;
import dev.huck.raft.core.server.machine.ApplyStepPolicies;
import dev.huck.raft.core.server.machine.FailedStepCommand;
import dev.huck.raft.core.server.machine.ReplicatedState;
import dev.huck.raft.core.server.machine.ReplicatedStateListener;
import dev.huck.raft.core.server.machine.StateMachineFault;
import dev.huck.raft.core.server.machine.StuckCommandDetector;
import dev.huck.raft.core.server.queue.CommandLatencyRecorder;
import dev.huck.raft.core.server.queue.QueuedClientCommand;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries: runs an entry's commands in order, with the entry's time and random seed. State machine
 * thread only.
 */
final class EntryApplier {
    private final ReplicatedState state;
    private final WriteResponder writes;
    private final ReplicationRequestDispatcher dispatcher;
    private final BlockedClients blockedClients;
    private final CommandLatencyRecorder times;
    private final BlockedCommandWaker waker;
    private final StateMachineRebuilder rebuilder;
    private final FailedStepResolver failedSteps;
    private final ApplyStepPolicies stepPolicies;
    private final WritesAwaitingReplay awaitingReplay;
    private final NodeMetrics metrics;
    private final ReplicatedStateListener listener;
    private final AppliedWriteContext context;
    private final StuckCommandDetector stuckCommandDetector = new StuckCommandDetector();
    /** The number of commands of the current entry that have run. */
    private int completedCommands;

    /**
     * Creates an applier that continues after the state's applied index.
     *
     * @param context the context that is reused for all commands
     * @param writes runs the commands and writes their replies
     * @param waker retries blocked commands and delivers published messages
     * @param rebuilder is notified of applied entries
     * @param failedSteps is notified when the state machine fails
     * @param listener is notified when the state has changed
     */
    EntryApplier(
            ReplicatedState state,
            AppliedWriteContext context,
            WriteResponder writes,
            ReplicationRequestDispatcher dispatcher,
            BlockedClients blockedClients,
            CommandLatencyRecorder times,
            BlockedCommandWaker waker,
            StateMachineRebuilder rebuilder,
            FailedStepResolver failedSteps,
            ApplyStepPolicies stepPolicies,
            WritesAwaitingReplay awaitingReplay,
            NodeMetrics metrics,
            ReplicatedStateListener listener) {
        this.state = state;
        this.writes = writes;
        this.dispatcher = dispatcher;
        this.blockedClients = blockedClients;
        this.times = times;
        this.waker = waker;
        this.rebuilder = rebuilder;
        this.failedSteps = failedSteps;
        this.stepPolicies = stepPolicies;
        this.awaitingReplay = awaitingReplay;
        this.metrics = metrics;
        this.listener = listener;
        this.context = context;
        context.observer(state.observer());
    }

    /**
     * Applies an entry if it directly follows the last applied entry, and otherwise skips it.
     *
     * @param operations the operations of this node's clients, indexed by ordinal; null if the entry has no such
     *     operation
     */
    void apply(LogEntry entry, @Nullable ClientRequest @Nullable [] operations) {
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
        if (entry.term() != state.term()) {
            // A new leader does not know which blocked clients are still connected.
            blockedClients.releaseAll(entry.index(), entry.term());
        }
        @Nullable ClientRequest[] local = operations == null ? awaitingReplay.take(entry.index()) : operations;
        stepPolicies.beginEntry(entry.index());
        completedCommands = 0;
        try {
            switch (type(entry)) {
                case LogEntryCodec.NOOP -> finishEntry(entry, LogEntryCodec.stamp(entry.payload()));
                case LogEntryCodec.CONFIGURATION -> {
                    applyConfiguration(LogEntryCodec.configuration(entry.index(), entry.payload()));
                    dispatcher.onConfigurationApplied();
                    if (!state.allSupportBlocking() && !state.blockedCommands().isEmpty()) {
                        // Without ticks, the blocked commands would never time out.
                        blockedClients.releaseForOldMember(entry.index());
                    }
                    finishEntry(entry, LogEntryCodec.stamp(entry.payload()));
                }
                case LogEntryCodec.COMMANDS -> applyCommands(entry, local);
                default ->
                    throw new StateMachineFault(new IllegalStateException("an entry has type " + type(entry)
                            + ", written by a newer version of Huck; update this node"));
            }
        } catch (StateMachineFault e) {
            context.abandon();
            if (failedSteps.onFault(e, entry)) {
                awaitingReplay.keep(entry.index(), local, completedCommands);
            } else {
                awaitingReplay.failAsUnknown(entry.index(), local);
            }
        } catch (RuntimeException | Error e) {
            // The node is going to stop, but until then no read or snapshot may see a half-applied entry.
            state.takeOutOfService("MACHINE this node has failed, and is stopping; nothing was done, ask another node");
            throw e;
        } finally {
            stuckCommandDetector.commandFinished();
        }
    }

    StuckCommandDetector stuckCommandDetector() {
        return stuckCommandDetector;
    }

    private void applyConfiguration(Configuration configuration) throws StateMachineFault {
        int newest = state.machine().versions().newest();
        if (configuration.machine() > newest) {
            throw new StateMachineFault(new IllegalStateException("version " + configuration.machine()
                    + " of the machine's commands is in use from here on, and this build knows them up to " + newest
                    + "; update this node"));
        }
        state.configured(configuration);
    }

    private static byte type(LogEntry entry) {
        return LogEntryCodec.type(entry.payload());
    }

    private void applyCommands(LogEntry entry, @Nullable ClientRequest @Nullable [] operations)
            throws StateMachineFault {
        EntryCommandReader calls = LogEntryCodec.reader(entry.payload());
        context.version(state.configuration().machine());
        context.beginEntry(
                entry.index(),
                entry.term(),
                calls.count(),
                LogEntryCodec.stamp(entry.payload()),
                LogEntryCodec.seed(entry.payload()),
                state.readContext().appliedNanos());
        times.pause();
        int count = 0;
        for (; next(calls); count++) {
            stuckCommandDetector.commandStarted(entry.index(), count);
            context.moveTo(count);
            QueuedClientCommand operation =
                    operations == null || count >= operations.length ? null : (QueuedClientCommand) operations[count];
            operation = operation == null ? dispatcher.findForwarded(calls) : operation;
            if (operation == null || !writes.answer(operation, calls, context)) {
                writes.run(calls, context);
                times.pause();
            }
            completedCommands = count + 1;
            if (context.hasPendingEffects()) {
                waker.processEffects(context);
                times.pause();
            }
            if (calls.isEngineCommand()) {
                FailedStepCommand failedStep = FailedStepCommand.decode(calls.command());
                if (failedStep != null && !failedSteps.onApplied(failedStep, entry, count)) {
                    awaitingReplay.keep(entry.index(), operations, completedCommands);
                    return;
                }
                waker.afterInternalCommand(calls.command(), context);
                times.pause();
            }
            state.commandApplied(entry.index(), context.nanos());
        }
        metrics.add("commands_applied", count);
        finishEntry(entry, context.nanos());
    }

    private static boolean next(EntryCommandReader calls) throws StateMachineFault {
        try {
            return calls.next();
        } catch (RuntimeException e) {
            throw new StateMachineFault(e);
        }
    }

    private void finishEntry(LogEntry entry, long nanos) {
        state.applied(entry.index(), entry.term(), nanos);
        state.digest().applied(entry);
        listener.changed();
        rebuilder.applied(entry.index());
        failedSteps.mayHaveApplied(entry.index());
        waker.applied(entry.index());
        blockedClients.scheduleSweep();
    }
}
