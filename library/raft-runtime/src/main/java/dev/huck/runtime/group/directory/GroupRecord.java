package dev.huck.runtime.group.directory;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group in the {@link GroupDirectory}. Immutable.
 *
 * @param id never reused
 * @param name the name by which clients select the group
 * @param kind the name of the state machine's supplier
 * @param clusterId the cluster id that the founding replica has claimed; 0 until then
 * @param isReady whether all replicas have joined once, so that the group serves clients
 * @param placement the nodes that should have a replica
 * @param leader the last known leader
 * @param replicas at most one for each node; the first one founds the group
 * @param replacedId the id of the first lost group that a restore has replaced by this group; 0 for none
 * @param source the backup that the founder has yet to load; null once the group is founded, or if the founder has stored it
 */
public record GroupRecord(
        long id,
        String name,
        String kind,
        long clusterId,
        boolean isReady,
        Placement placement,
        Leadership leader,
        List<ReplicaRecord> replicas,
        long replacedId,
        @Nullable RestoreSource source) {
    public GroupRecord {
        replicas = List.copyOf(replicas);
    }

    public GroupRecord(
            long id,
            String name,
            String kind,
            long clusterId,
            boolean isReady,
            Placement placement,
            Leadership leader,
            List<ReplicaRecord> replicas) {
        this(id, name, kind, clusterId, isReady, placement, leader, replicas, 0, null);
    }

    /**
     * Where a group should run.
     *
     * @param isPinned whether an operator has chosen the nodes, so that rebalancing leaves them alone
     * @param version rises with each change of the nodes; a decision that is based on an older version is ignored
     * @param missing how many more nodes the group gets as they become available; 0 except after a restore or a forced
     *     configuration
     */
    public record Placement(List<String> nodes, boolean isPinned, long version, int missing) {
        public Placement {
            nodes = List.copyOf(nodes);
        }

        public Placement(List<String> nodes, boolean isPinned, long version) {
            this(nodes, isPinned, version, 0);
        }

        /** Returns the placement of a group that starts on one node, and then regains its number of replicas. */
        Placement startingOn(String node) {
            return new Placement(List.of(node), false, version + 1, missing + nodes.size() - 1);
        }
    }

    /**
     * Which node leads a group, and which node should.
     *
     * @param node the id of the last known leader; empty for none
     * @param term that leader's term
     * @param preferred the id of the node that should lead
     */
    public record Leadership(String node, long term, String preferred) {}

    /** Returns the ids of the nodes that should have a replica. */
    public List<String> nodes() {
        return placement.nodes();
    }

    public @Nullable ReplicaRecord replicaOn(String node) {
        return replicas.stream()
                .filter(each -> each.node().equals(node))
                .findAny()
                .orElse(null);
    }

    public @Nullable ReplicaRecord replica(long number) {
        return replicas.stream()
                .filter(each -> each.number() == number)
                .findAny()
                .orElse(null);
    }

    /** Whether the replica has to found the group. */
    public boolean isFounder(ReplicaRecord replica) {
        return clusterId == 0 && replicas.get(0).number() == replica.number();
    }

    /** Whether the group has yet to be founded from its backup. Such a group must never be founded without data. */
    public boolean isRestoring() {
        return isReady && clusterId == 0;
    }

    /** Returns how many nodes the cluster needs before this group of a restored cluster is placed; otherwise 0. */
    public int awaitedNodes() {
        return source == null ? 0 : source.awaitedNodes();
    }

    /** Whether a replica with a number belonged to a lost group that a restore has replaced by this group. */
    public boolean hasReplaced(long replica) {
        return replacedId != 0 && replacedId < replica && replica < id;
    }

    /** Returns how many replicas the group should have. */
    public int wantedReplicas() {
        return nodes().size() + placement.missing();
    }

    /** Returns the ids of the nodes whose replicas vote and are not leaving. */
    public List<String> voters() {
        return replicas.stream()
                .filter(each -> each.state() == ReplicaRecord.State.VOTER)
                .map(ReplicaRecord::node)
                .toList();
    }

    /** Whether every node of the placement has a voting replica. */
    public boolean hasAllVoters() {
        return voters().containsAll(nodes());
    }

    /** Whether a majority of the voters is among the given nodes. */
    public boolean hasQuorum(List<String> available) {
        List<String> voters = voters();
        return 2 * voters.stream().filter(available::contains).count() > voters.size();
    }

    /** Whether no replica has to be added or removed. */
    public boolean isSettled() {
        return hasAllVoters() && replicas.size() == nodes().size();
    }

    GroupRecord with(Placement changed) {
        return new GroupRecord(id, name, kind, clusterId, isReady, changed, leader, replicas, replacedId, source);
    }

    GroupRecord with(Leadership changed) {
        return new GroupRecord(id, name, kind, clusterId, isReady, placement, changed, replicas, replacedId, source);
    }

    GroupRecord withClusterId(long claimed) {
        return new GroupRecord(id, name, kind, claimed, isReady, placement, leader, replicas, replacedId, null);
    }

    GroupRecord withReplicas(List<ReplicaRecord> changed) {
        GroupRecord group = new GroupRecord(id, name, kind, clusterId, isReady, placement, leader, changed);
        return new GroupRecord(
                id,
                name,
                kind,
                clusterId,
                isReady || group.hasAllVoters(),
                placement,
                leader,
                changed,
                replacedId,
                source);
    }

    GroupRecord with(ReplicaRecord changed) {
        return withReplicas(replicas.stream()
                .map(each -> each.number() == changed.number() ? changed : each)
                .toList());
    }

    /** Returns this group as a new Raft cluster, whose leader is not known yet. */
    GroupRecord refounded(long newClusterId, boolean hasData, Placement newPlacement, List<ReplicaRecord> kept) {
        Leadership unknown = new Leadership("", 0, newPlacement.nodes().get(0));
        return new GroupRecord(id, name, kind, newClusterId, hasData, newPlacement, unknown, kept, replacedId, null);
    }

    GroupRecord with(@Nullable RestoreSource changed) {
        return new GroupRecord(id, name, kind, clusterId, isReady, placement, leader, replicas, replacedId, changed);
    }
}
