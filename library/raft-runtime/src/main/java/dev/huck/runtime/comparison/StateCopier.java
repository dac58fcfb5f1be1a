package dev.huck.runtime.comparison;

import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.DiskStateKeeper;
import dev.huck.runtime.machine.ReplicatedClientState.ClientStateSnapshot;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a copy of a state that differs from others before it is replaced, because it may hold the only trace of an acknowledged
 * write. The copy is written on the state machine thread, which serves no client meanwhile anyway.
 */
public final class StateCopier {
    private static final Logger LOG = EngineLogger.of(StateCopier.class);

    private final ReplicatedState state;
    private final SnapshotStore snapshots;
    private final DivergenceStatus status;

    public StateCopier(ReplicatedState state, SnapshotStore snapshots, DivergenceStatus status) {
        this.state = state;
        this.snapshots = snapshots;
        this.status = status;
    }

    /**
     * Copies the state, unless a copy from an index on exists, as after a restart. A failure is reported, and does not keep the
     * replica from returning to service.
     */
    void keepCopy(long fromIndex) {
        String name = null;
        try {
            name = snapshots.findCopy(fromIndex);
            name = name == null ? write() : name;
        } catch (IOException | RuntimeException | OutOfMemoryError | StackOverflowError e) {
            LOG.error("can't keep a copy of this node's differing state", e);
        }
        if (name != null) {
            LOG.warn("a copy of this node's differing state is in the file {} of the replica's directory", name);
        }
        status.onCopy(name);
    }

    /** Like {@link #keepCopy}, before a rebuild that must start from before an index. */
    void keepCopyBeforeRebuild(long index) {
        DiskStateKeeper disk = state.disk();
        if (disk != null && state.hasOwnStore() && disk.committedIndex() < index) {
            // The snapshot of a machine's own store needs a commit, which would replace the commit from which the state
            // is rebuilt.
            status.onCopy(null);
        } else {
            keepCopy(state.index());
        }
    }

    private @Nullable String write() throws IOException {
        DiskStateKeeper disk = state.disk();
        if (disk != null && state.hasOwnStore()) {
            disk.cancelCheckpoint();
            state.commit();
        }
        Snapshot captured = state.machine().snapshot();
        ClientStateSnapshot clients = state.clients().captureForCopy();
        try {
            return captured.isDisabled()
                    ? null
                    : snapshots.saveCopy(
                            state.position(),
                            state.configuration(),
                            state.stamp(),
                            state.digest().value(),
                            out -> {
                                clients.writeTo(out);
                                captured.writeTo(out);
                            });
        } finally {
            captured.discard();
            clients.feed().discard();
        }
    }
}
