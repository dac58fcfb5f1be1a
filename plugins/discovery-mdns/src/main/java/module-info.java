/** Finds nodes by multicast DNS; found by {@link java.util.ServiceLoader}. Exports nothing. */
@org.jspecify.annotations.NullMarked
module dev.huck.discovery.mdns {
    requires dev.huck.common;
    requires dev.huck.raft.api;
    requires javax.jmdns;
    requires org.slf4j;
    requires static org.jspecify;

    provides dev.huck.raft.api.spi.DiscoveryProvider with
            dev.huck.discovery.mdns.MdnsProvider;
}
