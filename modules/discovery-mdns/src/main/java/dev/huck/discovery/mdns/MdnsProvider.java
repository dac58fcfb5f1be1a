package dev.huck.discovery.mdns;

import dev.huck.raft.api.spi.Discovery;
import dev.huck.raft.api.spi.DiscoveryProvider;

/** Finds the nodes on the same network that are started with the same name. */
public final class MdnsProvider implements DiscoveryProvider {

    /** For {@link java.util.ServiceLoader}. */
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
