package dev.huck.runtime.connection;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.user.Authenticator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Connects the server of one group to the other groups of its node. The defaults are those of a node with one group. */
public interface GroupContext {
    GroupContext NONE = new GroupContext() {};

    /** Returns the name of the server's group. */
    default String name() {
        return Groups.DEFAULT;
    }

    /** Whether the server's group is the default group of a cluster with shards. */
    default boolean isSharded() {
        return false;
    }

    /**
     * Returns the Redis Cluster node that a port appears as; null for the usual port, and without shards.
     *
     * @param clusterPortIndex see {@link dev.huck.raft.api.spi.ClientConnection#clusterPortIndex}
     */
    default @Nullable RedisClusterNode clusterNodeAt(int clusterPortIndex) {
        return null;
    }

    /** Returns the state machine of this node's replica of a shard; null if none runs. */
    default @Nullable Machine machineOfShard(int shard) {
        return null;
    }

    /** Returns the commands of the kinds other than the default one; none while the cluster has only one group. */
    default List<CommandSpec> commandsOfOtherKinds() {
        return List.of();
    }

    /** Whether the server's group is a shard. */
    default boolean isShard() {
        return false;
    }

    /** Returns the default group's authenticator, whose users apply in all groups; null in the default group. */
    default @Nullable Authenticator sharedAuthenticator() {
        return null;
    }

    /**
     * Returns the cluster's groups.
     *
     * @throws CommandException if this node can't have groups
     */
    default Groups groups() {
        throw new CommandException("ERR this node has only one group");
    }

    /** Returns the source of the whole cluster's health. */
    default ClusterHealthSource health() {
        return ClusterHealthSource.NONE;
    }

    /** Whether the caller runs on a thread that the commands of other groups need. */
    default boolean isOnGroupThread() {
        return false;
    }

    /** Returns why an operator must not make a membership change; null if the change is allowed. */
    default @Nullable String refusal(MembershipChange change) {
        return null;
    }

    /** Called on the state machine thread when the ACL users have changed. */
    default void onUsersChanged() {}

    /** Completes the checks of this group's replica with what the node knows about its other groups and the cluster. */
    default Health complete(List<Health.Check> own) {
        return new Health(own);
    }

    /** Returns the fields about the node's other groups for {@code INFO}. */
    default Map<String, String> info() {
        return Map.of();
    }
}
