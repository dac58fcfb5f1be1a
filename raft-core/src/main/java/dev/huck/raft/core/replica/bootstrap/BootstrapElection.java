package dev.huck.raft.core.replica.bootstrap;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides the next step of a node without a cluster, so that nodes that discover each other create exactly one cluster.
 * A pure function: no threads, clocks or messages.
 *
 * <p>A node promises the node with the lowest store id that it sees never to create a cluster, and to wait for that
 * node's cluster. A node that has received enough promises, and has made none, creates the cluster. Each step is on
 * disk before another node learns of it. A node's knowledge may be stale or incomplete; that costs time but not safety,
 * because promises are never withdrawn. Promises go only to lower ids, so they form no cycle. Two founders would need
 * promises from two disjoint groups, so there is only one founder as long as fewer than twice the expected number of
 * empty directories ever start under one name.
 */
final class BootstrapElection {
    private BootstrapElection() {}

    /**
     * A node's state in the bootstrap election.
     *
     * @param store the node's store id; never 0
     * @param isMember whether the node belongs to a cluster
     * @param promisedTo the store id of the node whose cluster this node waits for; 0 for none
     */
    record NodeState(long store, boolean isMember, long promisedTo) {}

    /** The next step of a bootstrapping node. */
    sealed interface BootstrapStep {}

    /** Do nothing until more is known about the other nodes. */
    record WaitForPeers() implements BootstrapStep {}

    /** Join the cluster that already exists. */
    record JoinCluster() implements BootstrapStep {}

    /**
     * Promise another node to wait for its cluster and never to create a cluster.
     *
     * @param to the store id of the node that receives the promise
     */
    record PromiseToFounder(long to) implements BootstrapStep {}

    /** Create a cluster with the nodes that have promised to this node. */
    record CreateCluster(List<Long> otherMembers) implements BootstrapStep {}

    /**
     * Decides the next step of a node from its knowledge of the other nodes.
     *
     * @param self the state of the deciding node, which is not a member of a cluster
     * @param expect the number of nodes expected in the new cluster
     * @param others the last known state of each other node
     */
    static BootstrapStep nextStep(NodeState self, int expect, Collection<NodeState> others) {
        if (others.stream().anyMatch(NodeState::isMember)) {
            return new JoinCluster();
        }
        if (self.promisedTo() != 0) {
            // If the awaited node has itself promised to a third node, pass the promise on to that third node.
            return others.stream()
                    .filter(other -> other.store() == self.promisedTo() && other.promisedTo() != 0)
                    .findFirst()
                    .<BootstrapStep>map(other -> new PromiseToFounder(other.promisedTo()))
                    .orElseGet(WaitForPeers::new);
        }
        List<Long> promised = others.stream()
                .filter(other -> other.promisedTo() == self.store())
                .map(NodeState::store)
                .toList();
        if (promised.size() >= expect - 1) {
            return new CreateCluster(promised);
        }
        long lowest = Stream.concat(Stream.of(self), others.stream())
                .mapToLong(NodeState::store)
                .min()
                .getAsLong();
        return others.size() >= expect - 1 && lowest != self.store()
                ? new PromiseToFounder(lowest)
                : new WaitForPeers();
    }
}
