package dev.huck.raft.api.admin;

import java.util.List;
import java.util.Optional;

/**
 * A Raft group, as the cluster has recorded it. {@link dev.huck.raft.api.Node#clusterHealth} tells whether the group works.
 *
 * @param name the group's name
 * @param id a number that no other group of the cluster has had; 0 for {@link dev.huck.raft.api.Groups#DEFAULT}
 * @param kind the kind of the group's state machine
 * @param state whether the group is being created or moved
 * @param leader the id of the node that led the group last; empty if none is known
 * @param nodes the ids of the nodes that should have a replica
 * @param voters the ids of the nodes whose replicas vote; differs from {@code nodes} while the group is created or moved
 */
public record GroupInfo(
        String name,
        long id,
        String kind,
        State state,
        Optional<String> leader,
        List<String> nodes,
        List<String> voters) {
    /** Makes immutable copies of the lists. */
    public GroupInfo {
        nodes = List.copyOf(nodes);
        voters = List.copyOf(voters);
    }

    /** The state of a group. */
    public enum State {
        /** The group does not serve clients yet. */
        CREATING,
        /** The group has a replica on each of its nodes, and on no other. */
        READY,
        /** The group serves clients, while replicas are added or removed, or it waits for further nodes. */
        MOVING
    }
}
