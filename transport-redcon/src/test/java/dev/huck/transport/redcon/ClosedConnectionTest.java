package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.ClientConnection;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a pending timeout does not keep a closed connection in the heap. */
class ClosedConnectionTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void connectionIsFreedBeforeItsIdleTimeout() throws IOException {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().idleTimeout(HOUR), false)) {
            RawSocketClient client = served.connect();
            assertEquals("+PONG", client.send("PING\r\n").line());
            assertFreedAfterClose(served, client);
        }
    }

    @Test
    void connectionIsFreedBeforeItsPartialCommandTimeout() throws IOException {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().partialCommandTimeout(HOUR), false)) {
            RawSocketClient client = served.connect();
            assertEquals("+PONG", client.send("PING\r\nPI").line());
            assertEquals("+PONG", client.send("NG\r\n").line());
            assertFreedAfterClose(served, client);
        }
    }

    @Test
    void connectionIsFreedAfterAPauseThatEndedEarly() throws IOException {
        try (TransportFixture served = new TransportFixture(TransportFixture.options(), false)) {
            RawSocketClient client = served.connect();
            assertEquals(
                    "+OK",
                    client.send("CLIENT PAUSE " + HOUR.toMillis() + " WRITE\r\nSET k v\r\n")
                            .line());
            assertEquals("+OK\r\n", served.exchange("CLIENT UNPAUSE\r\n"));
            assertTrue(client.line().startsWith("-ERR unknown command"));
            assertFreedAfterClose(served, client);
        }
    }

    /** Closes the first client of the transport. */
    private static void assertFreedAfterClose(TransportFixture served, RawSocketClient client) throws IOException {
        WeakReference<ClientConnection> connection = new WeakReference<>(served.engine.sessions.get(0).connection);
        served.engine.sessions.clear();
        client.close();
        await().until(() -> {
            System.gc();
            return connection.refersTo(null);
        });
    }
}
