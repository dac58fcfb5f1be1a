package dev.huck.raft.testkit.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** A byte handler that has taken over a client's connection: it greets the client, then echoes all received bytes. */
final class Echo implements ByteHandler {
    static final String GREETING = "welcome";

    final ByteConnection connection;
    final AtomicInteger closed = new AtomicInteger();
    /** How often the transport has reported that the connection is writable again. */
    final AtomicInteger writable = new AtomicInteger();

    private final Station.Guest guest;
    private final AtomicBoolean busy = new AtomicBoolean();

    /** Takes over the connection of a session, and sends the greeting. */
    Echo(ByteConnection connection, Station.Guest guest) {
        this.connection = connection;
        this.guest = guest;
        connection.write(ByteBuffer.wrap(GREETING.getBytes(US_ASCII)));
    }

    private void alone(Runnable call) {
        if (!busy.compareAndSet(false, true)) {
            guest.wrongs.add("two threads call one connection's handler at the same time");
        }
        call.run();
        busy.set(false);
    }

    @Override
    public void received(ByteBuffer bytes) {
        alone(() -> connection.write(bytes));
    }

    @Override
    public void writable() {
        alone(writable::incrementAndGet);
    }

    @Override
    public void closed() {
        alone(closed::incrementAndGet);
    }
}
