package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import java.util.List;
import java.util.Map;

/**
 * Implemented by a {@link Sharding} with a read that describes the whole cluster, and so is sent to the default group and to all shards,
 * from any port. The methods are called on the default group's instance, on any thread.
 */
public interface ShardedStatus {
    /**
     * Whether a command is such a read.
     *
     * @param command a command without keys
     * @return true if each group answers the command with a map
     */
    boolean isStatus(Command command);

    /**
     * Combines the replies of the groups.
     *
     * @param ofDefaultGroup the names and values of the default group's map
     * @param ofShards the reply of each shard, which is an error if the shard can't be reached
     * @return the map for the client
     */
    Map<String, Result> mergeStatus(Result.Array ofDefaultGroup, List<Result> ofShards);
}
