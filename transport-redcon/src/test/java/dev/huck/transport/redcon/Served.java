package dev.huck.transport.redcon;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Protocol;
import dev.huck.raft.api.spi.Transport;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A transport on a free port with a {@link FakeEngine} behind it, and the client connections that a test has opened.
 */
public final class Served implements AutoCloseable {
    public final FakeEngine engine;
    public final Transport transport;
    private final Deque<Wire> clients = new ArrayDeque<>();

    public Served(Options.Builder options, boolean threaded, Protocol... protocols) throws IOException {
        engine = new FakeEngine(threaded);
        transport = RedconTransport.open(options.build(), List.of(protocols));
        transport.start(engine);
    }

    public Served() throws IOException {
        this(options(), true);
    }

    public static Options.Builder options() {
        return Options.builder().address("127.0.0.1:0");
    }

    public Wire connect() throws IOException {
        Wire wire = new Wire(transport.address());
        clients.add(wire);
        return wire;
    }

    /** Opens a new connection, sends the text, half-closes, and returns all replies. */
    public String exchange(String text) throws IOException {
        try (Wire wire = new Wire(transport.address())) {
            return wire.exchange(text);
        }
    }

    @Override
    public void close() throws IOException {
        for (Wire client : clients) {
            client.close();
        }
        transport.close();
        engine.close();
    }
}
