package dev.huck.coordination.feature;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.Map;

/**
 * One feature of the coordination service, such as the tree or the locks, with its state and commands. Features do not
 * depend on each other. All rules of {@link dev.huck.raft.api.Machine} apply: one thread, deterministic on every node,
 * and no clock other than replicated time.
 */
public interface CoordinatorFeature {

    /**
     * Returns the name of the feature's section in snapshots.
     *
     * @return a name that must never change
     */
    String name();

    /**
     * Declares the feature's commands.
     *
     * @param table the command table of the whole service
     */
    void declare(CommandTable.Builder table);

    /**
     * Completes a command before it is replicated, for example with a random number or the name of the client, or
     * refuses it. Runs once, on the client's node, while the command is routed, on the connection's thread. So it
     * may read only thread-safe state, which may be stale, and only to refuse the command.
     *
     * @param caller the client that sent the command
     * @param command a command of any feature, possibly invalid
     * @return the command to execute instead; the same object if nothing needs to be added
     * @throws dev.huck.raft.api.CommandException to refuse the command
     */
    default Command complete(Caller caller, Command command) {
        return command;
    }

    /**
     * Captures the feature's state. The snapshot is written later, while commands continue to run.
     *
     * @return a snapshot that writes exactly the bytes that {@link #restore} reads, because the sections of other
     *     features follow
     */
    Snapshot snapshot();

    /**
     * Reads the feature's section of a snapshot into this new instance.
     *
     * @param in the snapshot
     * @throws IOException if the section is invalid
     */
    void restore(DataInput in) throws IOException;

    /**
     * Captures the feature's state, so that the replicas can compare it.
     *
     * @return a state whose parts have other names than those of other features
     */
    ComparableState comparableState();

    /**
     * Called once in a cluster that was restored from a backup, or forced from one surviving node. The old cluster may
     * have continued, and its clients may still hold tokens and change numbers that it issued while it continued. The
     * feature must never reuse those numbers, in this cluster or in another cluster restored from the same backup.
     * Replicated time is larger than all of those numbers.
     *
     * @param context the log position, replicated time and random numbers
     */
    default void afterBackup(WriteContext context) {}

    /**
     * Returns when the feature next needs a {@link #tick}. Called after each batch of writes, so it must be cheap.
     *
     * @return a replicated time, in nanoseconds since the epoch; {@link Long#MAX_VALUE} for never
     */
    default long nextTick() {
        return Long.MAX_VALUE;
    }

    /**
     * Does some or all of the work that is due, such as expiry. Also called when only another feature has work due.
     *
     * @param context the log position, replicated time and random numbers
     * @throws IOException as in {@link dev.huck.raft.api.Machine#tick}
     */
    default void tick(WriteContext context) throws IOException {}

    /**
     * Estimates the memory of the feature's state; see {@link dev.huck.raft.api.MemoryAccount#memoryByKind}.
     *
     * @return the bytes by their kind
     */
    Map<String, Long> memoryByKind();

    /**
     * Returns the feature's fields for the section {@code coordination} of {@code INFO}.
     *
     * @return the values by field name, in display order
     */
    default Map<String, String> info() {
        return Map.of();
    }
}
