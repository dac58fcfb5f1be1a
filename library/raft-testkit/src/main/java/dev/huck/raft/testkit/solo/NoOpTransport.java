package dev.huck.raft.testkit.solo;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import java.util.Collection;
import java.util.List;

/** A transport that does nothing, because a solo node has no peers, and its clients are in the same process. */
final class NoOpTransport implements Transport {
    @Override
    public String address() {
        return "solo";
    }

    @Override
    public void start(Gateway gateway) {}

    @Override
    public void send(String address, Lane lane, byte[] frame) {}

    @Override
    public Collection<CommandSpec> commands() {
        return List.of();
    }

    @Override
    public void stopClients() {}

    @Override
    public void close() {}
}
