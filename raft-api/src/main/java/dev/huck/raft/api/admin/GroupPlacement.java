package dev.huck.raft.api.admin;

import java.util.List;

/**
 * How the replicas and leaders of the groups are spread over the nodes.
 *
 * @param nodes the cluster's nodes, by id
 * @param isRebalancing whether {@link dev.huck.raft.api.Groups#rebalance} is in progress
 * @param movesLeft the moves in progress, and those that rebalancing and draining still need
 */
public record GroupPlacement(List<NodeLoad> nodes, boolean isRebalancing, int movesLeft) {
    /** Makes an immutable copy of the list. */
    public GroupPlacement {
        nodes = List.copyOf(nodes);
    }

    /**
     * The replicas of one node.
     *
     * @param id the node's id
     * @param address the node's host:port
     * @param replicas the number of its replicas
     * @param leaders the number of groups that it led last
     * @param isDrained whether {@link dev.huck.raft.api.Groups#drain} was called for it
     */
    public record NodeLoad(String id, String address, int replicas, int leaders, boolean isDrained) {}
}
