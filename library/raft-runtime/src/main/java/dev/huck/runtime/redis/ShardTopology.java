package dev.huck.runtime.redis;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.redis.RedisTopology.TopologyNode;
import dev.huck.runtime.redis.RedisTopology.TopologyView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a cluster with shards to the Redis Cluster clients of one port. A member with a port for each shard appears as one node
 * for each of its replicas. Any other member appears as one master of all shards that it leads, without replicas.
 */
final class ShardTopology {
    private static final String NOT_READY = "CLUSTERDOWN the shards are being created; try again";

    /** A master with its replicas, which Redis calls a shard. */
    private static final class Master {
        final TopologyNode node;
        final String shardId;
        final List<TopologyNode> replicas = new ArrayList<>();

        /** The first and the last slot of each range. */
        final List<int[]> ranges = new ArrayList<>();

        /** Differs between masters with slots, and rises at each failover. */
        long epoch;

        boolean hasFailedSlots;

        Master(TopologyNode node, String shardId) {
            this.node = node;
            this.shardId = shardId;
        }

        /** A silent master is only suspected while its shards elect new leaders, because clients drop a failed node's slots. */
        boolean hasFailed() {
            return node.isSilent() && (ranges.isEmpty() || hasFailedSlots);
        }

        List<TopologyNode> onlineReplicas() {
            return replicas.stream().filter(replica -> !replica.isSilent()).toList();
        }
    }

    private final TopologyView view;
    private final ShardTable table;
    private final List<MemberInfo> members;
    private final int askedShard;
    private final List<Master> masters = new ArrayList<>();
    private final long currentEpoch;
    private int assignedSlots;
    private int failedSlots;

    /** @param asked the node that the client's port appears as; null for the usual port, which answers as the first cluster port */
    ShardTopology(TopologyView view, GroupDirectory directory, @Nullable RedisClusterNode asked) {
        this.view = view;
        this.table = directory.shards();
        this.members = view.status.members();
        this.askedShard = asked == null ? 0 : asked.shard();
        int shards = table.count();
        long terms = IntStream.range(0, shards)
                .mapToObj(directory::shard)
                .mapToLong(group -> group == null ? 0 : group.leader().term())
                .sum();
        currentEpoch = ((terms + 1) * shards) & Long.MAX_VALUE;

        Map<Integer, Master> ofWholeMembers = new HashMap<>();
        for (int member = 0; member < members.size(); member++) {
            if (!hasPortPerShard(member)
                    && (isListed(member, directory) || view.nodes.get(member).isSelf())) {
                Master master =
                        new Master(nodeOf(member, 0), view.nodes.get(member).id());
                ofWholeMembers.put(member, master);
                masters.add(master);
            }
        }
        List<String> ids = members.stream().map(MemberInfo::id).toList();
        for (int shard = 0; shard < shards; shard++) {
            GroupRecord group = directory.shard(shard);
            int leader = group == null ? -1 : ids.indexOf(group.leader().node());
            if (group == null || leader < 0) {
                continue;
            }
            Master master = ofWholeMembers.get(leader);
            if (master == null) {
                master = new Master(nodeOf(leader, shard), RedisTopology.id(view.status.clusterId(), shard));
                master.epoch = group.leader().term() * shards + shard + 1;
                masters.add(master);
            } else if (master.ranges.isEmpty()) {
                master.epoch = (terms * shards + shard + 1) & Long.MAX_VALUE; // Terms are large after a restore.
            }
            assign(master, shard);
            addReplicas(master, group, shard);
        }
    }

    private boolean hasPortPerShard(int member) {
        return table.portsOf(members.get(member).id()).arePerShard(table.count());
    }

    /** A member that has yet to record its ports is left out, because a client would keep its usual port as a master of all keys. */
    private boolean isListed(int member, GroupDirectory directory) {
        String id = members.get(member).id();
        return table.clusterPorts().isEmpty()
                || table.clusterPorts().containsKey(id)
                || !directory.groupsOn(id).isEmpty();
    }

    private TopologyNode nodeOf(int member, int shard) {
        TopologyNode whole = view.nodes.get(member);
        int port = table.portsOf(members.get(member).id()).portOf(shard, table.count(), whole.port());
        return hasPortPerShard(member)
                ? whole.at(
                        port,
                        RedisTopology.id(members.get(member).storeId(), shard),
                        whole.isSelf() && shard == askedShard)
                : whole.at(port, whole.id(), whole.isSelf());
    }

    private void assign(Master master, int shard) {
        int first = HashSlot.firstOf(shard, table.count());
        int last = HashSlot.firstOf(shard + 1, table.count()) - 1;
        List<int[]> ranges = master.ranges;
        if (!ranges.isEmpty() && ranges.get(ranges.size() - 1)[1] == first - 1) {
            ranges.get(ranges.size() - 1)[1] = last;
        } else {
            ranges.add(new int[] {first, last});
        }
        assignedSlots += last - first + 1;
        if (view.isUnavailable(ShardTable.groupOf(shard))) {
            failedSlots += last - first + 1;
            master.hasFailedSlots = true;
        }
    }

    /**
     * The asked port is listed even without a replica, because clients look for the node that they have asked. A master of several
     * shards gets no other replicas, because each would lack some of its keys.
     */
    private void addReplicas(Master master, GroupRecord group, int shard) {
        boolean hasOneShard = hasPortPerShard(members.stream()
                .map(MemberInfo::id)
                .toList()
                .indexOf(group.leader().node()));
        List<String> voters = group.voters();
        for (int member = 0; member < members.size(); member++) {
            String id = members.get(member).id();
            boolean isAsked = view.nodes.get(member).isSelf() && shard == askedShard;
            if (hasPortPerShard(member)
                    && !id.equals(group.leader().node())
                    && (isAsked || (hasOneShard && voters.contains(id)))) {
                master.replicas.add(nodeOf(member, shard));
            }
        }
    }

    /** Clients reject a topology with gaps. */
    private void requireAllSlots() {
        if (assignedSlots < HashSlot.COUNT) {
            throw new CommandException(NOT_READY);
        }
    }

    /** Returns the asked node if it is a master, or else its master; null if neither is known yet. */
    private @Nullable Master ownMaster() {
        return masters.stream()
                .filter(master ->
                        master.node.isSelf() || master.replicas.stream().anyMatch(TopologyNode::isSelf))
                .findAny()
                .orElse(null);
    }

    /** @param requiresFullCoverage whether one unavailable shard makes the state {@code fail} */
    void info(boolean requiresFullCoverage, Reply reply) {
        Master own = ownMaster();
        boolean isOk = assignedSlots == HashSlot.COUNT
                && (requiresFullCoverage ? failedSlots == 0 : failedSlots < HashSlot.COUNT);
        reply.verbatim("cluster_state:" + (isOk ? "ok" : "fail")
                + "\r\ncluster_slots_assigned:" + assignedSlots
                + "\r\ncluster_slots_ok:" + (assignedSlots - failedSlots)
                + "\r\ncluster_slots_pfail:0\r\ncluster_slots_fail:" + failedSlots
                + "\r\ncluster_known_nodes:"
                + masters.stream()
                        .mapToInt(master -> 1 + master.replicas.size())
                        .sum()
                + "\r\ncluster_size:"
                + masters.stream().filter(master -> !master.ranges.isEmpty()).count()
                + "\r\ncluster_current_epoch:" + currentEpoch
                + "\r\ncluster_my_epoch:" + (own == null ? 0 : own.epoch)
                + "\r\n");
    }

    void myId(Reply reply) {
        reply.text(RedisTopology.id(view.status.storeId(), askedShard));
    }

    void myShardId(Reply reply) {
        Master own = ownMaster();
        reply.text(own == null ? view.self().id() : own.shardId);
    }

    void nodes(Reply reply) {
        requireAllSlots();
        StringBuilder lines = new StringBuilder();
        for (Master master : masters) {
            String suspicion = master.node.isSilent() ? ",fail?" : "";
            lines.append(line(master.node, "master" + (master.hasFailed() ? ",fail" : suspicion) + " -", master));
            master.ranges.forEach(
                    range -> lines.append(' ').append(range[0]).append('-').append(range[1]));
            lines.append('\n');
            master.replicas.forEach(
                    replica -> lines.append(replicaLine(replica, master)).append('\n'));
        }
        reply.verbatim(lines.toString());
    }

    private static String replicaLine(TopologyNode replica, Master master) {
        return line(replica, (replica.isSilent() ? "slave,fail " : "slave ") + master.node.id(), master);
    }

    /** The port after the @ stands for Redis's cluster bus, which Huck lacks. */
    private static String line(TopologyNode node, String flagsAndMaster, Master master) {
        return node.id() + " " + node.host() + ":" + node.port() + "@" + node.port()
                + (node.isSelf() ? " myself," : " ") + flagsAndMaster + " 0 0 " + master.epoch
                + (node.isSilent() ? " disconnected" : " connected");
    }

    void replicas(String masterId, Reply reply) {
        for (Master master : masters) {
            if (master.node.id().equals(masterId)) {
                reply.value(master.replicas.stream()
                        .map(replica -> replicaLine(replica, master))
                        .toList());
                return;
            } else if (master.replicas.stream().anyMatch(replica -> replica.id().equals(masterId))) {
                throw new CommandException("ERR The specified node is not a master");
            }
        }
        throw RedisClusterCommands.unknownNode(masterId);
    }

    void slots(Reply reply) {
        requireAllSlots();
        SortedMap<Integer, List<Object>> ranges = new TreeMap<>();
        for (Master master : masters) {
            for (int[] range : master.ranges) {
                List<Object> nodes = new ArrayList<>(List.of(range[0], range[1], master.node.address()));
                master.onlineReplicas().forEach(replica -> nodes.add(replica.address()));
                ranges.put(range[0], nodes);
            }
        }
        reply.value(ranges.values());
    }

    void shards(Reply reply) {
        requireAllSlots();
        reply.array(masters.size());
        for (Master master : masters) {
            reply.map(2);
            reply.text("slots");
            reply.value(master.ranges.stream().flatMapToInt(Arrays::stream).toArray());
            reply.text("nodes");
            reply.array(1 + master.replicas.size());
            reply.value(master.node.details("master", master.hasFailed()));
            master.replicas.forEach(replica -> reply.value(replica.details("replica", replica.isSilent())));
        }
    }

    /** Returns the role of the asked port. */
    ReplicationRole role() {
        Master own = ownMaster();
        if (own == null) {
            return ReplicationRole.replicaOf(null, false);
        }
        return own.node.isSelf()
                ? ReplicationRole.masterOf(own.replicas)
                : ReplicationRole.replicaOf(own.node, !own.hasFailedSlots);
    }
}
