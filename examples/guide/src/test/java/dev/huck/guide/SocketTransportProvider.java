package dev.huck.guide;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Registered in META-INF/services/dev.huck.raft.api.spi.TransportProvider. */
public final class SocketTransportProvider implements TransportProvider {
    @Override
    public String name() {
        return "socket";
    }

    @Override
    public Optional<Set<SecurityOption>> securityOptions() {
        return Optional.of(Set.of(
                SecurityOption.PASSWORD, SecurityOption.PEER_SECRET, SecurityOption.TLS, SecurityOption.TLS_CONTEXT));
    }

    @Override
    public Transport open(Options options) throws IOException {
        return new SocketTransport(options);
    }
}
