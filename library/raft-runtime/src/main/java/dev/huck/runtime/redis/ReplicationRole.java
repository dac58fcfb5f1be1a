package dev.huck.runtime.redis;

import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.redis.RedisTopology.TopologyNode;
import dev.huck.runtime.redis.RedisTopology.TopologyView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code ROLE} and {@code INFO replication} say about the node that a client has connected to.
 *
 * @param master the master of a replica; null if it is unknown
 */
record ReplicationRole(
        boolean isMaster,
        List<TopologyNode> replicas,
        @Nullable TopologyNode master,
        boolean isLinkUp) {
    static ReplicationRole masterOf(List<TopologyNode> replicas) {
        return new ReplicationRole(true, replicas, null, false);
    }

    static ReplicationRole replicaOf(@Nullable TopologyNode master, boolean isLinkUp) {
        return new ReplicationRole(false, List.of(), master, isLinkUp);
    }

    static ReplicationRole of(GroupChannel client, TopologyView view, boolean isStandalone) {
        RedisClusterNode node = client.clusterNode();
        if (node != null) {
            return new ShardTopology(view, client.runner().directory().get(), node).role();
        } else if (isStandalone || client.context().group().isSharded()) {
            return masterOf(List.of());
        }
        return view.leads() ? masterOf(view.replicas()) : replicaOf(view.master, view.hasLeader());
    }

    String masterHost() {
        return master == null ? "" : master.host();
    }

    int masterPort() {
        return master == null ? 0 : master.port();
    }

    /** Writes the reply to {@code ROLE}. */
    void write(ReplicationOffsets offsets, Reply reply) {
        long offset = offsets.offset();
        if (isMaster) {
            reply.value(List.of(
                    "master",
                    offset,
                    offsets.replicas().stream()
                            .filter(ReplicationOffsets.Replica::isOnline)
                            .map(each ->
                                    List.of(each.host(), Integer.toString(each.port()), Long.toString(each.offset())))
                            .toList()));
        } else {
            reply.value(List.of("slave", masterHost(), masterPort(), isLinkUp ? "connected" : "connect", offset));
        }
    }
}
