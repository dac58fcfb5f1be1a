package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth.NodeDetails;
import dev.huck.raft.api.admin.NodeProblem;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells the members that poll it.
 *
 * @param details null in a request
 * @param links by the id of the other member
 * @param program null in a request
 */
public record NodeReport(
        List<ReplicaState> replicas,
        @Nullable NodeDetails details,
        List<NodeProblem> problems,
        Map<String, LinkState> links,
        @Nullable ProgramReport program) {
    /** The report in a request. */
    static final NodeReport EMPTY = of(List.of());

    public NodeReport {
        replicas = List.copyOf(replicas);
        problems = List.copyOf(problems);
    }

    public NodeReport(List<ReplicaState> replicas, NodeDetails details, List<NodeProblem> problems) {
        this(replicas, details, problems, Map.of(), null);
    }

    public NodeReport withProgram(ProgramReport own) {
        return new NodeReport(replicas, details, problems, links, own);
    }

    NodeReport withLinks(Map<String, LinkState> states) {
        return new NodeReport(replicas, details, problems, states, program);
    }

    /** Returns a report without details. */
    static NodeReport of(List<ReplicaState> replicas) {
        return new NodeReport(replicas, null, List.of(), Map.of(), null);
    }
}
