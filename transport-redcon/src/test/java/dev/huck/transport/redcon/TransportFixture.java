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
public final class TransportFixture implements AutoCloseable {
    public final FakeEngine engine;
    public final Transport transport;
    private final Deque<RawSocketClient> clients = new ArrayDeque<>();

    public TransportFixture(Options.Builder options, boolean threaded, Protocol... protocols) throws IOException {
        engine = new FakeEngine(threaded);
        transport = RedconTransport.open(options.build(), List.of(protocols));
        transport.start(engine);
    }

    public TransportFixture() throws IOException {
        this(options(), true);
    }

    public static Options.Builder options() {
        return Options.builder().address("127.0.0.1:0");
    }

    public RawSocketClient connect() throws IOException {
        RawSocketClient wire = new RawSocketClient(transport.address());
        clients.add(wire);
        return wire;
    }

    /** Opens a new connection, sends the text, half-closes, and returns all replies. */
    public String exchange(String text) throws IOException {
        try (RawSocketClient wire = new RawSocketClient(transport.address())) {
            return wire.exchange(text);
        }
    }

    @Override
    public void close() throws IOException {
        for (RawSocketClient client : clients) {
            client.close();
        }
        transport.close();
        engine.close();
    }
}
