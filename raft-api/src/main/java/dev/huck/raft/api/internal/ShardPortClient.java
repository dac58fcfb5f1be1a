package dev.huck.raft.api.internal;

import dev.huck.raft.api.Caller;

/** Implemented by a {@link Caller}, and by its connection, that may have reached a shard through that shard's own cluster port. */
public interface ShardPortClient {
    /**
     * Whether the client takes this group for a master of a Redis Cluster.
     *
     * @return false at any other port, and if the port's node has no replica of the shard
     */
    boolean isAtShardPort();
}
