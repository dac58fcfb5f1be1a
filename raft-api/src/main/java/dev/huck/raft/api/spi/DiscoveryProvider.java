package dev.huck.raft.api.spi;

import dev.huck.raft.api.Options;

/**
 * Provides one method of node discovery, such as multicast DNS. Found with {@link java.util.ServiceLoader}; used if
 * {@link Options#discover} is set.
 */
public interface DiscoveryProvider {

    /**
     * The name of this discovery method, for messages.
     *
     * @return the name, in lower case
     */
    String name();

    /**
     * Starts to announce a node and to search for other nodes. Does not block: failures are logged and retried.
     *
     * @param cluster the name under which nodes find each other, of 1 to 63 bytes
     * @param node an id that no other node has
     * @param address host:port at which others reach the node
     * @return the discovery, which stays open as long as the node runs
     */
    Discovery open(String cluster, String node, String address);
}
