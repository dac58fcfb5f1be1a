package dev.huck.raft.testkit.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** A byte handler that has taken over a client's connection: it greets the client, then echoes all received bytes. */
final class EchoHandler implements ByteHandler {
    static final String GREETING = "welcome";

    final ByteConnection connection;
    final AtomicInteger closed = new AtomicInteger();
    /** How often the transport has reported that the connection is writable again. */
    final AtomicInteger writable = new AtomicInteger();

    private final FakeGateway.RecordingSession session;
    private final AtomicBoolean busy = new AtomicBoolean();

    /** Takes over the connection of a session, and sends the greeting. */
    EchoHandler(ByteConnection connection, FakeGateway.RecordingSession session) {
        this.connection = connection;
        this.session = session;
        connection.write(ByteBuffer.wrap(GREETING.getBytes(US_ASCII)));
    }

    private void runExclusively(Runnable call) {
        if (!busy.compareAndSet(false, true)) {
            session.violations.add("two threads call one connection's handler at the same time");
        }
        call.run();
        busy.set(false);
    }

    @Override
    public void received(ByteBuffer bytes) {
        runExclusively(() -> connection.write(bytes));
    }

    @Override
    public void writable() {
        runExclusively(writable::incrementAndGet);
    }

    @Override
    public void closed() {
        runExclusively(closed::incrementAndGet);
    }
}
