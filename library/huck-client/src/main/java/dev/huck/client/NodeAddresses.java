package dev.huck.client;

import dev.huck.common.HostPort;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The known addresses of the cluster's nodes: the seeds that the user gave, and the addresses that nodes reported. */
final class NodeAddresses {
    private final List<RedisURI> seeds;
    private final Map<String, RedisURI> known = new LinkedHashMap<>();
    private int next;

    NodeAddresses(List<RedisURI> seeds) {
        this.seeds = List.copyOf(seeds);
        update(List.of());
    }

    /**
     * Replaces the addresses that nodes reported earlier. The seeds are kept, because the client may reach a node at
     * another address than its peers do.
     */
    synchronized void update(List<String> addresses) {
        known.clear();
        seeds.forEach(seed -> known.put(address(seed), seed));
        addresses.forEach(address -> known.putIfAbsent(address, uri(address)));
    }

    /** Returns the next address in round-robin order. */
    synchronized String next() {
        List<String> all = new ArrayList<>(known.keySet());
        return all.get(Math.floorMod(next++, all.size()));
    }

    /**
     * Returns the URI for a node's address. A node that is not a seed gets the user, password and TLS setting of the
     * first seed.
     */
    synchronized RedisURI uri(String address) {
        RedisURI exact = known.get(address);
        if (exact != null) {
            return exact;
        }
        HostPort at =
                HostPort.parse(address).orElseThrow(() -> new IllegalArgumentException("not an address: " + address));
        return RedisURI.builder(seeds.get(0))
                .withHost(at.host())
                .withPort(at.port())
                .build();
    }

    private static String address(RedisURI uri) {
        return new HostPort(uri.getHost(), uri.getPort()).toString();
    }

    /** Lists the seed addresses, for error messages. */
    @Override
    public String toString() {
        return String.join(", ", seeds.stream().map(NodeAddresses::address).toList());
    }
}
