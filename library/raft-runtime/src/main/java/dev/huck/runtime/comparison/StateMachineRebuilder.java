package dev.huck.runtime.comparison;

import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.DiskStateKeeper;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.ReplicatedStateListener;
import dev.huck.runtime.machine.WriteExecutor;
import dev.huck.runtime.program.IncompatibleProgramException;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes the state machine out of service when its state can't be trusted, and rebuilds it from a snapshot. A rebuild
 * follows a failure, a divergence from all other members, or the receipt of a newer snapshot or of the chosen state. State
 * machine thread only, unless stated otherwise.
 */
public final class StateMachineRebuilder {
    private static final Logger LOG = EngineLogger.of(StateMachineRebuilder.class);
    private static final long MIN_BACK_OFF_NANOS = 100_000_000L;
    private static final long MAX_BACK_OFF_NANOS = 10_000_000_000L;

    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final WriteExecutor executor;
    private final Replicator replicator;
    private final ReplicatedStateListener listener;
    private final DivergenceStatus status;
    private final StateCopier copier;
    private final LongSupplier lastIndexOfEarlierProgram;

    private long backOff = MIN_BACK_OFF_NANOS;
    private boolean rebuildScheduled;
    private long faultIndex;
    /** The index of the divergence that caused the last rebuild; 0 if no divergence has caused a rebuild. */
    private long divergenceIndex;
    /** The last index at which the state was equal to that of another member; 0 if none is known. */
    private long equalIndex;

    /** The last index at which checksums differed. Such a difference may have begun right after {@link #equalIndex}. */
    private long differingChecksumIndex;

    /** The last difference that asked for a rebuild, if no majority has found this node wrong in it. */
    private @Nullable StateDivergence precaution;
    /** The next rebuild must start from a snapshot that was taken before this index. */
    private long rebuildBeforeIndex = Long.MAX_VALUE;
    /** The index of the last snapshot that the replicator asked this node to restore. */
    private long requestedIndex;
    /** Whether the node is stopping, so that no rebuild starts. Thread-safe. */
    private volatile boolean stopped;

    /** @param lastIndexOfEarlierProgram returns the index up to which this program may be unable to repeat the writes */
    public StateMachineRebuilder(
            BatchExecutor inbox,
            ReplicatedState state,
            WriteExecutor executor,
            Replicator replicator,
            ReplicatedStateListener listener,
            DivergenceStatus status,
            StateCopier copier,
            LongSupplier lastIndexOfEarlierProgram) {
        this.status = status;
        this.copier = copier;
        this.lastIndexOfEarlierProgram = lastIndexOfEarlierProgram;
        this.inbox = inbox;
        this.state = state;
        this.executor = executor;
        this.replicator = replicator;
        this.listener = listener;
    }

    /** Resets the back-off once the state machine has applied the entry at which it had failed. */
    public void applied(long index) {
        if (index >= faultIndex) {
            backOff = MIN_BACK_OFF_NANOS;
        }
    }

    /** Prevents further rebuilds. Thread-safe. */
    public void stop() {
        stopped = true;
    }

    /** Takes the state machine out of service after a failure, and schedules a rebuild. */
    public void failed(Throwable thrown, long index) {
        faultIndex = index;
        state.takeOutOfService("MACHINE this node's state is being rebuilt after a failure at index " + index
                + " (see the log of the node); nothing was done, ask another node or try again later");
        listener.changed();
        replicator.machineFailed(thrown, index);
        scheduleRebuild();
    }

    /**
     * Rebuilds the state machine at once, after the members have decided about a failed step. A leader keeps its role,
     * because the other members rebuild too.
     *
     * @param index the rebuild starts from a snapshot that was taken before this index
     */
    void rebuildBefore(long index) {
        rebuildBefore(index, "a failed command");
    }

    private void rebuildBefore(long index, String cause) {
        state.takeOutOfService("MACHINE this node's state is being rebuilt after " + cause + " (see the log of the"
                + " node); nothing was done, try again");
        listener.changed();
        rebuildBeforeIndex = Math.min(rebuildBeforeIndex, index);
        inbox.execute(this::rebuild);
    }

    /** Asks for the entries from the one in which the state machine was suspended. */
    void requestInterruptedEntry() {
        replicator.machineRestarted(state.index(), requestedIndex, /* isRebuilt= */ false);
    }

    /** Reports a divergence between this node and other members to the replicator. */
    public void onDivergence(StateDivergence divergence) {
        if (state.isSettled(divergence.index())) {
            return;
        }
        boolean again = divergenceIndex != 0 && (divergence.index() == divergenceIndex || !divergence.exact());
        if (divergence.part() != null) {
            differingChecksumIndex = divergence.index();
        }
        status.onDivergence(divergence);
        boolean isOutlier = divergence.outlier() == status.self();
        // An operator must be able to end the suspicion with a choice.
        if ((isOutlier || divergence.outlier() == 0) && state.canChoose()) {
            status.suspicion().record(divergence.index(), isOutlier, divergence.part() != null);
        }
        boolean isPrecaution = !isOutlier && mayBeChangedByARead(divergence);
        if (isOutlier || isPrecaution) {
            precaution = isPrecaution ? divergence : null;
        }
        replicator.diverged(divergence, again, isOutlier || isPrecaution);
    }

    /**
     * Reads may have changed the majority too. Without a majority the serving replica keeps its state, because a write that is not
     * deterministic would get another value than clients have read.
     */
    private boolean mayBeChangedByARead(StateDivergence divergence) {
        long provisional = state.choice().provisional();
        boolean isServing = provisional == 0 ? replicator.state().isLeader() : provisional == status.self();
        return divergence.part() != null
                && (divergence.outlier() != 0 || !isServing)
                && SchemaAware.of(state.machine()).canReadsChangeState();
    }

    /** Rebuilds a state that may be right, once for a difference, and only with writes that this process has executed. */
    private void rebuildWithoutReads(StateDivergence divergence, long base) {
        if (divergenceIndex != 0) {
            return;
        }
        long kept = Math.max(lastKeptIndex(), lastIndexOfEarlierProgram.getAsLong());
        copier.keepCopyBeforeRebuild(divergence.index());
        long first = discardSnapshots(kept + 1, divergence.index(), base);
        if (first != 0) {
            LOG.warn("this node rebuilds its state too, because a read may have changed it");
            divergenceIndex = divergence.index();
            if (divergence.outlier() == 0) {
                status.onRebuildWithoutMajority(divergence);
            }
            executor.outcomes().restartRecords();
            rebuildBefore(first, "a difference between the nodes");
        }
    }

    /** Reports that the state was equal to that of other members, so that an earlier rebuild has succeeded. */
    void onEqualStates(long index) {
        equalIndex = index;
        if (index > divergenceIndex) {
            divergenceIndex = 0;
        }
    }

    /** Withdraws the recorded outcomes of a superseded state, which would keep this node from starting. */
    void discardOutcomes() {
        if (executor.outcomes().isRecording()) {
            executor.outcomes().discardRecords();
            listener.changed();
        }
    }

    /** Replaces a superseded state with the newest snapshot, which has the chosen state. */
    void installChosenState() {
        if (stopped) {
            return;
        }
        executor.outcomes().discardRecords();
        executor.outcomes().forgetEarlier();
        DiskStateKeeper disk = state.disk();
        if (disk != null) {
            disk.invalidate(); // Its last commit may be newer than the snapshot.
        }
        divergenceIndex = 0;
        rebuildBefore(Long.MAX_VALUE, "a difference between the nodes");
    }

    StateCopier copier() {
        return copier;
    }

    /** Thread-safe. */
    public DivergenceStatus status() {
        return status;
    }

    /**
     * Handles a divergence for which this node has asked to be rebuilt; see
     * {@link dev.huck.runtime.engine.ReplicatedMachine#onLocalDivergence}.
     */
    public void onLocalDivergence(long index, long base, boolean again) {
        if (state.outOfServiceError() != null || state.isSettled(index)) {
            return;
        }
        if (precaution != null) {
            rebuildWithoutReads(precaution, base);
            return;
        }
        long first = again ? 0 : discardSuspectSnapshots(index, base);
        boolean isUnrecoverable = first == 0;
        state.takeOutOfService("MACHINE this node's state differs from the others' from index " + index + " on"
                + (isUnrecoverable ? " and can't be rebuilt (see RAFT HEALTH)" : " and is being rebuilt")
                + "; nothing was done, ask another node");
        listener.changed();
        replicator.machineFailed(null, 0); // This call makes the replicator disregard an earlier restart notification.
        divergenceIndex = index;
        executor.alwaysBuildReplies();
        executor.outcomes().discardRecords();
        faultIndex = index;
        rebuildBeforeIndex = isUnrecoverable ? index : first;
        if (isUnrecoverable) {
            status.onUnrecoverable();
            CoverageMark.DIVERGED_MACHINE_UNRECOVERABLE.reach();
            LOG.error(
                    "this node's state still differs from the others' at index {} and can't be rebuilt: it continues"
                            + " to vote and to store the log, but serves nothing. If the nodes run different"
                            + " programs, this node may hold the right data: keep its directory, and start all nodes with"
                            + " the previous program. Otherwise empty its directory, and start it with --join and --readmit;"
                            + " then look for non-deterministic code in the state machine",
                    index);
        } else {
            CoverageMark.DIVERGED_MACHINE_REBUILT.reach();
            scheduleRebuild();
        }
    }

    /**
     * Discards as many of the snapshots that may include the divergence as the log allows.
     *
     * @return the index from which the snapshots were discarded; 0 if the state can't be rebuilt
     */
    private long discardSuspectSnapshots(long index, long base) {
        long earliest = index == differingChecksumIndex ? Math.min(index, lastKeptIndex() + 1) : index;
        copier.keepCopyBeforeRebuild(index);
        return discardSnapshots(earliest, index, base);
    }

    private long discardSnapshots(long earliest, long index, long base) {
        try {
            for (long first = earliest; first <= index; first = state.indexAfterSnapshotFrom(first)) {
                if (state.discardSnapshotsFrom(first, base)) {
                    return first;
                }
            }
        } catch (IOException e) {
            LOG.error("can't discard the snapshots of the diverged state", e);
        }
        return 0;
    }

    /**
     * Returns the index up to which snapshots stay although the checksums differ. The snapshot of the start stays if a later write
     * may be the cause, because no program may be able to compute that state again.
     */
    private long lastKeptIndex() {
        long start = executor.outcomes().lastStepIndex() > 0 ? lastIndexOfEarlierProgram.getAsLong() : 0;
        return Math.max(
                Math.max(equalIndex, firstChosenSnapshotIndex()), Math.max(start, state.indexAfterDroppedVersions()));
    }

    /** A replay from before a final choice does not compute the chosen state. */
    private long firstChosenSnapshotIndex() {
        long choice = state.choice().index();
        long after = state.indexAfterSnapshotFrom(choice);
        return choice == 0 || after == Long.MAX_VALUE ? choice : after - 1;
    }

    private void scheduleRebuild() {
        if (!rebuildScheduled) {
            rebuildScheduled = true;
            inbox.schedule(backOff, this::rebuild);
            backOff = Math.min(2 * backOff, MAX_BACK_OFF_NANOS);
        }
    }

    private void rebuild() {
        rebuildScheduled = false;
        if (stopped || state.outOfServiceError() == null) {
            return;
        }
        try {
            state.prepareRebuildBefore(rebuildBeforeIndex);
            state.restoreNewest();
        } catch (Throwable e) {
            LOG.error("can't rebuild the machine from its snapshot; retrying later", e);
            replicator.machineFailed(null, 0);
            scheduleRebuild();
            return;
        }
        restarted();
    }

    private void restarted() {
        listener.changed();
        rebuildBeforeIndex = Long.MAX_VALUE;
        status.onStateReplaced();
        listener.replaced();
        LOG.info("the machine was rebuilt up to index {}", state.index());
        replicator.machineRestarted(state.index(), requestedIndex, /* isRebuilt= */ true);
    }

    /**
     * Restores the state machine from the newest snapshot, which a leader has sent.
     *
     * @throws IncompatibleProgramException if a typed service that joins can't read its first snapshot, which no retry would change
     */
    public void restore(LogPosition position) {
        requestedIndex = position.index();
        boolean suspect = state.outOfServiceError() != null;
        if (!suspect && state.index() >= position.index()) {
            return;
        }
        try {
            state.restoreNewest();
        } catch (Throwable e) {
            if (e instanceof IOException unreadable
                    && state.index() == 0
                    && state.machine().capability(SchemaAware.class).isPresent()) {
                throw IncompatibleProgramException.unreadableFirstSnapshot(unreadable);
            }
            failed(e, position.index());
            return;
        }
        // Always report the restart, because a rebuild in progress may have reported an older state meanwhile.
        restarted();
    }
}
