package dev.huck.runtime.redis;

import dev.huck.common.HostPort;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.engine.ClusterAdmin;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes the cluster in Redis's terms: the leader is the master, and all other members are its replicas. While there
 * is no leader, the last leader counts as the master, as in Redis before a failover completes.
 */
public final class RedisTopology {
    /**
     * A member of the cluster as Redis clients see it.
     *
     * @param id the Redis node id: 40 hexadecimal digits, which never change
     * @param applied the member's applied index, as far as this node knows
     * @param isSilent whether the member is unresponsive, as far as this node knows
     */
    record TopologyNode(String id, String host, int port, long applied, boolean isSelf, boolean isSilent) {
        /** Returns the node that one of this member's cluster ports appears as. */
        TopologyNode at(int clusterPort, String nodeId, boolean isAsked) {
            return new TopologyNode(nodeId, host, clusterPort, applied, isAsked, isSilent);
        }

        /** Describes the node as {@code CLUSTER SLOTS} does. */
        List<Object> address() {
            return List.of(host, port, id, Map.of());
        }

        /** Describes the node as {@code CLUSTER SHARDS} does. */
        Map<String, Object> details(String role, boolean hasFailed) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("id", id);
            fields.put("port", port);
            fields.put("ip", host);
            fields.put("endpoint", host);
            fields.put("role", role);
            fields.put("replication-offset", applied);
            fields.put("health", hasFailed ? "fail" : "online");
            return fields;
        }
    }

    private final Options options;
    private final ClusterAdmin cluster;
    /** The address of the last known leader. */
    private volatile @Nullable String leader;

    public RedisTopology(Options options, ClusterAdmin cluster) {
        this.options = options;
        this.cluster = cluster;
    }

    /** A consistent view of the cluster's topology at one moment. */
    final class TopologyView {
        final NodeStatus status = cluster.status();
        private final Set<String> absent;
        private final Set<String> unavailable;
        private final boolean isPolled;
        final List<TopologyNode> nodes;
        final @Nullable TopologyNode master;

        private TopologyView(@Nullable ClusterHealth health) {
            isPolled = health != null;
            unavailable = health == null ? Set.of() : Set.copyOf(health.groupsWith(ClusterHealth.Problem.UNAVAILABLE));
            absent = health == null
                    ? Set.of()
                    : health.nodes().stream()
                            .filter(node -> !node.isUp())
                            .map(ClusterHealth.NodeHealth::address)
                            .collect(Collectors.toUnmodifiableSet());
            if (status.leader().isPresent()) {
                leader = status.leader().get();
            }
            String leads = leader;
            nodes = status.members().isEmpty()
                    ? List.of(toNode(
                            status.storeId(), options.advertise().orElse(options.address()), status.appliedIndex()))
                    : status.members().stream().map(this::toNode).toList();
            master = HostPort.parse(leads == null ? "" : leads)
                    .flatMap(at -> nodes.stream()
                            .filter(place -> place.host.equals(at.host()) && place.port == at.port())
                            .findFirst())
                    .orElse(leads() ? self() : null);
        }

        private TopologyNode toNode(MemberInfo member) {
            return toNode(
                    member.storeId(), member.address(), member.appliedIndex().orElse(0));
        }

        private TopologyNode toNode(long store, String address, long applied) {
            Optional<HostPort> at = HostPort.parse(address);
            return new TopologyNode(
                    id(store),
                    at.map(HostPort::host).orElse(""),
                    at.map(HostPort::port).orElse(0),
                    applied,
                    store == status.storeId(),
                    store != status.storeId() && (cluster.isUnresponsive(store) || isAbsent(address)));
        }

        /**
         * Whether a member missed the last status poll. The leader never counts as absent, since this node hears from
         * it continuously.
         */
        private boolean isAbsent(String address) {
            return absent.contains(address) && !address.equals(status.leader().orElse(""));
        }

        /** Whether this node leads. */
        boolean leads() {
            return status.role() == Role.LEADER;
        }

        /** Whether the cluster currently has a known leader. */
        boolean hasLeader() {
            return leads() || status.leader().isPresent();
        }

        boolean isUnavailable(String group) {
            return unavailable.contains(group);
        }

        /** Whether the default group has a leader, or a running majority is electing the next one. */
        boolean isAvailable() {
            return hasLeader() || (master != null && isPolled && !isUnavailable(Groups.DEFAULT));
        }

        /** Returns this node, even if it has been removed from the cluster and is not among the replicas. */
        TopologyNode self() {
            return nodes.stream()
                    .filter(TopologyNode::isSelf)
                    .findFirst()
                    .orElseGet(() -> toNode(status.storeId(), options.address(), status.appliedIndex()));
        }

        List<TopologyNode> replicas() {
            return nodes.stream().filter(place -> !place.equals(master)).toList();
        }
    }

    /** Returns a view in which only the leader knows which members are unresponsive. */
    TopologyView view() {
        return new TopologyView(null);
    }

    /** @param health null if it is unknown */
    TopologyView view(@Nullable ClusterHealth health) {
        return new TopologyView(health);
    }

    /**
     * Returns a view for a client's node, without waiting. With shards, a node that does not lead the default group may be a master,
     * so it takes the unresponsive members from its last poll.
     */
    TopologyView viewFor(GroupChannel client) {
        GroupContext group = client.context().group();
        return view(group.isSharded() ? group.health().latest() : null);
    }

    static String id(long store) {
        return id(store, 0);
    }

    /** Returns the id of one of several Redis nodes or shards that share a store id or a cluster id. */
    static String id(long store, int shard) {
        return String.format(Locale.ROOT, "%016x%024x", store, shard);
    }
}
