package dev.huck.guide;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import java.io.IOException;

/** Registered in META-INF/services/dev.huck.raft.api.spi.TransportProvider. */
public final class InProcessTransportProvider implements TransportProvider {
    @Override
    public String name() {
        return "in-process";
    }

    @Override
    public Transport open(Options options) throws IOException {
        return new InProcessTransport(options.address());
    }
}
