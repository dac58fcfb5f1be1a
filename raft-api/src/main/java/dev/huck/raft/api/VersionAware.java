package dev.huck.raft.api;

/**
 * For a {@link Machine} whose newer {@linkplain Machine#versions versions} add to its state, as a typed service's fields
 * with {@link Since} do. While an older version is in use, the state machine leaves the additions out of its snapshots and its
 * {@linkplain Machine#comparableState comparable state}, so that the older program can still run.
 *
 * <p>The methods are called on the state machine's thread.
 */
public interface VersionAware {
    /**
     * Receives the version in use: after a restore, and whenever the version or the recorded schema may have changed. An instance that has not received
     * a version yet must leave nothing out.
     *
     * @param version the version of the following commands
     * @param recordedSchema the {@linkplain SchemaAware schema} of the program that all members ran last; empty if there is none
     */
    void setVersionInUse(int version, String recordedSchema);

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

    /**
     * Whether this state machine keeps a later version's state, because the recorded schema does not show that the earlier
     * program lacked that state. The cluster then does not replace the recorded schema by this program's before the version has risen.
     *
     * @return false by default
     */
    default boolean needsEarlierSchema() {
        return false;
    }
}
