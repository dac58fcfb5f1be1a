package dev.huck.runtime.engine;

import dev.huck.runtime.cluster.Configuration;

/**
 * A consistent copy of what the server must know about its engine.
 *
 * @param isLeader whether this node believes that it is the leader, and can act as such
 * @param leaderTerm the term in which this node believes that it is the leader; otherwise 0
 * @param leader the leader's store id; 0 if no leader is known
 * @param configuration the newest configuration, committed or not
 * @param acceptsProposals false while proposals must wait, for example for the end of a leadership transfer
 * @param leaderCommitIndex the commit index that a leader has last announced, which may be beyond this node's log; 0 if unknown
 * @param leaseUntil when the leader's lease ends, on the node's monotonic clock
 * @param isConfirmingReads whether a further read-index request would have to wait for the current round
 * @param lastPossiblyLostIndex the index up to which an earlier process of this node may have applied entries that its log has lost; 0
 *     if the log was complete at startup, and {@link Long#MAX_VALUE} until the node has recovered
 */
public record ReplicationState(
        boolean isLeader,
        long leaderTerm,
        long term,
        long leader,
        Configuration configuration,
        boolean acceptsProposals,
        long lastIndex,
        long commitIndex,
        long leaderCommitIndex,
        long leaseUntil,
        boolean isConfirmingReads,
        long lastPossiblyLostIndex) {

    /**
     * Returns the state of an engine without {@linkplain EngineTraits#hasPeerMessages peer messages}. The server uses neither its indexes
     * nor a lease, and only the settings of its configuration.
     */
    public static ReplicationState withoutIndexes(
            boolean isLeader,
            long leaderTerm,
            long term,
            long leader,
            Configuration configuration,
            boolean acceptsProposals) {
        return new ReplicationState(
                isLeader, leaderTerm, term, leader, configuration, acceptsProposals, 0, 0, 0, 0, false, 0);
    }

    public Configuration.Settings settings() {
        return configuration.settings();
    }
}
