package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Machine;
import dev.huck.raft.core.group.connection.GroupEndpoint;
import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.model.group.GroupRecord;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells the sessions of a node where the groups are. Thread-safe; never blocks. */
public interface GroupLocator {
    GroupDirectory directory();

    ShardLocator shards();

    /** Returns a number that changes whenever {@link #endpoint} may return something else. */
    long version();

    /**
     * Returns the best way to reach a group: this node's replica, else the relay to the leader, else the relay to another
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
}
