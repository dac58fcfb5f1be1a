package dev.huck.client;

import dev.huck.raft.api.internal.HostPort;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The addresses at which nodes may be found: those that the user gave, and those that nodes told. */
final class Members {
    private final List<RedisURI> seeds;
    private final Map<String, RedisURI> known = new LinkedHashMap<>();
    private int next;

    Members(List<RedisURI> seeds) {
        this.seeds = List.copyOf(seeds);
        learn(List.of());
    }

    /** Replaces what nodes told earlier. The user's own addresses stay, as nodes may be known elsewhere by others. */
    synchronized void learn(List<String> addresses) {
        known.clear();
        seeds.forEach(seed -> known.put(address(seed), seed));
        addresses.forEach(address -> known.putIfAbsent(address, uri(address)));
    }

    /** Another one each time. */
    synchronized String next() {
        List<String> all = new ArrayList<>(known.keySet());
        return all.get(Math.floorMod(next++, all.size()));
    }

    /** How to connect to a node: as to the seed, with its user, password and TLS. */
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

    /** The seeds, for messages. */
    @Override
    public String toString() {
        return String.join(", ", seeds.stream().map(Members::address).toList());
    }
}
