package dev.huck.raft.core.machine;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.contract.Divergence;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.env.Stage;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a machine out of service if its state can't be trusted, and rebuilds it from a snapshot: after a failure, if it
 * differs from all others, or if a leader sent a newer state. Machine stage only, unless stated otherwise.
 */
public final class Rebuild {
    private static final Logger LOG = LoggerFactory.getLogger(Rebuild.class);
    private static final long MIN_BACK_OFF_NANOS = 100_000_000L;
    private static final long MAX_BACK_OFF_NANOS = 10_000_000_000L;

    private final Stage stage;
    private final Consumer<Runnable> inbox;
    private final MachineState state;
    private final ReplicatedPass pass;
    private final Replicator replicator;
    private final StateListener listener;

    private long backOff = MIN_BACK_OFF_NANOS;
    private boolean rebuildScheduled;
    private long faultIndex;
    /** The entry of the divergence for which the machine was rebuilt; 0 for none. */
    private long diverged;
    /** Rebuild the machine from a snapshot before this entry. */
    private long before = Long.MAX_VALUE;
    /** What the last snapshot covers that this node was told to restore. */
    private long told;
    /** Thread-safe. */
    private volatile boolean stopped;

    /**
     * Creates the object.
     *
     * @param stage the machine stage
     * @param inbox runs a task in a turn of that stage
     * @param state the machine
     * @param pass runs its writes
     * @param replicator is notified
     * @param listener is notified when the state has become suspect or was replaced
     */
    public Rebuild(
            Stage stage,
            Consumer<Runnable> inbox,
            MachineState state,
            ReplicatedPass pass,
            Replicator replicator,
            StateListener listener) {
        this.stage = stage;
        this.inbox = inbox;
        this.state = state;
        this.pass = pass;
        this.replicator = replicator;
        this.listener = listener;
    }

    /** An entry was applied. If the machine is past the entry at which it failed, resets the back-off. */
    public void applied(long index) {
        if (index >= faultIndex) {
            backOff = MIN_BACK_OFF_NANOS;
        }
    }

    /** Thread-safe. */
    public void stop() {
        stopped = true;
    }

    /** The machine failed and its state is suspect. */
    public void failed(Throwable thrown, long index) {
        faultIndex = index;
        state.distrust("MACHINE this node's state is being rebuilt after a failure at index " + index
                + " (see the log of the node); nothing was done, ask another node or try again later");
        listener.changed();
        replicator.machineFailed(thrown, index);
        rebuildLater();
    }

    /** The machines of this node and others differ. */
    public void found(Divergence divergence) {
        boolean again = diverged != 0 && (divergence.index() == diverged || !divergence.exact());
        replicator.diverged(divergence, again);
    }

    /** This node's machine differs from all others; see {@link dev.huck.raft.core.contract.ReplicatedMachine#standsAlone}. */
    public void standsAlone(long index, long base, boolean again) {
        if (state.suspect() != null) {
            return;
        }
        boolean hopeless = again || !goBefore(index, base);
        state.distrust("MACHINE this node's state differs from the others' from index " + index + " on"
                + (hopeless
                        ? ": it serves nothing until its directory is emptied and it joins again"
                        : " and is being rebuilt")
                + "; nothing was done, ask another node");
        listener.changed();
        replicator.machineDistrusted(); // Called here, as an earlier notice of a restart is now outdated.
        diverged = index;
        pass.replyAnyway();
        faultIndex = index;
        before = index;
        if (hopeless) {
            LOG.error(
                    "this node's state still differs from the others' at index {} and can't be rebuilt: it continues"
                            + " to vote and to store the log, but serves nothing. Empty its directory and let it join"
                            + " again; then look for what is not deterministic in the machine",
                    index);
        } else {
            rebuildLater();
        }
    }

    private boolean goBefore(long index, long base) {
        try {
            return state.goBefore(index, base);
        } catch (IOException e) {
            LOG.error("can't set aside snapshots of the state that differs", e);
            return false;
        }
    }

    private void rebuildLater() {
        if (!rebuildScheduled) {
            rebuildScheduled = true;
            stage.schedule(backOff, () -> inbox.accept(this::rebuild));
            backOff = Math.min(2 * backOff, MAX_BACK_OFF_NANOS);
        }
    }

    private void rebuild() {
        rebuildScheduled = false;
        if (stopped || state.suspect() == null) {
            return;
        }
        try {
            state.goBefore(before, 0);
            state.restoreNewest();
        } catch (Throwable e) {
            LOG.error("can't rebuild the machine from its snapshot; retrying later", e);
            rebuildLater();
            return;
        }
        restarted();
    }

    private void restarted() {
        listener.changed();
        before = Long.MAX_VALUE;
        listener.replaced();
        LOG.info("the machine was rebuilt up to index {}", state.index());
        replicator.machineRestarted(state.index(), told);
    }

    /** Restarts from the newest snapshot, which a leader sent. */
    public void restore(LogPosition position) {
        told = position.index();
        boolean suspect = state.suspect() != null;
        if (!suspect && state.index() >= position.index()) {
            return;
        }
        try {
            state.restoreNewest();
        } catch (Throwable e) {
            failed(e, position.index());
            return;
        }
        // Always reported: a rebuild in progress may have reported an older state meanwhile.
        restarted();
    }
}
