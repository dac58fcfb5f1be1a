package dev.huck.runtime.connection;

/** A connection that may have reached a shard through that shard's own cluster port. */
public interface ShardPortConnection {
    /** See {@link dev.huck.raft.api.redis.RedisCaller#isAtShardPort}. */
    boolean isAtShardPort();
}
