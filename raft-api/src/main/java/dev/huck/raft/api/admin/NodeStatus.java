package dev.huck.raft.api.admin;

import java.util.List;
import java.util.Optional;

/**
 * A node's view of itself and its cluster at one moment.
 *
 * @param id the node's id
 * @param storeId the random id of the node's data directory
 * @param clusterId the cluster's id; 0 if the node does not belong to one yet
 * @param role the node's role
 * @param term the node's current term
 * @param leader the leader's address, if known
 * @param lastIndex index of the last entry in the node's log
 * @param commitIndex index of the last entry known to be committed
 * @param appliedIndex index of the last entry applied to the state machine
 * @param snapshotIndex last index covered by its newest snapshot; 0 if there is none
 * @param members the cluster's members, by id
 * @param configuration details of the current configuration
 */
public record NodeStatus(
        String id,
        long storeId,
        long clusterId,
        Role role,
        long term,
        Optional<String> leader,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        List<MemberInfo> members,
        ConfigurationInfo configuration) {
    /** Makes an immutable copy of the list. */
    public NodeStatus {
        members = List.copyOf(members);
    }
}
