package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.testkit.sim.world.SimProcess;
import java.util.Collection;
import java.util.List;

/** The transport of a process in the simulated network. The process may crash while it sends. */
final class SimTransport implements Transport {
    private final SimProcess process;
    private final SimNetwork network;
    private boolean closed;

    SimTransport(SimProcess process, SimNetwork network) {
        this.process = process;
        this.network = network;
    }

    @Override
    public String address() {
        return process.host().address();
    }

    @Override
    public void start(Gateway gateway) {
        process.started(gateway);
    }

    @Override
    public void send(String address, Lane lane, byte[] frame) {
        if (closed) {
            return;
        }
        if (process.gate().enter()) {
            throw process.gate().crash();
        }
        network.send(process, address, frame);
        process.gate().leave();
    }

    @Override
    public Collection<CommandSpec> commands() {
        return List.of();
    }

    @Override
    public void stopClients() {
        process.stopClients();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            process.transportClosed();
        }
    }
}
