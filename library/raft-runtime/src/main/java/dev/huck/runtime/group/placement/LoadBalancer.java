package dev.huck.runtime.group.placement;

import dev.huck.runtime.group.directory.GroupRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evens out a load that groups put on nodes: replicas, or leaderships. If no group can pass directly from a node to one with
 * two less, the load passes along a chain of groups. Pure.
 */
final class LoadBalancer {
    private final Map<String, Integer> counts;
    private final List<String> targets;
    private final Map<String, List<GroupRecord>> groupsByNode;
    private final Predicate<Move> isAllowed;

    /** One group's load passes from a node to another. */
    record Move(GroupRecord group, String from, String to) {}

    private record Chain(Move last, int length) {}

    /**
     * @param counts the load of each node
     * @param targets the nodes that may get load
     * @param groupsByNode the groups whose load may leave each node
     */
    LoadBalancer(
            Map<String, Integer> counts,
            List<String> targets,
            Map<String, List<GroupRecord>> groupsByNode,
            Predicate<Move> isAllowed) {
        this.counts = counts;
        this.targets =
                targets.stream().sorted(Comparator.comparingInt(this::load)).toList();
        this.groupsByNode = groupsByNode;
        this.isAllowed = isAllowed;
    }

    private int load(String node) {
        return counts.getOrDefault(node, 0);
    }

    /**
     * Returns the last move of the shortest chain; null if the load is as even as possible. Each move evens out the load or
     * leaves a shorter chain, so the moves end.
     */
    @Nullable
    Move next() {
        Chain shortest = null;
        List<String> sources = new ArrayList<>(groupsByNode.keySet());
        sources.sort(Comparator.comparingInt(node -> -load(node)));
        for (String source : sources) {
            if (targets.isEmpty() || load(source) - load(targets.get(0)) < 2) {
                break;
            }
            Chain chain = findChain(source, shortest == null ? Integer.MAX_VALUE : shortest.length() - 1);
            shortest = chain == null ? shortest : chain;
        }
        return shortest == null ? null : shortest.last();
    }

    /** Searches breadth first, through the nodes that have one less than the source. */
    private @Nullable Chain findChain(String source, int maxLength) {
        Set<String> reached = new HashSet<>();
        List<String> ends = List.of(source);
        for (int length = 1; length <= maxLength && !ends.isEmpty(); length++) {
            List<String> nextEnds = new ArrayList<>();
            for (String from : ends) {
                for (String to : targets) {
                    int surplus = load(source) - load(to);
                    Move move = surplus < 1 || reached.contains(to) ? null : findMove(from, to);
                    if (move != null && surplus >= 2) {
                        return new Chain(move, length);
                    }
                    if (move != null) {
                        reached.add(to);
                        nextEnds.add(to);
                    }
                }
            }
            ends = nextEnds;
        }
        return null;
    }

    private @Nullable Move findMove(String from, String to) {
        return groupsByNode.getOrDefault(from, List.of()).stream()
                .map(group -> new Move(group, from, to))
                .filter(isAllowed)
                .findFirst()
                .orElse(null);
    }
}
