package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a {@link Sharding} with scripts, so that they behave as on the nodes of a Redis Cluster. What the methods remember is
 * local to the node. They are called on the default group's instance, on any thread.
 */
public interface ShardedScripts {
    /** A script that a client of this node has sent, and that a shard may lack. */
    interface CachedScript {
        /**
         * Returns the script's source.
         *
         * @return an array that must not be changed
         */
        byte[] source();

        /**
         * Whether a shard needs the script.
         *
         * @param shard the shard's number
         * @param now monotonic nanoseconds
         * @return false if the shard has confirmed the write recently
         */
        boolean isDue(int shard, long now);

        /**
         * Records that a shard has confirmed its {@link ShardedScripts#cacheWrite}.
         *
         * @param shard the shard's number
         * @param now monotonic nanoseconds
         */
        void confirm(int shard, long now);
    }

    /**
     * Remembers the script that a command contains, and returns the remembered scripts that a command names.
     *
     * @param command a command that its client may run
     * @param version the command version in use
     * @return empty for most commands
     */
    List<CachedScript> scriptsOf(Command command, int version);

    /**
     * Returns the write that gives a shard a script.
     *
     * @param script the script
     * @return a write that may be repeated
     */
    Command cacheWrite(CachedScript script);

    /**
     * Answers a change of the shared state at a cluster port. Clients send a change to every master, and each must confirm it once,
     * although only the first changes anything.
     *
     * @param command a command for which {@link Sharding#isShared} is true, and which this node has applied
     * @param error the command's error; null if it has succeeded
     * @param master identifies the port among those of this node
     * @return the reply instead of the error; null to keep the command's own reply
     */
    @Nullable
    Result replyOfMaster(Command command, @Nullable String error, int master);
}
