package dev.huck.raft.api.redis;

import dev.huck.raft.api.ReadContext;

/** The further methods of a {@link ReadContext}, for statistics and eviction. */
public interface RedisReadContext extends ReadContext {
    /**
     * Returns these methods of a context.
     *
     * @param context as the node has passed it
     * @return the same object
     */
    static RedisReadContext of(ReadContext context) {
        return (RedisReadContext) context;
    }

    /**
     * Counts a key lookup for {@code keyspace_hits} or {@code keyspace_misses} in {@code INFO}. The counts are not
     * replicated: only the node that executes the command for its client counts the lookup.
     *
     * @param isHit whether the key exists
     */
    void countLookup(boolean isHit);

    /**
     * Whether the client has asked, with {@code CLIENT NO-TOUCH}, that its reads do not count as accesses for eviction.
     *
     * @return always false in a write, because only the client's node knows the setting
     */
    boolean isNoTouch();
}
