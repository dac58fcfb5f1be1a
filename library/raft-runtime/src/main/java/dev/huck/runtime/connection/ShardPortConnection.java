package dev.huck.runtime.connection;

import dev.huck.raft.api.Caller;

/** A connection that may have reached a shard through that shard's own cluster port. */
public interface ShardPortConnection {
    /** See {@link Caller#isAtShardPort}. */
    boolean isAtShardPort();
}
