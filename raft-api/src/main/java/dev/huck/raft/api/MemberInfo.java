package dev.huck.raft.api;

import java.util.OptionalLong;

/**
 * A member of the cluster, from the cluster's configuration.
 *
 * @param id the node's id
 * @param storeId the random id of the member's data directory; a voter is identified by (id, storeId)
 * @param address host:port for clients and peers
 * @param voting the member's voting status
 * @param protocol the versions of the peer protocol that the member supports
 * @param machine the command versions that the member's state machine supports
 * @param appliedIndex the last log index that the member reported to the leader as applied; empty on nodes other than
 *     the leader, and while some member supports only version 1 of the peer protocol
 */
public record MemberInfo(
        String id,
        long storeId,
        String address,
        Voting voting,
        VersionRange protocol,
        VersionRange machine,
        OptionalLong appliedIndex) {

    /**
     * Whether the member is a voter.
     *
     * @return as {@link Voting#isVoter}
     */
    public boolean voter() {
        return voting.isVoter();
    }
}
