package dev.huck.raft.api.admin;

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
 *     the leader
 */
public record MemberInfo(
        String id,
        long storeId,
        String address,
        Voting voting,
        Versions protocol,
        Versions machine,
        OptionalLong appliedIndex) {

    /**
     * Whether the member is a voter.
     *
     * @return as {@link Voting#isVoter}
     */
    public boolean voter() {
        return voting.isVoter();
    }

    /**
     * The versions that a member supports.
     *
     * @param oldest the first of them
     * @param newest the last of them
     */
    public record Versions(int oldest, int newest) {
        @Override
        public String toString() {
            return oldest == newest ? Integer.toString(oldest) : oldest + ".." + newest;
        }
    }
}
