package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;

/** A read-only view of a node's consensus core, which the invariant checks read between two steps. */
public interface ConsensusView {

    /** @return the node's store id */
    long storeId();

    /**
     * @return the node's role
     */
    Role role();

    /**
     * @return the term
     */
    long term();

    /**
     * @return the store id of the candidate that the node voted for in this term; 0 for none
     */
    long vote();

    /**
     * @return the index of the last entry that the node knows to be committed
     */
    long commitIndex();

    /**
     * @return the last entry of the node's log
     */
    LogPosition last();

    /**
     * @return the time of the node's newest event, in monotonic nanoseconds
     */
    default long now() {
        return 0;
    }

    /**
     * @return the timestamp of the last log entry in nanoseconds since the epoch; 0 if no longer known
     */
    default long lastStamp() {
        return 0;
    }

    /**
     * @return the position at which the log ended before it was damaged, until all entries are restored; otherwise the
     *     position of the last entry
     */
    default LogPosition position() {
        return last();
    }

    /** @return the position before its log's first entry */
    LogPosition base();

    /**
     * @return whether the node knows that it may have lost entries that it acknowledged
     */
    default boolean isRecovering() {
        return false;
    }

    /**
     * Whether the node may answer reads without asking other nodes.
     *
     * @param now its own monotonic clock in nanoseconds
     * @return whether the node is the leader and its lease is still valid
     */
    default boolean hasLease(long now) {
        return false;
    }

    /**
     * @return the current configuration
     */
    Configuration configuration();

    /**
     * Returns the term of an entry.
     *
     * @return its term; 0 if it is not in the log
     */
    long termAt(long index);
}
