package dev.huck.runtime.group.routing;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Tells the sessions of a node where the groups are. Thread-safe; never blocks. */
public interface GroupLocator {
    GroupDirectory directory();

    /** Returns the number of shards; 0 for none. */
    int shardCount();

    /** See {@link dev.huck.raft.api.Options#relaxedShards}. */
    boolean relaxesShards();

    /** Returns the size of the data in this node's replicas of shards. */
    long shardBytes();

    /** Returns a recent status of the default group. */
    NodeStatus cluster();

    /** Returns the status of this node's replica of a group; null if none runs. */
    @Nullable
    NodeStatus replicaStatus(String group);

    /** Returns a stage that fails unless all shards receive the latest shared state in time. */
    CompletionStage<Void> awaitSharedState();

    /** Returns a number that changes whenever {@link #endpoint} may return something else. */
    long version();

    /**
     * Returns the best way to reach a group: this node's replica once it has replayed its log, else the relay to the leader, else the relay to another
     * replica.
     *
     * @param refused the endpoints that have refused the group
     * @return null if no other endpoint is available yet
     */
    @Nullable
    GroupEndpoint endpoint(GroupRecord group, Set<GroupEndpoint> refused);

    /** Returns an empty state machine of a kind, for its command table; null if this program lacks the kind. */
    @Nullable
    Machine prototype(String kind);

    /** Returns how long a command waits while its group can't be reached. */
    long waitNanos();

    /** Runs a task after a delay. */
    void schedule(long delayNanos, Runnable task);

    /** Returns the timer that limits how long a reply waits for the rest of its batch. */
    CoarseTimer replyTimer();

    /** Whether a shard's leader has its replica since so recently that cluster clients may not know its port. */
    default boolean isLeaderNew(GroupRecord shard) {
        return false;
    }
}
