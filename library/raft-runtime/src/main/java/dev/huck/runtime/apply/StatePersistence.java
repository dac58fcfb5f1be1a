package dev.huck.runtime.apply;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.comparison.SuspicionTracker;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.ApplyStepPolicies;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.WriteExecutor;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.program.OutcomeTracker;
import dev.huck.runtime.request.ConnectedClients;
import dev.huck.runtime.snapshot.SnapshotTaker;
import dev.huck.runtime.snapshot.VersionSnapshotTrigger;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Saves and restores the state: its snapshots, and the outcomes and the schema against which a replay is checked. State
 * machine thread only, unless stated otherwise.
 */
public final class StatePersistence {
    final OutcomeWriter outcomes;
    final SchemaGuard schemas;
    private final ReplicatedState state;
    private final SuspicionTracker suspicion;
    private final ProcessResources host;
    private final Replicator replicator;
    private final SnapshotStore snapshotStore;
    private final ApplyStepPolicies stepPolicies;
    private final VersionSnapshotTrigger versionSnapshots;
    private final SnapshotTaker snapshots;
    private final OutcomeTracker tracker;
    private final EventThread machineThread;
    private final EventThread snapshotThread;
    private final boolean isVerified;
    private final Runnable recordStateSoon;
    /** The requested snapshots that wait until the replay is verified. */
    private final List<Runnable> deferredSavers = new ArrayList<>();
    /** The index of the state with which this process has started. */
    private volatile long startIndex;

    private boolean isClosing;
    private volatile boolean isLogChecked;
    private volatile boolean savesAtClose;
    private volatile boolean isSavingAtClose;

    StatePersistence(
            ReplicatedState state,
            StateMachineRunner.Dependencies shared,
            WriteExecutor executor,
            EventThread machineThread,
            EventThread snapshotThread,
            ConnectedClients clients,
            SuspicionTracker suspicion) {
        this.suspicion = suspicion;
        this.state = state;
        this.host = shared.host();
        this.replicator = shared.engine().replicator();
        this.snapshotStore = shared.snapshots();
        this.stepPolicies = executor.policies();
        NodeEnvironment env = host.environment();
        this.schemas = new SchemaGuard(
                shared.engine().digestChannel().self(), state, env, host.hold(), machineThread, host.files(), clients);
        this.machineThread = machineThread;
        this.snapshotThread = snapshotThread;
        this.isVerified = state.machine().isReplayVerified();
        this.recordStateSoon = host.recordingTime().limit(machineThread, this::recordState);
        this.outcomes = new OutcomeWriter(executor.outcomes(), env, machineThread, host.files(), isVerified);
        this.versionSnapshots = new VersionSnapshotTrigger(replicator);
        this.snapshots = new SnapshotTaker(
                state, snapshotStore, snapshotThread, replicator, env::nanoTime, this::onSnapshotSaved);
        this.tracker = executor.outcomes();
        if (env.replica() == null) {
            host.replay().add(this::isLogChecked);
        }
    }

    /** Restores the newest intact snapshot. Called before the node starts, by the thread that opens it. */
    void restore() {
        try {
            schemas.checkSavedSchema();
            outcomes.load(state.machine());
            state.restoreNewest();
            startIndex = state.index();
            schemas.checkRecordedSchema();
            onStateReplaced();
        } catch (IncompatibleProgramException e) {
            throw e.toFailure(host.environment().replica());
        } catch (HuckException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw IncompatibleProgramException.unreadableSnapshot(e);
        }
    }

    /** Returns the writer of snapshots, for its status. Thread-safe. */
    public SnapshotTaker snapshots() {
        return snapshots;
    }

    void onStateReplaced() {
        versionSnapshots.onStateReplaced(state.configuration());
        if (isVerified) {
            tracker.onStateReplaced(state.index());
            if (state.index() < startIndex) {
                outcomes.reload(); // The rebuild executes writes that only an earlier program may have executed.
            }
        }
    }

    /**
     * Returns the index that a backup should cover, because only an earlier program may be able to replay the writes up to it; 0
     * for none. A state on disk may be too large for a backup after each start. Thread-safe.
     */
    public long lastIndexOfEarlierProgram() {
        return isVerified && state.disk() == null ? startIndex : 0;
    }

    boolean isVerified() {
        return isVerified;
    }

    /** Called after a batch that has changed the state, before its replies are sent. */
    void onStateChanged() {
        if (tracker.isStateUnrecorded()) {
            recordStateSoon.run();
        }
        outcomes.endBatch();
        if (!deferredSavers.isEmpty()) {
            List<Runnable> savers = List.copyOf(deferredSavers);
            deferredSavers.clear();
            savers.forEach(this::save);
        }
    }

    /** A state on disk may be too large for a checksum, but a commit is cheap, and leaves nothing to replay. */
    private void recordState() {
        if (isClosing || !tracker.isStateUnrecorded() || !maySave()) {
            return;
        }
        if (state.disk() == null) {
            tracker.recordState();
            outcomes.endBatch();
        } else {
            state.commit();
            tracker.onStateCommitted();
        }
    }

    /** Makes a verified state be saved at the close; see {@link ReplicatedMachine#close}. Thread-safe. */
    void saveWhenClosed(long logBase) {
        if (isVerified) {
            snapshotStore.keepOldestFrom(logBase);
            savesAtClose = true;
        }
    }

    /** Whether the snapshot of a clean stop is being taken. Thread-safe. */
    public boolean isSavingAtClose() {
        return isSavingAtClose;
    }

    /** Saves the state of a clean stop, unless no write would be replayed, and then runs a task on this thread. */
    void close(Runnable then) {
        if (savesAtClose) {
            isSavingAtClose = true;
            recordState(); // A restore needs the checksum, and so does the next start if the snapshot fails.
        }
        isClosing = true;
        SnapshotStore.SnapshotInfo newest = snapshotStore.newest();
        boolean hasNewWrites = tracker.lastStepIndex()
                > (newest == null ? 0 : newest.position().index());
        if (!savesAtClose || !hasNewWrites || !tracker.isRecording() || !maySave()) {
            isSavingAtClose = false;
            then.run();
            return;
        }
        if (state.disk() == null) {
            snapshots.capture();
        } else {
            state.commit();
        }
        snapshotThread.execute(() -> machineThread.execute(() -> {
            isSavingAtClose = false;
            then.run();
        }));
    }

    /**
     * Called after each batch of a state machine that is in service.
     *
     * @param hasReplayedLog may stay false on a quiet cluster, if the end of the log was truncated after the start
     */
    void endBatch(boolean hasReplayedLog) {
        if (!isLogChecked && (hasReplayedLog || tracker.hasPassedEarlier())) {
            isLogChecked = true;
        }
    }

    /** Whether the program has replayed the entries that earlier processes had applied. Thread-safe. */
    public boolean isLogChecked() {
        return isLogChecked;
    }

    /** Requests a snapshot if the last entry has raised the state machine's version, or has released a restored cluster. */
    void checkVersion() {
        versionSnapshots.onApplied(state.configuration());
        versionSnapshots.onApplied(state.clients().restoreHold());
    }

    void commitIfDue(LogEntry entry) {
        if (state.disk() != null && entry.index() == state.index() && isStateValid()) {
            snapshots.commitIfDue(entry, host.options().snapshotEveryBytes() / 2);
        }
    }

    public void takeSnapshot() {
        save(snapshots::capture);
    }

    /** Takes a snapshot with data, unless one is being written or waits for the replay, and returns whether it has tried. */
    boolean takeSnapshotIfIdle() {
        boolean isIdle = !isClosing && !snapshots.isWriting() && deferredSavers.isEmpty();
        if (isIdle) {
            takeSnapshot();
        }
        return isIdle;
    }

    void persist() {
        save(snapshots::persist);
    }

    /** Whether the state machine is being restored from a snapshot. Thread-safe. */
    public boolean isLoadingSnapshot() {
        return snapshotStore.loading() != null;
    }

    /** Whether the log is replayed, and this node need not announce its schema. Thread-safe. */
    public boolean isSchemaAnnounced() {
        return schemas.isAnnounced();
    }

    /** Returns the schema that all members ran last; empty if there is none, and until the log is replayed. Thread-safe. */
    public String recordedSchema() {
        return schemas.recordedSchema();
    }

    /** Returns the schema of this node's program; empty if it has none. Thread-safe. */
    public String ownSchema() {
        return schemas.ownSchema();
    }

    /** Returns {@link dev.huck.raft.api.SchemaAware#earlyUse} as of the last batch; null for none. Thread-safe. */
    public @Nullable String earlyUse() {
        return schemas.earlyUse();
    }

    /** Sets the listener that gets the outcomes of applied entries, on the state machine thread. It must not block. */
    public void onOutcomes(Consumer<List<OutcomeRecord>> listener) {
        outcomes.onRecorded(listener);
    }

    private boolean maySave() {
        return isStateValid() && state.unverifiedUntil() == 0 && !isWrong();
    }

    /** A snapshot of such a state could reach other nodes, and would keep a corrected program from computing the right state. */
    private boolean isWrong() {
        return state.choice().isSuperseded() || suspicion.wasOutlier();
    }

    private boolean isStateValid() {
        return state.outOfServiceError() == null && !stepPolicies.isBeforeDropEntry(state.index());
    }

    private void save(Runnable saver) {
        if (maySave()) {
            stepPolicies.forgetThrough(state.index());
            saver.run();
        } else if (state.outOfServiceError() == null && state.unverifiedUntil() > 0) {
            deferredSavers.add(saver);
        } else {
            replicator.snapshotAbandoned(
                    isWrong() ? "the state differs from that on other nodes" : "the machine is being rebuilt");
        }
    }

    private void onSnapshotSaved(long index) {
        outcomes.onSnapshotSaved();
        versionSnapshots.onSnapshotSaved(index);
    }
}
