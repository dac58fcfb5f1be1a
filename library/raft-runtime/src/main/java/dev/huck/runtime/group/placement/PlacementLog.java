package dev.huck.runtime.group.placement;

import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Describes the changes of the directory of groups that an operator follows in the log. Pure. */
final class PlacementLog {
    private PlacementLog() {}

    /**
     * Returns the log lines for a change.
     *
     * @param nodes the ids of the cluster's nodes
     * @param limit the maximum number of replicas on one node
     */
    static List<String> describe(GroupDirectory before, GroupDirectory after, List<String> nodes, int limit) {
        List<String> lines = new ArrayList<>();
        if (after.cancellations() != before.cancellations()) {
            lines.add("rebalancing and draining are cancelled");
        } else if (before.isRebalancing() != after.isRebalancing()) {
            lines.add(after.isRebalancing() ? "rebalancing the replicas" : "rebalancing has ended");
        }
        for (GroupRecord group : before.groups().values()) {
            GroupRecord successor = after.group(group.name());
            if (successor == null || (successor.id() != group.id() && successor.replacedId() == 0)) {
                lines.add("dropped the group '" + group.name() + "'");
            }
        }
        for (GroupRecord group : after.groups().values()) {
            GroupRecord earlier = before.group(group.name(), group.id());
            if (!group.isReady() || group.awaitedNodes() > 0) {
                continue;
            }
            if (group.isRestoring()) {
                if (earlier == null || earlier.awaitedNodes() > 0) {
                    lines.add("node " + group.nodes().get(0) + " is restoring the group '" + group.name() + "'");
                }
            } else if (earlier != null && earlier.isRestoring()) {
                lines.add("the group '" + group.name() + "' is restored; groups left to restore: "
                        + after.groups().values().stream()
                                .filter(GroupRecord::isRestoring)
                                .count());
            } else if (earlier == null || !earlier.isReady()) {
                lines.add("the group '" + group.name() + "' is ready on " + names(group.nodes()));
            } else if (!Set.copyOf(earlier.nodes()).equals(Set.copyOf(group.nodes()))) {
                lines.add("moving the group '" + group.name() + "' from " + names(earlier.nodes()) + " to "
                        + names(group.nodes()));
            } else if (earlier.isSettled() && !group.isSettled()) {
                lines.add("replacing a lost replica of the group '" + group.name() + "'");
            } else if (!earlier.isSettled() && group.isSettled()) {
                lines.add("the group '" + group.name() + "' now runs on " + names(group.nodes()) + "; moves left: "
                        + new PlacementPlanner(after, nodes, limit).movesLeft());
            }
        }
        for (GroupRecord group : after.groups().values()) {
            GroupRecord earlier = before.group(group.name(), group.id());
            if (group.isSettled() && (earlier == null || !earlier.isSettled()) && sharesZone(after, group)) {
                lines.add("the group '" + group.name()
                        + "' has several replicas in one zone; RAFT GROUP REBALANCE spreads"
                        + " it, unless it was placed or the cluster has too few zones");
            }
        }
        for (String node : after.drained()) {
            int replicas = after.groupsOn(node).size();
            boolean isNew = !before.drained().contains(node);
            if (replicas == 0 && (isNew || !before.groupsOn(node).isEmpty())) {
                lines.add("node " + node + " is drained, and can be removed");
            } else if (isNew) {
                lines.add("draining node " + node + "; replicas to move: " + replicas);
            }
        }
        return lines;
    }

    private static boolean sharesZone(GroupDirectory directory, GroupRecord group) {
        int half = Math.max(1, (group.nodes().size() - 1) / 2);
        return group.nodes().stream().anyMatch(node -> directory.countInZoneOf(node, group.nodes()) > half);
    }

    private static String names(List<String> nodes) {
        return String.join(", ", nodes.stream().sorted().toList());
    }
}
