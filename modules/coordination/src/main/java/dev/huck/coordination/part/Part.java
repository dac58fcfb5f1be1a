package dev.huck.coordination.part;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.Map;

/**
 * A part of what the service keeps, such as the tree or the locks, with its commands. Parts know nothing of each other. All of
 * {@link dev.huck.raft.api.Machine}'s rules hold: one thread, the same on every node, no clock but the log's.
 */
public interface Part {

    /**
     * Names the part's section in snapshots.
     *
     * @return a word that never changes
     */
    String name();

    /**
     * Adds the part's commands.
     *
     * @param table of the whole service
     */
    void declare(CommandTable.Builder table);

    /**
     * Completes a command before it is replicated, for example with a random number or the name of the client, or
     * refuses it. Runs once, on the client's node, while the command is routed, and has no access to the state.
     *
     * @param caller the client
     * @param command of any part; it may be invalid
     * @return the command that is executed in its place; the same object if nothing is missing
     * @throws dev.huck.raft.api.CommandException to refuse it
     */
    default Command complete(Caller caller, Command command) {
        return command;
    }

    /**
     * Captures the part's state. It is written later, while commands go on.
     *
     * @return writes what {@link #restore} reads: exactly as many bytes, as other parts follow
     */
    Snapshot snapshot();

    /**
     * Reads the part's section into this new instance.
     *
     * @param in the snapshot
     * @throws IOException if the section is invalid
     */
    void restore(DataInput in) throws IOException;

    /**
     * Called once in a cluster that was restored from a backup. The old cluster may have continued after the backup was
     * taken, and its clients may still know numbers that it gave out. So never use these again, neither here nor in
     * another cluster restored from the same backup. Replicated time is above all of them.
     *
     * @param context position, time and random numbers
     */
    default void afterBackup(WriteContext context) {}

    /**
     * When the part next has something to do by itself. Called after each batch of writes, so return a stored number.
     *
     * @return in replicated time, nanoseconds since the epoch; {@link Long#MAX_VALUE} for never
     */
    default long nextTick() {
        return Long.MAX_VALUE;
    }

    /**
     * Does what is due, or a part of it. Also called when only another part has something to do.
     *
     * @param context position, time and random numbers
     * @throws IOException as in {@link dev.huck.raft.api.Machine#tick}
     */
    default void tick(WriteContext context) throws IOException {}

    /**
     * Figures for the section {@code coordination} of {@code INFO}.
     *
     * @return name and value, in the order in which they are shown
     */
    default Map<String, String> info() {
        return Map.of();
    }
}
