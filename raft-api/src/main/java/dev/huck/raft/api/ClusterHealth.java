package dev.huck.raft.api;

import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.VersionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state of a cluster's nodes and groups, as one node sees it; see {@link Node#clusterHealth}. Every report of the
 * cluster's health is derived from it.
 *
 * @param nodes the members, by zone and then by id
 * @param groups {@link Groups#DEFAULT}, and then the other groups by name
 * @param problems the problems of all nodes that respond and of the links between them, and the nodes that are down; the
 *     worst first, and empty when all is well
 * @param versions the versions in use, and whether they are held
 */
public record ClusterHealth(
        List<NodeHealth> nodes, List<GroupHealth> groups, List<NodeProblem> problems, VersionStatus versions) {
    /** Makes immutable copies of the lists. */
    public ClusterHealth {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
        problems = List.copyOf(problems);
    }

    /**
     * Creates the health of a cluster whose versions are unknown.
     *
     * @param nodes the members
     * @param groups the groups
     * @param problems the problems of nodes and links
     */
    public ClusterHealth(List<NodeHealth> nodes, List<GroupHealth> groups, List<NodeProblem> problems) {
        this(nodes, groups, problems, VersionStatus.UNKNOWN);
    }

    /**
     * Creates the health of a cluster whose nodes have no problems.
     *
     * @param nodes the members
     * @param groups the groups
     */
    public ClusterHealth(List<NodeHealth> nodes, List<GroupHealth> groups) {
        this(nodes, groups, List.of());
    }

    /**
     * A member of the cluster.
     *
     * @param id the node's id
     * @param address the node's address
     * @param zone see {@link Options#zone}
     * @param leaderPriority see {@link Options#leaderPriority}
     * @param isUp whether the node responds, directly or through another member
     * @param details empty if the node does not respond, or runs an earlier release
     * @param unreached the ids of the running nodes with which this one is not known to exchange messages of every size
     */
    public record NodeHealth(
            String id,
            String address,
            Optional<String> zone,
            int leaderPriority,
            boolean isUp,
            Optional<NodeDetails> details,
            List<String> unreached) {
        /** Makes an immutable copy of the list. */
        public NodeHealth {
            unreached = List.copyOf(unreached);
        }

        /**
         * Creates a member without details, which reaches all others.
         *
         * @param id the node's id
         * @param address the node's address
         * @param zone see {@link Options#zone}
         * @param leaderPriority see {@link Options#leaderPriority}
         * @param isUp whether the node responds
         */
        public NodeHealth(String id, String address, Optional<String> zone, int leaderPriority, boolean isUp) {
            this(id, address, zone, leaderPriority, isUp, Optional.empty(), List.of());
        }
    }

    /**
     * What a node tells about its process and its capacity. A size is 0 if it is unknown.
     *
     * @param version the version of the node's program
     * @param uptime the time since the node's start
     * @param heapUsedBytes the Java heap in use, including garbage
     * @param heapMaxBytes the maximum size of the Java heap
     * @param diskUsedBytes the size of the node's directory
     * @param diskFreeBytes the free space on the disk of that directory
     * @param diskTotalBytes the size of that disk
     */
    public record NodeDetails(
            String version,
            Duration uptime,
            long heapUsedBytes,
            long heapMaxBytes,
            long diskUsedBytes,
            long diskFreeBytes,
            long diskTotalBytes) {}

    /** What can be wrong with a group, the worst first. */
    public enum Problem {
        /** The group has no leader with a quorum, or no replica that accepts clients, so it serves neither writes nor linearizable reads. An election among a
         * running majority counts only after three election timeouts, and at least three seconds. */
        UNAVAILABLE,
        /** The group has fewer healthy voters than it should have. */
        UNDER_REPLICATED,
        /** The nodes have zones, and the loss of one zone would take two or more voters and with them the group's quorum. */
        NOT_SPREAD
    }

    /**
     * A Raft group.
     *
     * @param name the group's name
     * @param leader the id of the node that leads now; empty for none
     * @param voters the ids of the nodes whose replicas vote
     * @param healthyVoters those voters that respond, have caught up, are not stopping, and are in no joint configuration
     * @param problems the worst first; empty for a healthy group
     */
    public record GroupHealth(
            String name,
            Optional<String> leader,
            List<String> voters,
            List<String> healthyVoters,
            List<Problem> problems) {
        /** Makes immutable copies of the lists. */
        public GroupHealth {
            voters = List.copyOf(voters);
            healthyVoters = List.copyOf(healthyVoters);
            problems = List.copyOf(problems);
        }
    }

    /**
     * Returns the groups that have a problem.
     *
     * @param problem the problem
     * @return their names
     */
    public List<String> groupsWith(Problem problem) {
        return groups.stream()
                .filter(group -> group.problems().contains(problem))
                .map(GroupHealth::name)
                .toList();
    }

    /**
     * Returns the groups that would have no healthy majority without some of their running voters. The voters of a
     * majority must all reach each other, because any of them may be the only one that can win an election. A group with
     * one or two voters needs each of them.
     *
     * @param stopped the ids of the nodes that would stop
     * @return the names of the groups; empty if the nodes may stop
     */
    public List<String> groupsThatNeed(Collection<String> stopped) {
        List<String> running = nodes.stream()
                .filter(node -> node.isUp() && stopped.contains(node.id()))
                .map(NodeHealth::id)
                .toList();
        return groups.stream()
                .filter(group -> group.voters().stream().anyMatch(running::contains)
                        && !hasConnected(group.voters().size() / 2 + 1, healthyWithout(group, stopped)))
                .map(GroupHealth::name)
                .toList();
    }

    private static List<String> healthyWithout(GroupHealth group, Collection<String> stopped) {
        return group.healthyVoters().stream()
                .filter(node -> !stopped.contains(node))
                .toList();
    }

    /** Whether the given number of the candidates all reach each other. */
    private boolean hasConnected(int needed, List<String> candidates) {
        if (needed == 0) {
            return true;
        }
        for (int i = 0; i + needed <= candidates.size(); i++) {
            String first = candidates.get(i);
            List<String> reached = candidates.subList(i + 1, candidates.size()).stream()
                    .filter(other -> areConnected(first, other))
                    .toList();
            if (hasConnected(needed - 1, reached)) {
                return true;
            }
        }
        return false;
    }

    private boolean areConnected(String one, String other) {
        return nodes.stream()
                .noneMatch(node -> (node.id().equals(one) && node.unreached().contains(other))
                        || (node.id().equals(other) && node.unreached().contains(one)));
    }

    /**
     * Tells an operator why the nodes of a zone must not stop now; see {@link #groupsThatNeed}.
     *
     * @param zone see {@link Options#zone}
     * @return the reason, which names the groups; empty if the nodes may stop
     */
    public Optional<String> objectionToStoppingZone(String zone) {
        List<String> ids = idsIn(zone);
        return ids.isEmpty() && !nodes.isEmpty()
                ? Optional.of("no member is in the zone '" + zone.replaceAll("\\s", " ") + "'")
                : objectionToStopping(ids);
    }

    private List<String> idsIn(String zone) {
        return nodes.stream()
                .filter(node -> node.zone().equals(Optional.of(zone)))
                .map(NodeHealth::id)
                .toList();
    }

    /**
     * Tells an operator why some nodes must not stop now; see {@link #groupsThatNeed}.
     *
     * @param stopped the ids or addresses of the nodes that would stop; any other name means the nodes of that zone
     * @return the reason, which names the groups; empty if the nodes may stop
     */
    public Optional<String> objectionToStopping(Collection<String> stopped) {
        if (nodes.isEmpty()) {
            return Optional.of("this node does not know the cluster's members yet");
        }
        List<String> ids = new ArrayList<>();
        for (String name : stopped) {
            Optional<NodeHealth> named = nodes.stream()
                    .filter(node -> node.id().equals(name) || node.address().equals(name))
                    .findFirst();
            List<String> meant = named.map(node -> List.of(node.id())).orElseGet(() -> idsIn(name));
            if (meant.isEmpty()) {
                return Optional.of(
                        "no member has the id or address '" + name.replaceAll("\\s", " ") + "', or is in such a zone");
            }
            ids.addAll(meant);
        }
        Set<String> needing = Set.copyOf(groupsThatNeed(ids));
        return needing.isEmpty()
                ? Optional.empty()
                : Optional.of("these groups would have no majority without " + String.join(", ", ids) + ": "
                        + groups.stream()
                                .filter(group -> needing.contains(group.name()))
                                .map(group -> group.name() + " (" + describeVoters(group, ids) + ")")
                                .collect(Collectors.joining(", ")));
    }

    private String describeVoters(GroupHealth group, List<String> stopped) {
        int voters = group.voters().size();
        List<String> left = healthyWithout(group, stopped);
        if (2 * left.size() > voters) {
            return left.stream()
                    .flatMap(one -> left.stream()
                            .filter(other -> one.compareTo(other) < 0 && !areConnected(one, other))
                            .map(other -> one + " and " + other + " don't reach each other"))
                    .collect(Collectors.joining("; "));
        }
        return voters < 3
                ? (voters == 1 ? "has one voter" : "has two voters") + " and needs three to spare one"
                : group.healthyVoters().size() + " of " + voters + " voters are healthy now";
    }
}
