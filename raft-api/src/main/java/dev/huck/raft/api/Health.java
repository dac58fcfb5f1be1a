package dev.huck.raft.api;

import java.util.List;

/**
 * Whether a node can serve clients, judged from the node's own state.
 *
 * @param checks the individual health checks; one version of Huck always returns the same checks in the same order
 */
public record Health(List<Check> checks) {
    /**
     * The name of the check whether the node knows a leader. This check fails on all nodes at once while the cluster
     * has no leader.
     */
    public static final String LEADER = "leader";

    /** Makes an immutable copy of the list. */
    public Health {
        checks = List.copyOf(checks);
    }

    /**
     * The result of one health check.
     *
     * @param name the check's name, one word
     * @param passed whether the check passed
     * @param detail a human-readable description of the finding
     */
    public record Check(String name, boolean passed, String detail) {}

    /**
     * Whether clients should be sent to this node.
     *
     * @return whether all checks have passed
     */
    public boolean isReady() {
        return checks.stream().allMatch(Check::passed);
    }

    /**
     * Returns a copy of this health report without the named check.
     *
     * @param name the check's name, such as {@link #LEADER}
     * @return a report with the other checks
     */
    public Health without(String name) {
        return new Health(
                checks.stream().filter(check -> !check.name().equals(name)).toList());
    }
}
