package dev.huck.raft.core.replica.bootstrap;

import dev.huck.raft.core.replica.bootstrap.BootstrapElection.BootstrapStep;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.CreateCluster;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.JoinCluster;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.NodeState;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.PromiseToFounder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Explores every state that bootstrapping nodes can reach. At any time a node may see any past state of another node,
 * or nothing. That covers late, lost, duplicated and reordered messages, and also restarts, since a node persists only
 * its own state. A node whose directory is emptied counts as an additional node.
 */
final class BootstrapModelChecker {
    private static final int NONE = 0;

    private final int nodes;
    private final int expect;
    private final ElectionAlgorithm algorithm;

    /** The bootstrap algorithm under test. */
    interface ElectionAlgorithm {
        BootstrapStep next(NodeState self, int expect, Collection<NodeState> others);
    }

    /**
     * The state of one node in the model.
     *
     * @param cluster the store id of the founder of the node's cluster; 0 for none
     * @param promisedTo the store id of the node whose cluster this node waits for; 0 for none
     * @param visibleStates all past states of the node, any of which other nodes may see
     */
    private record ModelNode(int cluster, long promisedTo, Set<NodeState> visibleStates) {
        ModelNode {
            visibleStates = Set.copyOf(visibleStates);
        }

        ModelNode advance(long store, int joined, long promised) {
            Set<NodeState> more = new HashSet<>(visibleStates);
            more.add(new NodeState(store, joined != NONE, promised));
            return new ModelNode(joined, promised, more);
        }
    }

    /**
     * The result of exploring all reachable states.
     *
     * @param maxClusters the largest number of clusters created in any run
     * @param stuck examples of states from which the nodes can never all reach one cluster
     */
    record ModelCheckResult(int states, int maxClusters, List<String> stuck) {}

    BootstrapModelChecker(int nodes, int expect, ElectionAlgorithm algorithm) {
        this.nodes = nodes;
        this.expect = expect;
        this.algorithm = algorithm;
    }

    ModelCheckResult run() {
        List<ModelNode> start = new ArrayList<>();
        for (int store = 1; store <= nodes; store++) {
            start.add(new ModelNode(NONE, 0, Set.of()).advance(store, NONE, 0));
        }
        Map<List<ModelNode>, Set<List<ModelNode>>> before = new HashMap<>(Map.of(start, new HashSet<>()));
        Deque<List<ModelNode>> next = new ArrayDeque<>(List.of(start));
        int most = 0;
        while (!next.isEmpty()) {
            List<ModelNode> state = next.remove();
            most = Math.max(most, clusters(state).size());
            for (List<ModelNode> after : successors(state)) {
                Set<List<ModelNode>> known = before.get(after);
                if (known == null) {
                    known = new HashSet<>();
                    before.put(after, known);
                    next.add(after);
                }
                known.add(state);
            }
        }
        return new ModelCheckResult(before.size(), most, stuck(before));
    }

    private static Set<Integer> clusters(List<ModelNode> state) {
        Set<Integer> clusters = new TreeSet<>();
        state.forEach(node -> clusters.add(node.cluster()));
        clusters.remove(NONE);
        return clusters;
    }

    /** Searches backwards from the states in which all nodes share one cluster; any state not reached is stuck. */
    private static List<String> stuck(Map<List<ModelNode>, Set<List<ModelNode>>> before) {
        Set<List<ModelNode>> good = new HashSet<>();
        Deque<List<ModelNode>> next = new ArrayDeque<>();
        for (List<ModelNode> state : before.keySet()) {
            if (clusters(state).size() == 1 && state.stream().allMatch(node -> node.cluster() != NONE)) {
                good.add(state);
                next.add(state);
            }
        }
        while (!next.isEmpty()) {
            before.get(next.remove()).stream().filter(good::add).forEach(next::add);
        }
        return before.keySet().stream()
                .filter(state -> !good.contains(state))
                .limit(3)
                .map(String::valueOf)
                .toList();
    }

    private Set<List<ModelNode>> successors(List<ModelNode> state) {
        Set<List<ModelNode>> found = new HashSet<>();
        for (int store = 1; store <= nodes; store++) {
            ModelNode node = state.get(store - 1);
            if (node.cluster() == NONE) {
                NodeState self = new NodeState(store, false, node.promisedTo());
                Set<BootstrapStep> steps = new HashSet<>();
                forEachView(state, store, 1, new ArrayList<>(), view -> steps.add(algorithm.next(self, expect, view)));
                for (BootstrapStep step : steps) {
                    applyStep(state, store, step, found);
                }
            }
        }
        return found;
    }

    private interface ViewVisitor {
        void at(List<NodeState> view);
    }

    /** Visits every combination of states that a node may have seen of the other nodes. */
    private void forEachView(List<ModelNode> state, int self, int other, List<NodeState> view, ViewVisitor visitor) {
        if (other > nodes) {
            visitor.at(view);
            return;
        }
        forEachView(state, self, other + 1, view, visitor);
        if (other != self) {
            for (NodeState visibleStates : state.get(other - 1).visibleStates()) {
                view.add(visibleStates);
                forEachView(state, self, other + 1, view, visitor);
                view.remove(view.size() - 1);
            }
        }
    }

    private static void applyStep(List<ModelNode> state, int self, BootstrapStep step, Set<List<ModelNode>> found) {
        ModelNode node = state.get(self - 1);
        if (step instanceof PromiseToFounder promise) {
            found.add(with(state, self, node.advance(self, NONE, promise.to())));
        } else if (step instanceof CreateCluster) {
            // The other nodes learn of the new cluster when they see a member, or when the founder contacts them.
            found.add(with(state, self, node.advance(self, self, node.promisedTo())));
        } else if (step instanceof JoinCluster) {
            for (int cluster : clusters(state)) {
                found.add(with(state, self, node.advance(self, cluster, node.promisedTo())));
            }
        }
    }

    private static List<ModelNode> with(List<ModelNode> state, int self, ModelNode changed) {
        List<ModelNode> after = new ArrayList<>(state);
        after.set(self - 1, changed);
        return List.copyOf(after);
    }
}
