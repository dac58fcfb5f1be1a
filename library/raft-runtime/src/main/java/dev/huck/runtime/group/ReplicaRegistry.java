package dev.huck.runtime.group;

import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.connection.GroupConnection;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.connection.RefusedConnection;
import dev.huck.runtime.group.connection.ReplicaEndpoint;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The replicas that run on this node, for the threads that deliver frames and commands. Thread-safe. */
final class ReplicaRegistry implements GroupEndpoint {
    private final Map<Long, RunningReplica> byId = new ConcurrentSkipListMap<>();
    private final Map<String, RunningReplica> byName = new ConcurrentSkipListMap<>();
    private final Map<Long, ReplicaEndpoint> endpoints = new ConcurrentHashMap<>();
    private final Runnable onChange;

    /** @param onChange called when a replica begins or ceases to accept clients */
    ReplicaRegistry(Runnable onChange) {
        this.onChange = onChange;
    }

    void add(ReplicaIdentity identity, RunningReplica replica) {
        byId.put(identity.groupId(), replica);
        byName.put(identity.group(), replica);
    }

    void remove(ReplicaIdentity identity) {
        byId.remove(identity.groupId());
        byName.remove(identity.group());
    }

    @Nullable
    RunningReplica get(long groupId) {
        return byId.get(groupId);
    }

    @Nullable
    RunningReplica get(String group) {
        return byName.get(group);
    }

    Map<Long, RunningReplica> byId() {
        return Collections.unmodifiableMap(byId);
    }

    Collection<RunningReplica> all() {
        return byId.values();
    }

    /** @param endpoint null if the replica accepts no clients */
    void setEndpoint(long groupId, @Nullable ReplicaEndpoint endpoint) {
        endpoints.compute(groupId, (id, before) -> endpoint);
        onChange.run();
    }

    /** Returns the endpoint of this node's replica; null if there is none that accepts clients. */
    @Nullable
    ReplicaEndpoint endpoint(long groupId) {
        return endpoints.get(groupId);
    }

    @Override
    public GroupConnection open(
            long groupId, ClientDescription client, long seenIndex, GroupConnection.Listener listener) {
        ReplicaEndpoint endpoint = endpoints.get(groupId);
        return endpoint == null
                ? RefusedConnection.open(listener)
                : endpoint.open(groupId, client, seenIndex, listener);
    }
}
