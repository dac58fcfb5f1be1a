package dev.huck.runtime.redis;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.group.directory.RedisClusterNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The offset and the replicas that {@code ROLE} and {@code INFO replication} show. The offsets are log indexes, unless servers outside the
 * cluster follow a {@linkplain RedisHooks.ReplicationInfo stream}. They then count that stream's bytes, with one byte for each entry that a member lacks.
 *
 * @param id the stream's replication ID; null without a stream
 * @param replicas the members and the servers, of which those that are online come first
 */
record ReplicationOffsets(@Nullable String id, long offset, List<Replica> replicas) {
    /** A server reports its offset every second. Clients wait for every replica that is online. */
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(3);

    private static final String ONLINE = "online";

    /** @param state one of Redis's words, or {@code offline} */
    record Replica(String host, int port, String state, long offset, long lagSeconds) {
        boolean isOnline() {
            return state.equals(ONLINE);
        }
    }

    /** @param index the log index that is the node's offset without a stream */
    static ReplicationOffsets of(GroupChannel client, ReplicationRole role, long index) {
        RedisHooks.ReplicationInfo stream = streamAt(client);
        long offset = stream == null ? index : stream.offset();
        // At a shard's port, the index belongs to another group than the members' indexes.
        long newest = role.replicas().stream()
                .mapToLong(RedisTopology.TopologyNode::applied)
                .reduce(client.clusterNode() == null ? index : 0, Math::max);
        Stream<Replica> members = role.replicas().stream()
                .map(node -> new Replica(
                        node.host(),
                        node.port(),
                        node.isSilent() ? "offline" : ONLINE,
                        stream == null ? node.applied() : Math.max(0, offset - (newest - node.applied())),
                        0));
        Stream<Replica> servers =
                stream == null ? Stream.empty() : stream.followers().stream().map(ReplicationOffsets::describe);
        return new ReplicationOffsets(
                stream == null ? null : stream.id(),
                offset,
                Stream.concat(members, servers)
                        .sorted(Comparator.comparing(replica -> !replica.isOnline()))
                        .toList());
    }

    /** A shard's own port shows the stream of that shard. */
    private static RedisHooks.@Nullable ReplicationInfo streamAt(GroupChannel client) {
        RedisClusterNode node = client.clusterNode();
        Machine machine = node != null ? client.context().group().machineOfShard(node.shard()) : client.machine();
        return machine == null ? null : RedisHooks.of(machine).replication();
    }

    private static Replica describe(RedisHooks.ReplicationInfo.Follower follower) {
        String state = follower.lag().compareTo(FOLLOWER_TIMEOUT) > 0 ? "offline" : ONLINE;
        return new Replica(
                follower.host(),
                follower.port(),
                follower.offset() == 0 ? "send_bulk" : state,
                follower.offset(),
                follower.lag().toSeconds());
    }
}
