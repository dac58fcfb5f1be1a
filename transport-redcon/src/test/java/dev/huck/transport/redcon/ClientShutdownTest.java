package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how a stopping node closes its client connections. */
class ClientShutdownTest {
    /**
     * After an orderly close, a client library reconnects and resends the command. After a reset, which unread input
     * would cause, many libraries report an error.
     */
    @Test
    void clientSendingDuringShutdownSeesEndOfStreamAndNoReset() throws Exception {
        try (TransportFixture served = new TransportFixture()) {
            HostPort address = HostPort.parse(served.transport.address()).orElseThrow();
            try (Socket client = new Socket(address.host(), address.port())) {
                client.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
                assertEquals("+PONG\r\n", new String(client.getInputStream().readNBytes(7), US_ASCII));
                served.transport.stopClients();
                client.getOutputStream().write("PING\r\n".repeat(100).getBytes(US_ASCII));
                CompletableFuture<Void> closed = CompletableFuture.runAsync(served.transport::close);
                assertEquals(-1, client.getInputStream().read());
                // The client has not noticed the close yet.
                client.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
                client.shutdownOutput();
                closed.get(10, TimeUnit.SECONDS);
                assertEquals(1, served.engine.executed.size());
            }
        }
    }

    @Test
    void clientThatNeverClosesDoesNotDelayShutdown() throws Exception {
        // A node that waited for the client would take a second every time; a busy host is that slow only occasionally.
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 10 && least >= 900; i++) {
            least = Math.min(least, millisToCloseWithAClient());
        }
        assertTrue(least < 900, least + " ms");
    }

    private static long millisToCloseWithAClient() throws IOException {
        try (TransportFixture served = new TransportFixture()) {
            RawSocketClient client = served.connect();
            client.ask("PING\r\n", 7);
            long began = System.nanoTime();
            served.transport.close();
            long millis = (System.nanoTime() - began) / 1_000_000;
            assertEquals("", client.readToEnd());
            return millis;
        }
    }
}
