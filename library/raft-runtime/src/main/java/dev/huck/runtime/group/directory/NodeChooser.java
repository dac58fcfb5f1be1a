package dev.huck.runtime.group.directory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Chooses the nodes for one group's new replicas. Pure; the choice for a new group is replicated, and must not change. */
public final class NodeChooser {
    private final GroupDirectory directory;
    private final Map<String, Integer> replicas = new HashMap<>();
    private final Map<String, Integer> leaders = new HashMap<>();

    /** @param name the group, whose own replicas do not count as load */
    public NodeChooser(GroupDirectory directory, String name) {
        this.directory = directory;
        for (GroupRecord group : directory.groups().values()) {
            if (group.awaitedNodes() == 0 && !group.name().equals(name)) {
                group.nodes().forEach(node -> replicas.merge(node, 1, Integer::sum));
                leaders.merge(group.leader().preferred(), 1, Integer::sum);
            }
        }
    }

    /**
     * Adds candidates to a group's nodes, until the group has a number of nodes or no candidate is left. Each added node is in
     * the zone that the group uses least, and has the fewest replicas there.
     */
    public List<String> extend(List<String> nodes, List<String> candidates, long count) {
        List<String> chosen = new ArrayList<>(nodes);
        List<String> left = new ArrayList<>(candidates);
        left.removeAll(nodes);
        Comparator<String> best = Comparator.<String>comparingInt(node -> directory.countInZoneOf(node, chosen))
                .thenComparingInt(node -> replicas.getOrDefault(node, 0))
                .thenComparingInt(node -> leaders.getOrDefault(node, 0));
        while (chosen.size() < count && !left.isEmpty()) {
            String next = Collections.min(left, best);
            left.remove(next);
            chosen.add(next);
        }
        return chosen;
    }

    /** Sorts a group's nodes so that the first one should lead: it has the highest priority, and leads the fewest groups. */
    public List<String> leaderFirst(List<String> nodes) {
        return nodes.stream()
                .sorted(Comparator.<String>comparingInt(node -> -directory.leaderPriority(node))
                        .thenComparingInt(node -> leaders.getOrDefault(node, 0)))
                .toList();
    }
}
