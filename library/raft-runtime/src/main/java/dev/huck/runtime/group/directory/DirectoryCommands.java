package dev.huck.runtime.group.directory;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.entry.SyncedEntries;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the log commands that change the {@link GroupDirectory}. {@link DirectoryUpdater} applies them. */
public final class DirectoryCommands {
    private static final String WORD = SyncedEntries.DIRECTORY;

    private DirectoryCommands() {}

    /** Whether an internal command was built by this class, on any node. */
    public static boolean includes(Command command) {
        return command.name().equals(SessionTag.ENGINE) && command.count() > 1 && command.is(0, WORD);
    }

    /**
     * Creates a group on those of the candidates that {@link NodeChooser} prefers. The reply is the group's id.
     *
     * @param limit the maximum number of replicas on one node
     */
    public static Command create(
            String name, String kind, int replicas, boolean isPinned, int limit, List<String> candidates) {
        return of("create", List.of(name, kind, replicas, isPinned, limit), candidates);
    }

    /** Changes the nodes of a group for an operator, which pins the group. */
    public static Command place(GroupRecord group, int limit, List<String> nodes) {
        return of("place", List.of(group.name(), group.id(), limit), nodes);
    }

    /** Changes the nodes of a group, unless they have changed since the given record. */
    public static Command move(GroupRecord group, List<String> nodes) {
        return of("move", List.of(group.name(), group.id(), group.placement().version()), nodes);
    }

    /**
     * Founds a group again, with new replicas. The reply is its id.
     *
     * @param group has the name, the kind and the number of replicas
     * @param formerId the id that the directory must have for the name; 0 if it must not have the name
     * @param source null to found the group without data
     * @param nodes the founder first
     */
    public static Command restore(
            GroupRecord group, long formerId, @Nullable RestoreSource source, List<String> nodes) {
        List<Object> backup = source == null
                ? List.of("", 0, 0)
                : List.of(
                        source.path(), source.before().index(), source.before().ordinal());
        List<Object> head =
                List.of(group.name(), formerId, group.placement().version(), group.kind(), group.wantedReplicas());
        return of("restore", Stream.concat(head.stream(), backup.stream()).toList(), nodes);
    }

    /** Records for how many seconds the leases of a group last, which is about to be dropped or replaced. */
    public static Command leases(GroupRecord group, long seconds) {
        return about("leases", group, seconds);
    }

    public static Command drop(GroupRecord group) {
        return about("drop", group);
    }

    /** Drops a group, unless it has become ready. */
    public static Command abandon(GroupRecord group) {
        return about("abandon", group);
    }

    /**
     * Records the identity of a replica's folder. Only the first claim counts, so a group is founded once.
     *
     * @param clusterId the cluster that the replica has founded; 0 for none
     */
    public static Command claim(GroupRecord group, ReplicaRecord replica, long storeId, long clusterId) {
        return about("claim", group, replica.number(), storeId, clusterId);
    }

    /** Records that an operator has made a replica the only member of its group, which gave the group a new cluster id. */
    public static Command forced(GroupRecord group, ReplicaRecord replica, long clusterId) {
        return about("forced", group, replica.number(), group.clusterId(), clusterId);
    }

    public static Command lost(GroupRecord group, ReplicaRecord replica) {
        return about("lost", group, replica.number());
    }

    public static Command joined(GroupRecord group, ReplicaRecord replica) {
        return about("joined", group, replica.number());
    }

    /** Makes a replica leave, unless the group's nodes have changed since the given record. */
    public static Command retire(GroupRecord group, ReplicaRecord replica) {
        return about("retire", group, replica.number(), group.placement().version());
    }

    /** Keeps a leaving replica, unless the group's nodes have changed since the given record. */
    public static Command reinstate(GroupRecord group, ReplicaRecord replica) {
        return about("reinstate", group, replica.number(), group.placement().version());
    }

    /**
     * Records that a leaving replica has left its group, so that its node may delete it. Has no effect if the
     * group's nodes have changed since the given record, because the replica may have been reinstated meanwhile.
     */
    public static Command removed(GroupRecord group, ReplicaRecord replica) {
        return about("removed", group, replica.number(), group.placement().version());
    }

    public static Command leader(GroupRecord group, String node, long term) {
        return about("leader", group, node, term);
    }

    public static Command prefer(GroupRecord group, String node) {
        return about("prefer", group, node);
    }

    /** Records a node's attributes. */
    public static Command node(String node, NodeAttributes attributes) {
        return of(
                "node",
                List.of(node, attributes.zone(), attributes.leaderPriority(), attributes.isLearner()),
                List.of());
    }

    /** Deletes the attributes of a node that has been removed. */
    public static Command forget(String node) {
        return of("forget", List.of(node), List.of());
    }

    public static Command drain(String node, boolean isDrained) {
        return of("drain", List.of(node, isDrained), List.of());
    }

    public static Command rebalance(boolean isOn) {
        return of("rebalance", List.of(isOn), List.of());
    }

    /** Ends rebalancing, and clears all marks of drained nodes. */
    public static Command cancel() {
        return of("cancel", List.of(), List.of());
    }

    /** Divides the keys among this many shards, unless the cluster has shards, keys or other groups. */
    public static Command shards(int count) {
        return of("shards", List.of(count), List.of());
    }

    /** Whether a command was built by {@link #shards}. */
    public static boolean isShards(Command command) {
        return command.is(1, "shards");
    }

    /** Records that a shard has a version of the shared state. */
    public static Command synced(GroupRecord shard, long version) {
        return about("synced", shard, version);
    }

    /** Records the ports at which a node speaks Redis Cluster. */
    public static Command clusterPorts(String node, ClusterPorts ports) {
        return of("port", List.of(node, ports.first()), ports.count() > 1 ? List.of(ports.count()) : List.of());
    }

    private static Command about(String change, GroupRecord group, Object... arguments) {
        return of(change, List.of(group.name(), group.id()), List.of(arguments));
    }

    private static Command of(String change, List<?> first, List<?> rest) {
        return Command.of(
                SessionTag.ENGINE,
                Stream.of(List.of(WORD, change), first, rest)
                        .flatMap(List::stream)
                        .toArray());
    }
}
