package dev.huck.runtime.group.directory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a cluster, other than the default group in which this directory is replicated. Immutable.
 *
 * @param nextId the next number for a group or a replica. A lower number that the directory does not list has been removed;
 *     a higher number shows that this copy of the directory lags
 * @param groups by name
 * @param drained the ids of the nodes that should have no replica
 * @param isRebalancing whether replicas should be moved until they are spread evenly
 * @param cancellations how often an operator has cancelled rebalancing and draining
 * @param shards the groups among which the keys are divided
 * @param nodes the attributes that nodes have recorded, by id; also in a cluster with one group
 * @param leases what clients may still hold of groups that were dropped or replaced, by the name of the group
 */
public record GroupDirectory(
        long nextId,
        SortedMap<String, GroupRecord> groups,
        SortedSet<String> drained,
        boolean isRebalancing,
        long cancellations,
        ShardTable shards,
        SortedMap<String, NodeAttributes> nodes,
        SortedMap<String, FormerLeases> leases) {
    /** The directory of a cluster that has never had a second group. */
    public static final GroupDirectory EMPTY =
            new GroupDirectory(1, new TreeMap<>(), new TreeSet<>(), false, 0, ShardTable.NONE, new TreeMap<>());

    /** The number of voters in the default group of a cluster that {@linkplain #choosesVoters chooses them}. */
    public static final int MAX_VOTERS = 5;

    /** Elections do not reach this term. A restored or forced cluster begins above it, because it derives its term from the time. */
    private static final long FIRST_TERM_AFTER_A_LOSS = 1_000_000_000_000L;

    public GroupDirectory {
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        drained = Collections.unmodifiableSortedSet(new TreeSet<>(drained));
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        leases = Collections.unmodifiableSortedMap(new TreeMap<>(leases));
    }

    /** Creates a directory without leases of former groups. */
    public GroupDirectory(
            long nextId,
            SortedMap<String, GroupRecord> groups,
            SortedSet<String> drained,
            boolean isRebalancing,
            long cancellations,
            ShardTable shards,
            SortedMap<String, NodeAttributes> nodes) {
        this(nextId, groups, drained, isRebalancing, cancellations, shards, nodes, new TreeMap<>());
    }

    /** Whether a group has ever been created, or is going to be created as a shard. */
    public boolean isInUse() {
        return nextId > 1 || isSharded();
    }

    public boolean isSharded() {
        return shards.count() > 0;
    }

    /** Returns a shard's group; null unless the shard is ready to serve clients. */
    public @Nullable GroupRecord shard(int shard) {
        return shard < shards.count() && shards.synced().get(shard) > 0 ? groups.get(ShardTable.groupOf(shard)) : null;
    }

    /** Returns a copy in which all shards need a new copy of the shared state. */
    public GroupDirectory withSharedStateChanged() {
        return with(shards.changed());
    }

    /** Whether this is the same instance as another directory. Each change creates a new instance. */
    @SuppressWarnings("ReferenceEquality") // returning false for equal directories is harmless
    public boolean isSame(GroupDirectory other) {
        return this == other;
    }

    public @Nullable GroupRecord group(String name) {
        return groups.get(name);
    }

    /** Returns a group, unless it has been dropped; a later group of the same name has another id. */
    public @Nullable GroupRecord group(String name, long id) {
        GroupRecord group = groups.get(name);
        return group != null && group.id() == id ? group : null;
    }

    /**
     * Whether an earlier group may have had this group's name. The directory keeps no names of dropped groups, but a
     * dropped group leaves a gap among the lower numbers, as does a removed replica. A restored or forced cluster has
     * forgotten the newest groups of the old one.
     *
     * @param term the default group's term
     */
    public boolean mayBeRecreated(GroupRecord group, long term) {
        long listed = groups.values().stream()
                .flatMapToLong(each -> LongStream.concat(
                        LongStream.of(each.id()), each.replicas().stream().mapToLong(ReplicaRecord::number)))
                .filter(number -> number < group.id())
                .count();
        return listed < group.id() - 1 || term >= FIRST_TERM_AFTER_A_LOSS;
    }

    /** Returns how long a new group must grant no leases, because clients may have leases of an earlier group of its name. */
    public Duration formerLease(String name) {
        FormerLeases former = leases.get(name);
        return former == null ? Duration.ZERO : Duration.ofSeconds(former.seconds());
    }

    public NodeAttributes attributesOf(String node) {
        return nodes.getOrDefault(node, NodeAttributes.DEFAULT);
    }

    public int leaderPriority(String node) {
        return attributesOf(node).leaderPriority();
    }

    /**
     * Whether the cluster chooses the voters of its default group: it has groups, and many nodes, or zones or priorities. All
     * nodes then record their attributes, so a cluster that shrinks goes on promoting the learners that it has made.
     */
    public boolean choosesVoters(int nodeCount) {
        return isInUse() && (nodeCount > MAX_VOTERS || nodes.keySet().stream().anyMatch(this::isVoterCandidate));
    }

    /** Whether a node has recorded that it was not started as a learner. */
    public boolean isVoterCandidate(String node) {
        return nodes.containsKey(node) && !attributesOf(node).isLearner();
    }

    /** Whether any node has a zone. */
    public boolean hasZones() {
        return nodes.values().stream().anyMatch(node -> !node.zone().isEmpty());
    }

    /** Returns how many of some nodes are in a node's zone. A node without a zone shares its zone with no other node. */
    public int countInZoneOf(String node, Collection<String> among) {
        String zone = attributesOf(node).zone();
        int count = 0;
        for (String other : among) {
            if (other.equals(node)
                    || (!zone.isEmpty() && zone.equals(attributesOf(other).zone()))) {
                count++;
            }
        }
        return count;
    }

    /** Returns how many groups should have a replica on each node; nodes without any are missing. */
    public Map<String, Integer> replicaCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        groups.values().forEach(group -> group.nodes().forEach(node -> counts.merge(node, 1, Integer::sum)));
        return counts;
    }

    /** Returns how many groups each node should lead; nodes without any are missing. */
    public Map<String, Integer> preferredLeaderCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        groups.values().forEach(group -> counts.merge(group.leader().preferred(), 1, Integer::sum));
        return counts;
    }

    /** Returns the groups that have a replica on a node, or should have one. */
    public List<GroupRecord> groupsOn(String node) {
        return groups.values().stream()
                .filter(group -> group.replicaOn(node) != null)
                .toList();
    }

    /**
     * Returns the directory for a cluster that is restored on one node, which founds every group again.
     *
     * @param empty the names of the groups that are founded without a backup; they don't affect the replicas' numbers
     * @param sources by name, the backups that the node has not stored
     */
    public GroupDirectory restoredOn(String node, Set<String> empty, Map<String, RestoreSource> sources) {
        GroupDirectory restored = new GroupDirectory(
                nextId,
                groups,
                new TreeSet<>(),
                false,
                cancellations,
                isSharded() ? shards.restored() : shards,
                new TreeMap<>());
        for (GroupRecord group : groups.values()) {
            restored = restored.with(group.refounded(
                            0, !empty.contains(group.name()), group.placement().startingOn(node), List.of())
                    .with(sources.get(group.name())));
        }
        return restored;
    }

    /** Adds or replaces a group, and gives it a new replica on each node of its placement that has none. */
    GroupDirectory with(GroupRecord group) {
        long next = Math.max(nextId, group.id() + 1);
        List<ReplicaRecord> replicas = new ArrayList<>(group.replicas());
        for (String node : group.nodes()) {
            if (group.replicaOn(node) == null) {
                replicas.add(new ReplicaRecord(next++, node, ReplicaRecord.State.NEW, 0));
            }
        }
        SortedMap<String, GroupRecord> changed = new TreeMap<>(groups);
        changed.put(group.name(), group.withReplicas(replicas));
        return new GroupDirectory(next, changed, drained, isRebalancing, cancellations, shards, nodes, leases);
    }

    GroupDirectory without(String name) {
        SortedMap<String, GroupRecord> changed = new TreeMap<>(groups);
        changed.remove(name);
        return new GroupDirectory(nextId, changed, drained, isRebalancing, cancellations, shards, nodes, leases);
    }

    GroupDirectory withOperations(SortedSet<String> drainedNodes, boolean rebalances) {
        return new GroupDirectory(nextId, groups, drainedNodes, rebalances, cancellations, shards, nodes, leases);
    }

    /** @param attributes null to forget the node */
    GroupDirectory withNode(String node, @Nullable NodeAttributes attributes) {
        SortedMap<String, NodeAttributes> changed = new TreeMap<>(nodes);
        changed.compute(node, (id, before) -> attributes);
        return new GroupDirectory(nextId, groups, drained, isRebalancing, cancellations, shards, changed, leases);
    }

    GroupDirectory withLeases(String name, FormerLeases former) {
        SortedMap<String, FormerLeases> changed = new TreeMap<>(leases);
        changed.put(name, former);
        return new GroupDirectory(nextId, groups, drained, isRebalancing, cancellations, shards, nodes, changed);
    }

    GroupDirectory withoutLeasesEndedBy(long nanos) {
        SortedMap<String, FormerLeases> left = new TreeMap<>(leases);
        return left.values().removeIf(former -> former.end() <= nanos)
                ? new GroupDirectory(nextId, groups, drained, isRebalancing, cancellations, shards, nodes, left)
                : this;
    }

    GroupDirectory cancelled() {
        return new GroupDirectory(nextId, groups, new TreeSet<>(), false, cancellations + 1, shards, nodes, leases);
    }

    GroupDirectory with(ShardTable changed) {
        return new GroupDirectory(nextId, groups, drained, isRebalancing, cancellations, changed, nodes, leases);
    }
}
