package dev.huck.runtime.group.directory;

import dev.huck.common.HashSlot;

/**
 * The node of a Redis Cluster that one cluster port appears as.
 *
 * @param member the id of the Huck node that has the port
 * @param shard the shard whose master or replica the port is
 */
public record RedisClusterNode(String member, int shard) {
    public boolean hasSlot(int slot, GroupDirectory directory) {
        return directory.isSharded()
                && HashSlot.shardOf(slot, directory.shards().count()) == shard;
    }

    public boolean isMaster(GroupDirectory directory) {
        GroupRecord group = directory.shard(shard);
        return group != null && group.leader().node().equals(member);
    }
}
