package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.ClusterHealth.NodeHealth;
import dev.huck.raft.api.ProblemEvent;
import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.internal.GroupNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Finds the problems of nodes, and the outages of zones, that have begun or ended between two polls. Not thread-safe. */
final class ProblemTracker {
    /** A problem stays the same one while the figures in its description change. */
    private record Key(NodeProblem.Kind kind, String node) {}

    private final Set<String> zonesDown = new HashSet<>();
    private Map<Key, NodeProblem> known = Map.of();

    /** Passes the type and the description of each change since the last call to {@code events}. */
    void update(ClusterHealth health, BiConsumer<ProblemEvent.Type, String> events) {
        updateProblems(health, events);
        updateZones(health, events);
    }

    private void updateProblems(ClusterHealth health, BiConsumer<ProblemEvent.Type, String> events) {
        Map<String, Boolean> isUp = new HashMap<>();
        health.nodes().forEach(node -> isUp.put(node.id(), node.isUp()));
        Map<Key, NodeProblem> current = new LinkedHashMap<>();
        health.problems().forEach(problem -> current.putIfAbsent(new Key(problem.kind(), problem.node()), problem));
        known.forEach((key, problem) -> {
            if (current.containsKey(key) || !isUp.containsKey(key.node())) {
                return;
            }
            if (key.kind() == NodeProblem.Kind.DOWN) {
                events.accept(ProblemEvent.Type.PROBLEM_ENDED, key.node() + " is responding again");
            } else if (isUp.get(key.node())) {
                events.accept(ProblemEvent.Type.PROBLEM_ENDED, "No longer reported: " + problem.description());
            } else {
                // A node that is down reports nothing, which does not mean that its problem has ended.
                current.put(key, problem);
            }
        });
        current.forEach((key, problem) -> {
            if (!known.containsKey(key)) {
                boolean isDown = key.kind() == NodeProblem.Kind.DOWN;
                events.accept(
                        ProblemEvent.Type.PROBLEM_BEGAN,
                        isDown ? key.node() + " is not responding" : problem.description());
            }
        });
        known = current;
    }

    private void updateZones(ClusterHealth health, BiConsumer<ProblemEvent.Type, String> events) {
        Map<String, List<NodeHealth>> zones = new TreeMap<>();
        for (NodeHealth node : health.nodes()) {
            node.zone()
                    .ifPresent(zone -> zones.computeIfAbsent(zone, name -> new ArrayList<>())
                            .add(node));
        }
        zonesDown.retainAll(zones.keySet());
        zones.forEach((zone, nodes) -> {
            if (nodes.stream().anyMatch(NodeHealth::isUp)) {
                if (zonesDown.remove(zone)) {
                    events.accept(ProblemEvent.Type.ZONE_UP, "Zone " + zone + " is responding again");
                }
            } else if (zonesDown.add(zone)) {
                List<String> ids = nodes.stream().map(NodeHealth::id).toList();
                events.accept(ProblemEvent.Type.ZONE_DOWN, "Zone " + zone + " is down: " + GroupNames.abbreviate(ids));
            }
        });
    }
}
