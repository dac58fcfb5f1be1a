package dev.huck.raft.core.forming;

import dev.huck.raft.core.forming.Pact.Found;
import dev.huck.raft.core.forming.Pact.Join;
import dev.huck.raft.core.forming.Pact.Promise;
import dev.huck.raft.core.forming.Pact.Standing;
import dev.huck.raft.core.forming.Pact.Step;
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
final class PactSearch {
    private static final int NONE = 0;

    private final int nodes;
    private final int expect;
    private final Algorithm algorithm;

    /** The bootstrap algorithm under test. */
    interface Algorithm {
        Step next(Standing self, int expect, Collection<Standing> others);
    }

    /**
     * The state of one node in the model.
     *
     * @param cluster the store id of the founder of the node's cluster; 0 for none
     * @param promisedTo the store id of the node whose cluster this node waits for; 0 for none
     * @param told all past states of the node, any of which other nodes may see
     */
    private record Node(int cluster, long promisedTo, Set<Standing> told) {
        Node {
            told = Set.copyOf(told);
        }

        Node now(long store, int joined, long promised) {
            Set<Standing> more = new HashSet<>(told);
            more.add(new Standing(store, joined != NONE, promised));
            return new Node(joined, promised, more);
        }
    }

    /**
     * The result of exploring all reachable states.
     *
     * @param mostClusters the largest number of clusters created in any run
     * @param stuck examples of states from which the nodes can never all reach one cluster
     */
    record Result(int states, int mostClusters, List<String> stuck) {}

    PactSearch(int nodes, int expect, Algorithm algorithm) {
        this.nodes = nodes;
        this.expect = expect;
        this.algorithm = algorithm;
    }

    Result run() {
        List<Node> start = new ArrayList<>();
        for (int store = 1; store <= nodes; store++) {
            start.add(new Node(NONE, 0, Set.of()).now(store, NONE, 0));
        }
        Map<List<Node>, Set<List<Node>>> before = new HashMap<>(Map.of(start, new HashSet<>()));
        Deque<List<Node>> next = new ArrayDeque<>(List.of(start));
        int most = 0;
        while (!next.isEmpty()) {
            List<Node> state = next.remove();
            most = Math.max(most, clusters(state).size());
            for (List<Node> after : successors(state)) {
                Set<List<Node>> known = before.get(after);
                if (known == null) {
                    known = new HashSet<>();
                    before.put(after, known);
                    next.add(after);
                }
                known.add(state);
            }
        }
        return new Result(before.size(), most, stuck(before));
    }

    private static Set<Integer> clusters(List<Node> state) {
        Set<Integer> clusters = new TreeSet<>();
        state.forEach(node -> clusters.add(node.cluster()));
        clusters.remove(NONE);
        return clusters;
    }

    /** Searches backwards from the states in which all nodes share one cluster; any state not reached is stuck. */
    private static List<String> stuck(Map<List<Node>, Set<List<Node>>> before) {
        Set<List<Node>> good = new HashSet<>();
        Deque<List<Node>> next = new ArrayDeque<>();
        for (List<Node> state : before.keySet()) {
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

    private Set<List<Node>> successors(List<Node> state) {
        Set<List<Node>> found = new HashSet<>();
        for (int store = 1; store <= nodes; store++) {
            Node node = state.get(store - 1);
            if (node.cluster() == NONE) {
                Standing self = new Standing(store, false, node.promisedTo());
                Set<Step> steps = new HashSet<>();
                views(state, store, 1, new ArrayList<>(), view -> steps.add(algorithm.next(self, expect, view)));
                for (Step step : steps) {
                    take(state, store, step, found);
                }
            }
        }
        return found;
    }

    private interface Look {
        void at(List<Standing> view);
    }

    /** Visits every combination of states that a node may have seen of the other nodes. */
    private void views(List<Node> state, int self, int other, List<Standing> view, Look look) {
        if (other > nodes) {
            look.at(view);
            return;
        }
        views(state, self, other + 1, view, look);
        if (other != self) {
            for (Standing told : state.get(other - 1).told()) {
                view.add(told);
                views(state, self, other + 1, view, look);
                view.remove(view.size() - 1);
            }
        }
    }

    private static void take(List<Node> state, int self, Step step, Set<List<Node>> found) {
        Node node = state.get(self - 1);
        if (step instanceof Promise promise) {
            found.add(with(state, self, node.now(self, NONE, promise.to())));
        } else if (step instanceof Found) {
            // The other nodes learn of the new cluster when they see a member, or when the founder contacts them.
            found.add(with(state, self, node.now(self, self, node.promisedTo())));
        } else if (step instanceof Join) {
            for (int cluster : clusters(state)) {
                found.add(with(state, self, node.now(self, cluster, node.promisedTo())));
            }
        }
    }

    private static List<Node> with(List<Node> state, int self, Node changed) {
        List<Node> after = new ArrayList<>(state);
        after.set(self - 1, changed);
        return List.copyOf(after);
    }
}
