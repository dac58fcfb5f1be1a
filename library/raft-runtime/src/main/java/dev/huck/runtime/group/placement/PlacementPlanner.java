package dev.huck.runtime.group.placement;

import dev.huck.raft.api.Command;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.DirectoryUpdater;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.NodeChooser;
import dev.huck.runtime.group.placement.LoadBalancer.Move;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Chooses the next move of a replica or of a leader. Spreading a group over zones goes before an even load. Pure. */
public final class PlacementPlanner {
    private final GroupDirectory directory;
    private final List<String> available;
    private final int limit;
    private final Map<String, Integer> counts;

    /** The nodes that may get replicas. */
    private final List<String> targets;

    /**
     * @param available the ids of the nodes that respond
     * @param limit the maximum number of replicas on one node
     */
    public PlacementPlanner(GroupDirectory directory, List<String> available, int limit) {
        this.directory = directory;
        this.available = available;
        this.limit = limit;
        this.counts = directory.replicaCounts();
        this.targets = without(available, directory.drained()).stream()
                .filter(node -> count(node) < limit)
                .toList();
    }

    private int count(String node) {
        return counts.getOrDefault(node, 0);
    }

    /** Returns the next change of placement; null if none is needed or possible now. Replicas move one at a time. */
    @Nullable
    Command next() {
        Command placed = placeRestoredGroup();
        Command added = placed == null ? addMissingReplica() : placed;
        if (added != null) {
            return added;
        }
        if (!directory.isRebalancing() && directory.drained().isEmpty()) {
            return moveLeader();
        }
        boolean isMoving = false;
        for (GroupRecord group : directory.groups().values()) {
            Command undo = undoMoveToUnavailableNode(group);
            if (undo != null) {
                return undo;
            }
            // A group without a quorum can't finish its move, and must not hold up the others.
            isMoving |= !group.isSettled() && group.hasQuorum(available) && available.containsAll(missingNodes(group));
        }
        Command move = isMoving ? null : moveReplica(directory.isRebalancing());
        if (move != null) {
            return move;
        }
        return directory.isRebalancing() && !isMoving ? DirectoryCommands.rebalance(false) : moveLeader();
    }

    /** Returns the number of moves in progress, and of those that draining and rebalancing would add. */
    public int movesLeft() {
        int moves = (int) directory.groups().values().stream()
                .filter(group -> group.isReady() && !group.isSettled())
                .count();
        PlacementPlanner planner = this;
        for (Command move = moveReplica(directory.isRebalancing());
                move != null;
                move = planner.moveReplica(directory.isRebalancing())) {
            planner = new PlacementPlanner(DirectoryUpdater.apply(planner.directory, move), available, limit);
            moves++;
        }
        return moves;
    }

    /** Whether rebalancing would move no replica. */
    public boolean isBalanced() {
        return rebalance(movableGroups()) == null;
    }

    /** Whether a node that responds can take one of a group's replicas. */
    public boolean hasTargetFor(GroupRecord group) {
        return !group.nodes().containsAll(targets);
    }

    /** Spreads the groups of a restored cluster, once its nodes have joined or the operator no longer waits for them. */
    private @Nullable Command placeRestoredGroup() {
        List<String> candidates = without(available, directory.drained());
        for (GroupRecord group : directory.groups().values()) {
            if (group.awaitedNodes() > 0
                    && !candidates.isEmpty()
                    && (available.size() >= group.awaitedNodes() || directory.isRebalancing())) {
                NodeChooser chooser = new NodeChooser(directory, group.name());
                List<String> nodes = chooser.extend(List.of(), candidates, group.wantedReplicas());
                return DirectoryCommands.restore(group, group.id(), group.source(), chooser.leaderFirst(nodes));
            }
        }
        return null;
    }

    /** Gives a restored or recovered group one more replica. */
    private @Nullable Command addMissingReplica() {
        for (GroupRecord group : directory.groups().values()) {
            if (group.placement().missing() > 0 && group.isSettled() && hasTargetFor(group)) {
                return addNode(group, group.nodes());
            }
        }
        return null;
    }

    private Command addNode(GroupRecord group, List<String> kept) {
        return DirectoryCommands.move(
                group, new NodeChooser(directory, group.name()).extend(kept, targets, kept.size() + 1L));
    }

    private static List<String> missingNodes(GroupRecord group) {
        return without(group.nodes(), group.voters());
    }

    private @Nullable Command undoMoveToUnavailableNode(GroupRecord group) {
        List<String> unavailable = without(missingNodes(group), available);
        List<String> surplus = without(group.voters(), group.nodes());
        return unavailable.isEmpty() || surplus.isEmpty()
                ? null
                : replace(new Move(group, unavailable.get(0), surplus.get(0)));
    }

    private List<GroupRecord> movableGroups() {
        return directory.groups().values().stream()
                .filter(group -> group.isReady() && group.hasQuorum(available))
                .toList();
    }

    private @Nullable Command moveReplica(boolean rebalances) {
        List<GroupRecord> movable = movableGroups();
        for (String drained : directory.drained()) {
            for (GroupRecord group : movable) {
                if (group.nodes().contains(drained) && hasTargetFor(group)) {
                    return addNode(group, without(group.nodes(), List.of(drained)));
                }
            }
        }
        Move move = rebalances ? rebalance(movable) : null;
        return move == null ? null : replace(move);
    }

    private @Nullable Move rebalance(List<GroupRecord> movable) {
        Map<String, List<GroupRecord>> groupsByNode = new TreeMap<>();
        Move spreading = null;
        for (GroupRecord group : movable) {
            for (String from : group.placement().isPinned() ? List.<String>of() : group.nodes()) {
                if (available.contains(from)) {
                    groupsByNode
                            .computeIfAbsent(from, node -> new ArrayList<>())
                            .add(group);
                }
                if (directory.countInZoneOf(from, group.nodes()) > 1) {
                    spreading = bestSpreadingMove(group, from, spreading);
                }
            }
        }
        return spreading != null
                ? spreading
                : new LoadBalancer(counts, targets, groupsByNode, move -> isFree(move) && zoneGain(move) >= 0).next();
    }

    /** Returns the move that spreads a group over zones and evens out the load most; {@code best} if none is better. */
    private @Nullable Move bestSpreadingMove(GroupRecord group, String from, @Nullable Move best) {
        Comparator<Move> order =
                Comparator.comparingInt(this::zoneGain).thenComparingInt(move -> count(move.from()) - count(move.to()));
        Move chosen = best;
        for (String to : targets) {
            Move move = new Move(group, from, to);
            if (isFree(move) && zoneGain(move) > 0 && (chosen == null || order.compare(move, chosen) > 0)) {
                chosen = move;
            }
        }
        return chosen;
    }

    private static boolean isFree(Move move) {
        return !move.group().nodes().contains(move.to());
    }

    /** Returns with how many fewer of the group's other replicas the moved replica shares its zone. */
    private int zoneGain(Move move) {
        List<String> others = without(move.group().nodes(), List.of(move.from()));
        return directory.countInZoneOf(move.from(), others) - directory.countInZoneOf(move.to(), others);
    }

    private static Command replace(Move move) {
        List<String> nodes = new ArrayList<>(without(move.group().nodes(), List.of(move.from())));
        nodes.add(move.to());
        return DirectoryCommands.move(move.group(), nodes);
    }

    /** Gives each group a preferred leader of its highest priority, and evens out the leaderships among such nodes. */
    private @Nullable Command moveLeader() {
        Map<String, List<GroupRecord>> groupsByLeader = new TreeMap<>();
        for (GroupRecord group : directory.groups().values()) {
            if (!group.isReady() || group.awaitedNodes() > 0) {
                continue;
            }
            if (!hasTopPriority(group, group.leader().preferred())) {
                return DirectoryCommands.prefer(
                        group,
                        new NodeChooser(directory, group.name())
                                .leaderFirst(group.nodes())
                                .get(0));
            }
            groupsByLeader
                    .computeIfAbsent(group.leader().preferred(), node -> new ArrayList<>())
                    .add(group);
        }
        Move move = new LoadBalancer(
                        directory.preferredLeaderCounts(),
                        without(available, directory.drained()),
                        groupsByLeader,
                        each -> !isFree(each) && hasTopPriority(each.group(), each.to()))
                .next();
        return move == null ? null : DirectoryCommands.prefer(move.group(), move.to());
    }

    private boolean hasTopPriority(GroupRecord group, String node) {
        int priority = directory.leaderPriority(node);
        return group.nodes().stream().allMatch(other -> directory.leaderPriority(other) <= priority);
    }

    private static List<String> without(List<String> nodes, Collection<String> excluded) {
        return nodes.stream().filter(node -> !excluded.contains(node)).toList();
    }
}
