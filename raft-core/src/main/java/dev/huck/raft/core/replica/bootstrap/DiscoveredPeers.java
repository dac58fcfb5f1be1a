package dev.huck.raft.core.replica.bootstrap;

import dev.huck.raft.core.replica.bootstrap.BootstrapElection.NodeState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.message.BootstrapAnnouncement;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes that have recently introduced themselves to this node during bootstrap. Not thread-safe. */
final class DiscoveredPeers {
    /** A node is forgotten after ten discovery rounds without an answer. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_PEERS = 256;
    private static final int MAX_GOSSIPED_ADDRESSES = 100;

    private final Member self;
    private final int expect;
    private final TreeMap<Long, DiscoveredPeer> byStoreId = new TreeMap<>();

    /**
     * A node that has answered a discovery request.
     *
     * @param address the address from which the node answered
     * @param isMember whether the node belongs to a cluster
     * @param introduction the node's introduction; null if only its status has arrived
     * @param seenAt when the node answered, in monotonic nanoseconds
     */
    record DiscoveredPeer(
            String address, boolean isMember, @Nullable BootstrapAnnouncement introduction, long seenAt) {
        private int expect() {
            return introduction == null ? 0 : introduction.expect();
        }

        @Override
        public String toString() {
            return introduction == null || introduction.member().nodeId().equals(address)
                    ? address
                    : introduction.member().nodeId() + " at " + address;
        }
    }

    DiscoveredPeers(Member self, int expect) {
        this.self = self;
        this.expect = expect;
    }

    void add(long store, DiscoveredPeer node) {
        if (store != self.storeId()) {
            // Remove expired nodes, and any earlier node at the same address, which must have lost its directory.
            byStoreId
                    .values()
                    .removeIf(other -> node.seenAt - other.seenAt > EXPIRY_NANOS || other.address.equals(node.address));
            if (byStoreId.size() < MAX_PEERS) {
                byStoreId.put(store, node);
            }
        }
    }

    void removeExpired(long now) {
        byStoreId.values().removeIf(node -> now - node.seenAt > EXPIRY_NANOS);
    }

    @Nullable
    DiscoveredPeer get(long store) {
        return byStoreId.get(store);
    }

    /** Addresses of nodes that belong to a cluster. */
    Set<String> memberAddresses() {
        return byStoreId.values().stream()
                .filter(DiscoveredPeer::isMember)
                .map(DiscoveredPeer::address)
                .collect(Collectors.toSet());
    }

    /** Addresses of the discovered nodes, to be gossiped to other nodes. */
    List<String> allAddresses() {
        return byStoreId.values().stream()
                .map(DiscoveredPeer::address)
                .limit(MAX_GOSSIPED_ADDRESSES)
                .toList();
    }

    /** Addresses that the discovered nodes have listed in their introductions. */
    Set<String> gossipedAddresses() {
        return byStoreId.values().stream()
                .flatMap(node -> node.introduction() == null ? Stream.of() : node.introduction().known().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the bootstrap state of each discovered node that is a member of a cluster or is bootstrapping one. */
    List<NodeState> bootstrapStates() {
        return byStoreId.entrySet().stream()
                .filter(node -> node.getValue().isMember() || node.getValue().expect() > 0)
                .map(node -> new NodeState(
                        node.getKey(),
                        node.getValue().isMember(),
                        node.getValue().introduction() == null
                                ? 0
                                : node.getValue().introduction().promisedTo()))
                .toList();
    }

    /** Returns the discovered nodes that have no cluster and are bootstrapping one. */
    List<DiscoveredPeer> candidates() {
        return byStoreId.values().stream()
                .filter(node -> !node.isMember() && node.expect() > 0)
                .toList();
    }

    /** Returns the member descriptions of the bootstrapping nodes with the given store ids. */
    List<Member> membersOf(Collection<Long> stores) {
        return byStoreId.entrySet().stream()
                .filter(node -> stores.contains(node.getKey()))
                .map(node ->
                        Objects.requireNonNull(node.getValue().introduction()).member())
                .toList();
    }

    /** Returns the reason why the discovered nodes can't bootstrap a cluster together; null if they can. */
    @Nullable
    String obstacle() {
        Set<String> names = new HashSet<>(Set.of(self.nodeId()));
        for (DiscoveredPeer node : candidates()) {
            Member other = Objects.requireNonNull(node.introduction()).member();
            if (node.expect() != expect) {
                return "this node expects " + expect + " nodes, and " + node + " expects " + node.expect()
                        + ": start all with the same --expect";
            }
            if (!names.add(other.nodeId())) {
                return "two nodes have the id " + other.nodeId() + ", one of them at " + node.address()
                        + ": give each its own --id";
            }
            if (other.address().equals(self.address())) {
                return "another node says that it is at " + self.address()
                        + " too: give each an --advertise of its own";
            }
            if (other.versions().protocolMin() > self.versions().protocolMax()
                    || self.versions().protocolMin() > other.versions().protocolMax()
                    || other.versions().machineMin() > self.versions().machineMax()
                    || self.versions().machineMin() > other.versions().machineMax()) {
                return node + " runs a build that does not understand this one: start all with the same";
            }
        }
        return null;
    }
}
