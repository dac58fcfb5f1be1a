package dev.huck.raft.core.server.command;

import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.internal.HostPort;
import dev.huck.raft.core.engine.ClusterAdmin;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes the cluster in Redis's terms: the leader is the master, and all other members are its replicas. While there
 * is no leader, the last leader counts as the master, as in Redis before a failover completes.
 */
final class RedisTopology {
    /**
     * A member of the cluster as Redis clients see it.
     *
     * @param id the Redis node id: 40 hexadecimal digits, which never change
     * @param applied the member's applied index, as far as this node knows
     * @param isSilent whether the member is unresponsive, as far as this node knows
     */
    record TopologyNode(String id, String host, int port, long applied, boolean isSelf, boolean isSilent) {
        /** Describes the node as {@code CLUSTER SLOTS} does. */
        List<Object> address(int clientPort) {
            return List.of(host, clientPort, id, Map.of());
        }

        /** Describes the node as {@code CLUSTER SHARDS} does. */
        Map<String, Object> details(int clientPort, String role, boolean hasFailed) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("id", id);
            fields.put("port", clientPort);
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
    private final UnresponsiveMembers unresponsive;
    /** The address of the last known leader. */
    private volatile @Nullable String leader;

    RedisTopology(Options options, ClusterAdmin cluster, LongSupplier clock) {
        this.options = options;
        this.cluster = cluster;
        this.unresponsive = new UnresponsiveMembers(cluster, clock);
    }

    /** A consistent view of the cluster's topology at one moment. */
    final class TopologyView {
        final NodeStatus status = cluster.status();
        private final Set<String> absent = leads() ? Set.of() : unresponsive.addresses();
        final List<TopologyNode> nodes;
        final @Nullable TopologyNode master;

        private TopologyView() {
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

    TopologyView view() {
        return new TopologyView();
    }

    /**
     * Polls the members to find the unresponsive ones, unless this node is the leader and already knows them; completes
     * within a second.
     */
    CompletionStage<Void> pollMembers() {
        return cluster.status().role() == Role.LEADER
                ? CompletableFuture.completedFuture(null)
                : unresponsive.refresh();
    }

    static String id(long store) {
        return String.format(Locale.ROOT, "%016x%024x", store, 0);
    }

    /**
     * The members that did not answer the last status poll. Only the leader hears from all members anyway, so the other
     * nodes have to poll. They poll only while clients ask for the topology, and at most once a second. Thread-safe.
     */
    private static final class UnresponsiveMembers {
        private static final long MIN_POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
        /** How long a poll's result stays valid. Clients that ask more often than this never wait for a poll. */
        private static final long RESULT_VALID_NANOS = TimeUnit.SECONDS.toNanos(5);
        /** The member states returned by {@link ClusterAdmin#peers} that mean that the member did not answer properly. */
        private static final Set<String> ABSENT = Set.of("Timeout", "Invalid");

        private record PollResult(Set<String> addresses, long at) {}

        private final ClusterAdmin cluster;
        private final LongSupplier clock;
        private volatile @Nullable PollResult last;
        private CompletableFuture<Void> call = CompletableFuture.completedFuture(null);

        UnresponsiveMembers(ClusterAdmin cluster, LongSupplier clock) {
            this.cluster = cluster;
            this.clock = clock;
        }

        /** Returns the addresses of the unresponsive members; empty if there is no recent poll. */
        Set<String> addresses() {
            PollResult result = last;
            return result != null && isYounger(result, RESULT_VALID_NANOS) ? result.addresses : Set.of();
        }

        /**
         * Starts a status poll if one is due.
         *
         * @return completes when a valid result exists, which takes at most a second
         */
        synchronized CompletionStage<Void> refresh() {
            PollResult result = last;
            if (call.isDone() && (result == null || !isYounger(result, MIN_POLL_INTERVAL_NANOS))) {
                call = cluster.peers()
                        .exceptionally(stopped -> List.of())
                        .thenAccept(this::record)
                        .toCompletableFuture();
            }
            return result != null && isYounger(result, RESULT_VALID_NANOS)
                    ? CompletableFuture.completedFuture(null)
                    : call;
        }

        private void record(List<Map.Entry<String, String>> states) {
            Set<String> absent = states.stream()
                    .filter(state -> ABSENT.contains(state.getValue()))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toUnmodifiableSet());
            last = new PollResult(absent, clock.getAsLong());
        }

        private boolean isYounger(PollResult result, long nanos) {
            return clock.getAsLong() - result.at < nanos;
        }
    }
}
