package dev.huck.raft.api;

import dev.huck.raft.api.admin.NodeProblem;
import java.util.List;

/**
 * Whether a node can serve clients, judged from the node's own state.
 *
 * @param checks the individual health checks; one version of Huck always returns them in the same order
 */
public record Health(List<Check> checks) {
    /**
     * The name of the check whether the node knows a leader. This check fails on all nodes at once while the cluster
     * has no leader. With shards, it also passes on a node that is cut off from the default group's leader, but is served by
     * every shard.
     */
    public static final String LEADER = "leader";

    /**
     * The name of the check that no listener or callback blocks the node's threads. If this check keeps failing, the
     * node needs a restart.
     */
    public static final String THREADS = "threads";

    /**
     * The name of the check that the last snapshot did not fail. Without snapshots the log grows until the disk is
     * full. The node serves clients until then, so this check does not count for {@link #isReady}.
     */
    public static final String SNAPSHOTS = "snapshots";

    /**
     * The name of the check that backups are recent and the log is being archived. Only a node with
     * {@link Options#backupDirectory} has this check, and it does not count for {@link #isReady}.
     */
    public static final String BACKUPS = "backups";

    /**
     * The name of the check that the node's replicas of other {@link Groups} have caught up since the node's start. It does
     * not wait for a replica that fails or whose group finds no leader, nor for longer than five minutes, and it never
     * fails again once it has passed. Only a cluster with several groups has this check.
     */
    public static final String REPLICAS = "replicas";

    /**
     * The name of the check that all of the node's replicas of other {@link Groups} vote and are healthy. A broken group
     * fails this check on all its nodes, which still serve the other groups, so the check does not count for
     * {@link #isReady}. Only a cluster with several groups has this check.
     */
    public static final String GROUPS = "groups";

    /**
     * The name of the check that a node has only while its state machine, or that of one of its shards, gives a
     * {@link Machine#notReadyReason}.
     */
    public static final String DATA = "data";

    /**
     * The name of the check that a node has only while the cluster's last status has a {@link NodeProblem} of this node or
     * its links, such as a full disk. The node still serves most commands, and all nodes may have the same problem, so the
     * check does not count for {@link #isReady}.
     */
    public static final String PROBLEMS = "problems";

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
     * @return whether all checks other than {@link #SNAPSHOTS}, {@link #BACKUPS}, {@link #GROUPS} and {@link #PROBLEMS} have passed
     */
    public boolean isReady() {
        return without(SNAPSHOTS).without(BACKUPS).without(GROUPS).without(PROBLEMS).checks.stream()
                .allMatch(Check::passed);
    }

    /**
     * Whether the named check has failed.
     *
     * @param name the check's name, such as {@link #THREADS}
     * @return false if the check has passed, or if this report has no such check
     */
    public boolean hasFailed(String name) {
        return checks.stream().anyMatch(check -> check.name().equals(name) && !check.passed());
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
