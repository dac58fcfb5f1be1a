package dev.huck.runtime.apply;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.ReplicatedStateListener;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.request.ClientRequest;
import dev.huck.runtime.request.ConnectedClients;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the state machine thread does in each batch: applies entries, publishes the new position, and lets its parts reply. */
final class StateMachineLoop {
    final StateMachineComponents parts;
    private final NodeEnvironment environment;
    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final Replicator replicator;
    private final ConnectedClients clients;
    private final NodeMetrics metrics;
    /** Whether the applied position has changed in the current batch. */
    private boolean positionChanged;

    // The following fields are shared with other threads.
    private volatile Runnable appliedListener = () -> {};
    private volatile long appliedIndex;
    private volatile long appliedTerm;

    StateMachineLoop(ReplicatedState state, StateMachineRunner.Dependencies shared, ConnectedClients clients) {
        this.environment = shared.host().environment();
        this.state = state;
        this.replicator = shared.engine().replicator();
        this.clients = clients;
        this.metrics = shared.host().metrics();
        this.parts = new StateMachineComponents(state, shared, clients, this::runBatch, new StateChangeHandler());
        this.inbox = parts.inbox;
    }

    /** Restores the newest intact snapshot, before the first batch. */
    void boot() {
        parts.persistence.restore();
        appliedIndex = state.index();
        parts.users.applied(state.index(), state.users());
        parts.directory.applied(state);
    }

    /** Returns the index of the last applied entry, as of the end of the last batch. Thread-safe. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the term of that entry. Thread-safe. */
    long appliedTerm() {
        return appliedTerm;
    }

    void onApplied(Runnable listener) {
        appliedListener = listener;
    }

    @SuppressWarnings("ReferenceEquality")
    void applyEntries(List<LogEntry> committed, List<? extends @Nullable ClientRequest @Nullable []> operations) {
        for (int i = 0; i < committed.size(); i++) {
            try {
                Machine before = state.machine();
                parts.entries.apply(committed.get(i), operations.get(i));
                if (state.machine() != before) {
                    // An entry that raises the version may replace the instance, which then has no key listener.
                    parts.keyTracker.onStateReplaced();
                }
                parts.persistence.checkVersion();
            } catch (IncompatibleProgramException e) {
                parts.health.stopForProgram(e);
            }
            parts.keyTracker.sendInvalidations();
            parts.persistence.commitIfDue(committed.get(i));
        }
    }

    private void runBatch(List<Runnable> tasks) {
        parts.health.batchTimer.added(environment.nanoTime());
        try {
            runTasksAndReply(tasks);
        } finally {
            parts.health.batchTimer.done(1, environment.nanoTime());
        }
    }

    private void runTasksAndReply(List<Runnable> tasks) {
        parts.dispatcher.forwarded().trackAppended();
        tasks.forEach(Runnable::run);
        // Publish the index before the replies, so that a client's next request finds its write applied.
        if (positionChanged) {
            metrics.add("entries_applied", Math.max(0, state.index() - appliedIndex));
            appliedIndex = state.index();
            parts.persistence.onStateChanged();
        }
        parts.elementRestorer.endBatch();
        parts.keyTracker.enforceLimits();
        parts.keyTracker.sendInvalidations();
        parts.replyScheduler.endBatch(positionChanged);
        if (parts.keyTracker.hasUnsentInvalidations()) {
            inbox.execute(() -> {}); // Reads have displaced keys from the tracking table; the next batch reports those.
        }
        parts.pubSub.endBatch(RedisHooks.of(state.machine()).pubSubRefusal());
        parts.subscriberReporter.endBatch();
        parts.heap.endBatch();
        parts.applyBatcher.endBatch(positionChanged, hasWaitingClients());
        if (parts.users.pollChanged()) {
            clients.recheckPermissions();
        }
        if (positionChanged) {
            positionChanged = false;
            parts.startup.checkReplay();
            if (state.outOfServiceError() == null) {
                appliedTerm = state.term();
                replicator.applied(appliedIndex);
                parts.heap.applied(appliedIndex);
                appliedListener.run();
                parts.feedReader.onApplied();
                parts.divergenceDetector.onApplied();
                parts.tickScheduler.scheduleNextTick();
            }
        }
        if (parts.startup.hasReplayedLog() && state.outOfServiceError() == null) {
            try {
                parts.persistence.schemas.endBatch();
            } catch (IncompatibleProgramException e) {
                parts.health.stopForProgram(e);
            }
        }
        if (state.outOfServiceError() == null) {
            parts.persistence.endBatch(parts.startup.hasReplayedLog());
        }
    }

    private boolean hasWaitingClients() {
        return parts.pending.hasDeferred()
                || parts.keyTracker.hasClients()
                || parts.pubSub.subscriptions().hasReceivers();
    }

    private final class StateChangeHandler implements ReplicatedStateListener {
        @Override
        public void changed() {
            positionChanged = true;
            parts.users.applied(state.index(), state.users());
            parts.directory.applied(state);
            try {
                parts.persistence.schemas.checkRecordedSchema();
            } catch (IncompatibleProgramException e) {
                parts.health.stopForProgram(e);
            }
        }

        @Override
        public void replaced() {
            parts.persistence.onStateReplaced();
            parts.divergenceDetector.onStateReplaced();
            parts.comparer.onStateReplaced();
            parts.chooser.onStateReplaced();
            parts.failedSteps.onStateReplaced();
            parts.replyScheduler.onStateReplaced();
            parts.keyTracker.onStateReplaced();
            parts.pubSub.subscriptions().onStateReplaced(state.index());
            appliedIndex = state.index();
        }
    }
}
