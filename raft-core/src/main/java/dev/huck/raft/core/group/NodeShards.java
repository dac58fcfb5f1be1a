package dev.huck.raft.core.group;

import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.internal.HostPort;
import dev.huck.raft.core.group.routing.ShardLocator;
import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.model.group.GroupRecord;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Tells the sessions of a node about the cluster's shards. */
record NodeShards(GroupHost host) implements ShardLocator {
    @Override
    public int count() {
        return host.shardCount();
    }

    @Override
    public boolean leads(int shard) {
        GroupRecord group = host.directory().shard(shard);
        return group != null
                && group.leader().node().equals(host.runtime().cluster().id());
    }

    /**
     * A node whose replica knows better than the directory serves the client itself. So clients are neither sent to a leader
     * that has just failed, nor back and forth while the directory lags.
     */
    @Override
    public @Nullable String redirect(int shard) {
        GroupDirectory directory = host.directory();
        GroupRecord group = directory.shard(shard);
        NodeStatus cluster = host.runtime().cluster();
        if (group == null || group.leader().node().equals(cluster.id())) {
            return null;
        }
        MemberInfo leader = cluster.members().stream()
                .filter(member -> member.id().equals(group.leader().node()))
                .findAny()
                .orElse(null);
        RunningReplica replica = host.replica(group.name());
        if (leader == null
                || (replica != null && !replica.node().status().leader().equals(Optional.of(leader.address())))) {
            return null;
        }
        return HostPort.parse(leader.address())
                .map(at -> at.host() + ":" + directory.shards().clusterPorts().getOrDefault(leader.id(), at.port()))
                .orElse(null);
    }

    @Override
    public CompletionStage<Boolean> awaitSharedState() {
        return host.runtime().admin.awaitSharedState().handle((synced, failure) -> failure == null);
    }
}
