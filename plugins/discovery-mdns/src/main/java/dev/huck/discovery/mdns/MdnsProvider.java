package dev.huck.discovery.mdns;

import dev.huck.raft.api.spi.Discovery;
import dev.huck.raft.api.spi.DiscoveryProvider;

/**
 * Provides discovery by multicast DNS, which finds the nodes on the local network that were started with the same
 * discovery name.
 */
public final class MdnsProvider implements DiscoveryProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public MdnsProvider() {}

    @Override
    public String name() {
        return "mdns";
    }

    @Override
    public Discovery open(String cluster, String node, String address) {
        return new MdnsDiscovery(cluster, node, address);
    }
}
