package dev.huck.raft.core.model.group;

import dev.huck.raft.api.internal.HashSlot;

/**
 * The node of a Redis Cluster that one cluster port appears as.
 *
 * @param member the id of the Huck node that has the port
 * @param shard the shard whose master or replica the port is; {@link #LED_SHARDS} for a port without a shard of its own
 */
public record RedisClusterNode(String member, int shard) {
    /** The port is the master of all shards that its node leads. */
    public static final int LED_SHARDS = -1;

    public boolean hasFixedShard() {
        return shard != LED_SHARDS;
    }

    /** Whether the keys of a shard count as this node's keys. */
    public boolean hasShard(int number, GroupDirectory directory) {
        return hasFixedShard() ? number == shard : leads(number, directory);
    }

    public boolean hasSlot(int slot, GroupDirectory directory) {
        return directory.isSharded()
                && hasShard(HashSlot.shardOf(slot, directory.shards().count()), directory);
    }

    public boolean isMaster(GroupDirectory directory) {
        return !hasFixedShard() || leads(shard, directory);
    }

    private boolean leads(int number, GroupDirectory directory) {
        GroupRecord group = directory.shard(number);
        return group != null && group.leader().node().equals(member);
    }
}
