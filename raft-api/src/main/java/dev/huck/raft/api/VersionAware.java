package dev.huck.raft.api;

/**
 * For a {@link Machine} whose newer {@linkplain Machine#versions versions} add to its state, as a typed service's fields
 * with {@link Since} do. While an older version is in use, the state machine leaves the additions out of its snapshots and its
 * {@linkplain Machine#comparableState comparable state}, so that the older program can still run.
 *
 * <p>Both methods are called on the state machine's thread.
 */
public interface VersionAware {
    /**
     * Receives the version in use: after a restore, and whenever the version may have risen. An instance that has not received
     * a version yet must leave nothing out.
     *
     * @param version the version of the following commands
     */
    void setVersionInUse(int version);

    /**
     * Whether a version adds state that snapshots now leave out. At the log entry that raises the version, every node then
     * replaces this instance by a new one, which it restores from this instance's snapshot. So the additions start with their
     * initial values on all nodes, whatever earlier writes have done to them. That does not apply to a {@link DiskState}, or while
     * the cluster uses a peer protocol before 6.
     *
     * @param version the version that is about to come into use
     * @return true to be replaced
     */
    boolean addsState(int version);
}
