package dev.huck.runtime.health;

import dev.huck.raft.api.admin.NodeProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Judges the links between the nodes that have replied to a poll, from the reports of both ends.
 *
 * @param replies by the id of their node
 * @param isFresh whether the nodes were asked to confirm their links, so that only a confirmed link counts
 */
record LinkTable(Map<String, NodeReport> replies, boolean isFresh) {

    /** Returns null if either node has not replied, or if the first does not know the other. */
    private @Nullable LinkState state(String from, String to) {
        NodeReport report = replies.get(from);
        return report == null || !replies.containsKey(to)
                ? null
                : report.links().get(to);
    }

    private boolean works(String from, String to) {
        LinkState state = state(from, to);
        return state == null || state == LinkState.CONFIRMED || (state == LinkState.ASSUMED && !isFresh);
    }

    /** One end is not enough: after a node's restart or pause, the others call it broken until they have asked again. */
    private boolean isBroken(String one, String other) {
        return state(one, other) == LinkState.BROKEN && state(other, one) == LinkState.BROKEN;
    }

    /** Returns the nodes with which a node is not known to exchange frames of every size. */
    List<String> unreachedBy(String node) {
        return new TreeSet<>(replies.keySet())
                .stream()
                        .filter(other -> !works(node, other) || !works(other, node))
                        .toList();
    }

    /** Whether a node has a link that is neither known to work nor known to fail, so that it should be asked again. */
    boolean isInDoubt(String node) {
        return replies.keySet().stream()
                .anyMatch(other ->
                        !works(node, other) && !isBroken(node, other) && state(node, other) != LinkState.LARGE_LOST);
    }

    /** @param describe returns how a sentence names the node with an id */
    List<NodeProblem> problems(UnaryOperator<String> describe) {
        List<NodeProblem> problems = new ArrayList<>();
        TreeSet<String> nodes = new TreeSet<>(replies.keySet());
        for (String from : nodes) {
            for (String to : nodes) {
                if (from.compareTo(to) < 0 && isBroken(from, to)) {
                    problems.add(new NodeProblem(
                            NodeProblem.Kind.LINK,
                            from,
                            "Nodes " + describe.apply(from) + " and " + describe.apply(to)
                                    + " can't reach each other, although both run: check the"
                                    + " firewalls, the routes and the MTU between them."));
                } else if (state(from, to) == LinkState.LARGE_LOST) {
                    problems.add(new NodeProblem(
                            NodeProblem.Kind.LARGE_PACKETS,
                            from,
                            "Large packets from node " + describe.apply(from) + " do not reach node "
                                    + describe.apply(to)
                                    + ", although small ones do, so"
                                    + " large writes may fail: check the MTU between them."));
                }
            }
        }
        return problems;
    }
}
