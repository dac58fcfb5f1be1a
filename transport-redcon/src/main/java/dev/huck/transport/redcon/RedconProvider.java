package dev.huck.transport.redcon;

import dev.huck.common.PeerPasswords;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.transport.redcon.service.ProtocolPluginLoader;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Provides the transport "redcon": RESP and peer links on one port, over Netty. */
public final class RedconProvider implements TransportProvider, PeerPasswords.CarrierProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public RedconProvider() {}

    @Override
    public String name() {
        return "redcon";
    }

    @Override
    public Optional<Set<SecurityOption>> securityOptions() {
        return Optional.of(Set.of(
                SecurityOption.PASSWORD,
                SecurityOption.PEER_SECRET,
                SecurityOption.TLS,
                SecurityOption.TLS_CONTEXT,
                SecurityOption.CLIENT_LIMITS,
                SecurityOption.CLUSTER_PORTS));
    }

    @Override
    public Transport open(Options options) throws IOException {
        try {
            return RedconTransport.open(options, ProtocolPluginLoader.find());
        } catch (LinkageError e) {
            throw new HuckException.StartFailed(
                    "ERR the Netty on the path lacks what transport-redcon needs (" + e.getMessage()
                            + "): use the artifacts of Netty 4.2, or of 4.1.121 or later, all of one version",
                    e);
        }
    }
}
