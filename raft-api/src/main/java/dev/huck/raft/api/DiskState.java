package dev.huck.raft.api;

import java.io.Closeable;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * State that is kept in an embedded store instead of the heap. A {@link Machine} that also implements this interface
 * is created once, opened once and closed once by its node. After a restart, only the entries after its last
 * {@linkplain #commit commit} are replayed.
 *
 * <p><b>The contract.</b> Treat all changes between two commits as one transaction. Reads must see those changes, but
 * a crash, {@link #rollback} and {@link #close} must discard them. The log keeps them safe meanwhile. The node commits
 * after a few megabytes of commands, so the open transaction stays small.
 *
 * <p><b>Threads.</b> {@link #open} may run on another thread than the commands. A transaction begins and ends on one
 * thread, and no two methods run at once. Only {@link Snapshot#writeTo} and {@link Snapshot#discard} run beside
 * commands, commits and rollbacks. As an exception, a command that has thrown an {@link Error} is repeated on a thread
 * with a larger stack, while the transaction's thread waits.
 *
 * <p><b>On failure.</b> If {@link #commit}, {@link #rollback} or {@link #clear} throws an exception, the node stops.
 */
public interface DiskState extends Closeable {
    /**
     * Opens the store, or creates an empty store. Called before any command is applied.
     *
     * @param folder an existing folder that belongs to this state alone
     * @return the commit point of the last commit; empty if nothing was ever committed
     * @throws IOException if the store can't be opened; the node does not start
     */
    Optional<CommitPoint> open(Path folder) throws IOException;

    /**
     * Stores the commit point and all changes since the last commit, atomically, and returns once they are synced to
     * disk. The node may then delete the log entries up to the commit point.
     *
     * @param point replaces the previous commit point; store its {@linkplain CommitPoint#toBytes bytes}
     * @throws IOException if the store can't be written or synced
     */
    void commit(CommitPoint point) throws IOException;

    /**
     * Discards the changes since the last commit, if there are any: for example after a command has failed halfway.
     *
     * @throws IOException if the store failed
     */
    void rollback() throws IOException;

    /**
     * Deletes all data. Called before {@link #restore}, or before the log is replayed from its first entry. This need
     * not be atomic, and may delete the commit point too: after a crash before the next commit, the node calls this
     * method again.
     *
     * @throws IOException if the store failed
     */
    void clear() throws IOException;

    /**
     * Captures a checkpoint of the store, from which the whole state is streamed in the background. Called directly
     * after a commit, and only when another node or a backup needs the state.
     *
     * @return the checkpoint; a {@linkplain Snapshot#blocking blocking} snapshot must fit into the heap
     */
    Snapshot snapshot();

    /**
     * Loads a snapshot, directly after {@link #clear}. The data may be written to disk in many parts: the node uses it
     * only once the following commit has succeeded.
     *
     * @param in what {@link Snapshot#writeTo} wrote, on this or another node
     * @throws IOException if the snapshot is invalid, or the store failed
     */
    void restore(DataInput in) throws IOException;

    /**
     * Discards the changes since the last commit, and closes the store. Called once, if {@link #open} has succeeded,
     * and after every snapshot was discarded.
     *
     * @throws IOException if the store failed
     */
    @Override
    void close() throws IOException;
}
