package dev.huck.runtime.group.directory;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.internal.GroupNames;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies {@link DirectoryCommands}. A command may be repeated or delayed for any time, and its sender's directory may have
 * lagged. So each command of a node changes nothing unless the state on which it is based still holds.
 */
public final class DirectoryUpdater {
    private DirectoryUpdater() {}

    /** Like {@link #apply(GroupDirectory, Command, long)}, for a caller that has no use for the leases of former groups. */
    public static GroupDirectory apply(GroupDirectory directory, Command command) {
        return apply(directory, command, 0);
    }

    /**
     * Returns the changed directory.
     *
     * @param nanos the command's replicated time
     * @throws CommandException if an operator's command is refused
     */
    public static GroupDirectory apply(GroupDirectory directory, Command command, long nanos) {
        GroupDirectory changed = change(directory.withoutLeasesEndedBy(nanos), new DirectoryEntry(command), nanos);
        return changed.isSharded() && !changed.isSame(directory) ? countShardsPerNode(changed) : changed;
    }

    private static GroupDirectory countShardsPerNode(GroupDirectory directory) {
        Map<String, Integer> counts = new TreeMap<>();
        for (GroupRecord group : directory.groups().values()) {
            if (directory.shards().shardOf(group.name()) >= 0) {
                group.nodes().forEach(node -> counts.merge(node, 1, Integer::sum));
            }
        }
        return directory.with(
                directory.shards().withShardsPerNode(counts.values().stream().reduce(1, Math::max)));
    }

    private static GroupDirectory shard(GroupDirectory directory, int count) {
        if (!directory.isSharded() && directory.isInUse()) {
            throw new CommandException("ERR this cluster has had other groups, so it can't get shards");
        }
        return directory.isSharded() ? directory : directory.with(ShardTable.of(count));
    }

    private static GroupDirectory change(GroupDirectory directory, DirectoryEntry entry, long nanos) {
        return switch (entry.change()) {
            case "shards" -> shard(directory, entry.shardCount());
            case "port" -> directory.with(directory.shards().withClusterPorts(entry.node(), entry.clusterPorts()));
            case "node" -> directory.withNode(entry.node(), entry.attributes());
            case "forget" -> directory.withNode(entry.node(), null);
            case "create" -> create(directory, entry);
            case "restore" -> restore(directory, entry);
            case "drain" -> drain(directory, entry.drain());
            case "rebalance" -> directory.withOperations(directory.drained(), entry.isRebalancing());
            case "cancel" -> directory.cancelled();
            default -> changeGroup(directory, entry, nanos);
        };
    }

    /** Returns the reply to a command that has been applied: the id of a created or restored group, and otherwise 0. */
    public static long reply(GroupDirectory after, Command command) {
        GroupRecord group = command.is(1, "create") || command.is(1, "restore") ? after.group(command.string(2)) : null;
        return group == null ? 0 : group.id();
    }

    /** Returns the error for a name that no group has. */
    public static String notFound(String name) {
        return "NOTFOUND there is no group named '" + (GroupNames.isValid(name) ? name : "...")
                + "': see RAFT GROUP LIST";
    }

    private static GroupDirectory create(GroupDirectory directory, DirectoryEntry entry) {
        if (directory.group(entry.groupName()) != null) {
            throw new CommandException("EXISTS a group named '" + entry.groupName() + "' exists");
        }
        DirectoryEntry.Create create = entry.create();
        NodeChooser chooser = new NodeChooser(directory, create.name());
        List<String> nodes = chooser.leaderFirst(chooser.extend(List.of(), create.candidates(), create.replicas()));
        requireCapacity(directory, nodes, create.limit());
        return directory.with(new GroupRecord(
                directory.nextId(),
                create.name(),
                create.kind(),
                0,
                false,
                new GroupRecord.Placement(nodes, create.isPinned(), 1),
                new GroupRecord.Leadership("", 0, nodes.get(0)),
                List.of()));
    }

    /**
     * Gives the group a new id, so that no frame, directory command or client of its former replicas reaches the new ones. A group
     * that has only waited for the nodes of a restored cluster keeps its id.
     */
    private static GroupDirectory restore(GroupDirectory directory, DirectoryEntry entry) {
        DirectoryEntry.Restore restore = entry.restore();
        String name = entry.groupName();
        GroupRecord former = directory.group(name);
        boolean isExpected = former == null
                ? entry.groupId() == 0
                : former.id() == entry.groupId() && former.placement().version() == restore.placementVersion();
        if (!isExpected) {
            throw new CommandException("BUSY the group '" + name + "' has changed meanwhile; try again");
        }
        long id = directory.nextId();
        long replacedId = former == null ? 0 : former.replacedId();
        if (former != null && former.awaitedNodes() > 0 && restore.source() != null) {
            id = former.id();
        } else if (former != null && replacedId == 0) {
            replacedId = former.id();
        }
        List<String> nodes = restore.nodes();
        int shard = directory.shards().shardOf(name);
        return directory
                .with(shard < 0 ? directory.shards() : directory.shards().withUnsynced(shard))
                .with(new GroupRecord(
                        id,
                        name,
                        restore.kind(),
                        0,
                        restore.source() != null,
                        new GroupRecord.Placement(
                                nodes, false, restore.placementVersion() + 1, restore.replicas() - nodes.size()),
                        new GroupRecord.Leadership("", 0, nodes.get(0)),
                        List.of(),
                        replacedId,
                        restore.source()));
    }

    private static void requireCapacity(GroupDirectory directory, List<String> nodes, long limit) {
        Map<String, Integer> replicas = directory.replicaCounts();
        for (String node : nodes) {
            if (replicas.getOrDefault(node, 0) >= limit) {
                throw new CommandException("ERR node " + node + " has " + limit
                        + " replicas, which is the limit of this engine: drop a group, or add nodes");
            }
        }
    }

    private static GroupDirectory drain(GroupDirectory directory, DirectoryEntry.Drain drain) {
        SortedSet<String> drained = new TreeSet<>(directory.drained());
        if (drain.isDrained()) {
            drained.add(drain.node());
        } else {
            drained.remove(drain.node());
        }
        return directory.withOperations(drained, directory.isRebalancing());
    }

    private static GroupDirectory changeGroup(GroupDirectory directory, DirectoryEntry entry, long nanos) {
        GroupRecord group = directory.group(entry.groupName(), entry.groupId());
        if (group == null) {
            throw new CommandException(notFound(entry.groupName()));
        }
        return switch (entry.change()) {
            case "drop" -> {
                if (directory.shards().shardOf(group.name()) >= 0) {
                    throw new CommandException("ERR a shard can't be dropped, because the number of shards is fixed");
                }
                yield directory.without(group.name());
            }
            case "leases" -> directory.withLeases(group.name(), FormerLeases.recordedAt(nanos, entry.leaseSeconds()));
            case "synced" ->
                directory.with(
                        directory.shards().withSynced(directory.shards().shardOf(group.name()), entry.syncedVersion()));
            case "abandon" -> group.isReady() ? directory : directory.without(group.name());
            case "place" -> {
                DirectoryEntry.Place place = entry.place();
                List<String> added = place.nodes().stream()
                        .filter(node -> !group.nodes().contains(node))
                        .toList();
                requireCapacity(directory, added, place.limit());
                yield directory.with(place(group, place.nodes(), true));
            }
            case "move" -> {
                DirectoryEntry.Move move = entry.move();
                yield move.placementVersion() == group.placement().version()
                        ? directory.with(
                                place(group, move.nodes(), group.placement().isPinned()))
                        : directory;
            }
            case "leader" -> {
                DirectoryEntry.Leader leader = entry.leader();
                yield leader.term() > group.leader().term()
                        ? directory.with(group.with(new GroupRecord.Leadership(
                                leader.node(), leader.term(), group.leader().preferred())))
                        : directory;
            }
            case "prefer" ->
                group.nodes().contains(entry.preferredNode())
                        ? directory.with(prefer(group, entry.preferredNode()))
                        : directory;
            default -> {
                ReplicaRecord replica = group.replica(entry.replicaNumber());
                yield replica == null ? directory : directory.with(changeReplica(group, replica, entry));
            }
        };
    }

    private static GroupRecord place(GroupRecord group, List<String> nodes, boolean isPinned) {
        if (!group.isReady() || group.source() != null) {
            throw new CommandException("BUSY the group '" + group.name() + "' is still being created; try again");
        }
        GroupRecord.Placement before = group.placement();
        int missing =
                isPinned ? 0 : Math.max(0, before.missing() + before.nodes().size() - nodes.size());
        GroupRecord placed = group.with(new GroupRecord.Placement(nodes, isPinned, before.version() + 1, missing));
        return nodes.contains(group.leader().preferred()) ? placed : prefer(placed, nodes.get(nodes.size() - 1));
    }

    private static GroupRecord prefer(GroupRecord group, String node) {
        return group.with(
                new GroupRecord.Leadership(group.leader().node(), group.leader().term(), node));
    }

    private static GroupRecord changeReplica(GroupRecord group, ReplicaRecord replica, DirectoryEntry entry) {
        ReplicaRecord.State state = replica.state();
        return switch (entry.change()) {
            case "claim" -> claim(group, replica, entry.claim());
            case "forced" ->
                entry.formerClusterId() == group.clusterId() ? forced(group, replica, entry.forcedClusterId()) : group;
            case "lost" ->
                state == ReplicaRecord.State.CLAIMED || state == ReplicaRecord.State.VOTER
                        ? group.with(replica.with(ReplicaRecord.State.LOST))
                        : group;
            case "joined" ->
                state == ReplicaRecord.State.CLAIMED ? group.with(replica.with(ReplicaRecord.State.VOTER)) : group;
            case "retire" ->
                entry.placementVersion() == group.placement().version()
                        ? group.with(replica.with(ReplicaRecord.State.LEAVING))
                        : group;
            case "reinstate" ->
                isStillLeaving(group, replica, entry) ? group.with(replica.with(ReplicaRecord.State.CLAIMED)) : group;
            case "removed" ->
                isStillLeaving(group, replica, entry)
                        ? group.withReplicas(group.replicas().stream()
                                .filter(other -> other.number() != replica.number())
                                .toList())
                        : group;
            default -> throw new CommandException("ERR the log has a change of groups unknown to this version of Huck");
        };
    }

    private static boolean isStillLeaving(GroupRecord group, ReplicaRecord replica, DirectoryEntry entry) {
        return replica.state() == ReplicaRecord.State.LEAVING
                && entry.placementVersion() == group.placement().version();
    }

    /** Forgets the other replicas at once, so that none of them can report a forced configuration too. */
    private static GroupRecord forced(GroupRecord group, ReplicaRecord survivor, long clusterId) {
        GroupRecord.Placement before = group.placement();
        return group.refounded(
                clusterId,
                true,
                before.isPinned()
                        ? new GroupRecord.Placement(before.nodes(), true, before.version() + 1)
                        : before.startingOn(survivor.node()),
                List.of(survivor.with(ReplicaRecord.State.VOTER)));
    }

    private static GroupRecord claim(GroupRecord group, ReplicaRecord replica, DirectoryEntry.Claim claim) {
        boolean hasReturned = replica.state() == ReplicaRecord.State.LOST && replica.storeId() == claim.storeId();
        if (replica.state() != ReplicaRecord.State.NEW && !hasReturned) {
            return group;
        }
        return (group.isFounder(replica) ? group.withClusterId(claim.clusterId()) : group)
                .with(new ReplicaRecord(
                        replica.number(), replica.node(), ReplicaRecord.State.CLAIMED, claim.storeId()));
    }
}
