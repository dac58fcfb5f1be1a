package dev.huck.raft.core.engine;

import java.util.Optional;

/**
 * Implemented by the {@link ClusterAdmin} of an engine that writes to its log to confirm the commit index. It tells more cheaply,
 * though not exactly enough for a read, how recent the commit index is.
 */
public interface QuorumContact {

    /** No entry beyond {@code index} was committed {@code ageNanos} ago. */
    record CommitIndex(long index, long ageNanos) {}

    /** Returns the commit index as of the leader's last contact with a majority; empty on other nodes. Thread-safe. */
    Optional<CommitIndex> lastQuorumContact();
}
