package dev.huck.raft.core.group.routing;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Tells the sessions of a node about the cluster's shards. Thread-safe; never blocks. */
public interface ShardLocator {
    /** Returns the number of shards; 0 for none. */
    int count();

    /** Whether the directory names this node as a shard's leader. */
    boolean leads(int shard);

    /** Returns the host:port to which cluster clients are redirected for a shard; null if this node should serve them. */
    @Nullable
    String redirect(int shard);

    /** Returns a stage that tells whether all shards have received the latest shared state in time. */
    CompletionStage<Boolean> awaitSharedState();
}
