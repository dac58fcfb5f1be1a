package dev.huck.raft.core.forming;

import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.forming.Pact.Standing;
import dev.huck.raft.core.message.Introduction;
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
final class Encounters {
    /** A node is forgotten after ten discovery rounds without an answer. */
    private static final long FRESH = TimeUnit.SECONDS.toNanos(5);

    /** The first version of the peer protocol in which nodes introduce themselves. */
    private static final int FIRST_PROTOCOL = 3;

    private static final int MOST = 256;
    private static final int MOST_NAMED = 100;

    private final Member self;
    private final int expect;
    private final TreeMap<Long, Met> met = new TreeMap<>();

    /**
     * A node that has answered a discovery request.
     *
     * @param address the address from which the node answered
     * @param isMember whether the node belongs to a cluster
     * @param said the node's introduction; null for a node of the first release, which can't send one
     * @param at when the node answered, in monotonic nanoseconds
     */
    record Met(String address, boolean isMember, @Nullable Introduction said, long at) {
        private int expect() {
            return said == null ? 0 : said.expect();
        }

        @Override
        public String toString() {
            return said == null || said.member().nodeId().equals(address)
                    ? address
                    : said.member().nodeId() + " at " + address;
        }
    }

    Encounters(Member self, int expect) {
        this.self = self;
        this.expect = expect;
    }

    void add(long store, Met node) {
        if (store != self.storeId()) {
            // Remove expired nodes, and any earlier node at the same address, which must have lost its directory.
            met.values().removeIf(other -> node.at - other.at > FRESH || other.address.equals(node.address));
            if (met.size() < MOST) {
                met.put(store, node);
            }
        }
    }

    void forgetOld(long now) {
        met.values().removeIf(node -> now - node.at > FRESH);
    }

    @Nullable
    Met get(long store) {
        return met.get(store);
    }

    /** Addresses of nodes that belong to a cluster. */
    Set<String> members() {
        return met.values().stream().filter(Met::isMember).map(Met::address).collect(Collectors.toSet());
    }

    /** Addresses of the discovered nodes, to be gossiped to other nodes. */
    List<String> known() {
        return met.values().stream().map(Met::address).limit(MOST_NAMED).toList();
    }

    /** Addresses that the discovered nodes have listed in their introductions. */
    Set<String> named() {
        return met.values().stream()
                .flatMap(node -> node.said() == null ? Stream.of() : node.said().known().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the bootstrap state of each discovered node that is a member of a cluster or is bootstrapping one. */
    List<Standing> standings() {
        return met.entrySet().stream()
                .filter(node -> node.getValue().isMember() || node.getValue().expect() > 0)
                .map(node -> new Standing(
                        node.getKey(),
                        node.getValue().isMember(),
                        node.getValue().said() == null
                                ? 0
                                : node.getValue().said().promisedTo()))
                .toList();
    }

    /** Returns the discovered nodes that have no cluster and are bootstrapping one. */
    List<Met> candidates() {
        return met.values().stream()
                .filter(node -> !node.isMember() && node.expect() > 0)
                .toList();
    }

    /** Returns the member descriptions of the bootstrapping nodes with the given store ids. */
    List<Member> described(Collection<Long> stores) {
        return met.entrySet().stream()
                .filter(node -> stores.contains(node.getKey()))
                .map(node -> Objects.requireNonNull(node.getValue().said()).member())
                .toList();
    }

    /** Returns the reason why the discovered nodes can't bootstrap a cluster together; null if they can. */
    @Nullable
    String obstacle() {
        if (self.versions().protocolMax() < FIRST_PROTOCOL) {
            return "this node is limited to version " + self.versions().protocolMax()
                    + " of the peer protocol, which can't form a cluster: start it without --protocol-max";
        }
        Set<String> names = new HashSet<>(Set.of(self.nodeId()));
        for (Met node : candidates()) {
            Member other = Objects.requireNonNull(node.said()).member();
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
