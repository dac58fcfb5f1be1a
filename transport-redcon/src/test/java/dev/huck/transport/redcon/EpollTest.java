package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.common.HostPort;
import dev.huck.transport.redcon.io.SocketErrors;
import dev.huck.transport.redcon.peer.HostResolver;
import io.netty.channel.epoll.Epoll;
import java.io.OutputStream;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the cases in which Netty's epoll channels behave differently from Java's channels. */
class EpollTest {

    @BeforeEach
    void needsTheNativeLibrary() {
        assumeTrue(Epoll.isAvailable(), "Netty's native library is not there");
    }

    @Test
    void resetAfterAHalfCloseIsNoticedWhileAReplyIsPending() throws Exception {
        try (TransportFixture served = new TransportFixture()) {
            CountDownLatch goOn = served.engine.blockReplies();
            HostPort address = HostResolver.parse(served.transport.address());
            try (Socket client = new Socket(address.host(), address.port())) {
                client.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
                client.shutdownOutput();
                // The engine gets two items: the command and the end of the connection.
                await().until(() ->
                        served.engine.batches.stream().mapToInt(size -> size).sum() == 2);
                client.setSoLinger(true, 0); // With a linger time of 0, closing resets the connection.
            }
            await().until(() -> served.engine.sessions.get(0).closed);
            goOn.countDown();
        }
    }

    @Test
    void halfClosedClientIsNotReadWhileTheEngineHasPausedReading() throws Exception {
        int many = 9_000; // This many commands fit into the socket's buffer.
        try (TransportFixture served = new TransportFixture()) {
            served.engine.pausesReading = true;
            HostPort address = HostResolver.parse(served.transport.address());
            try (Socket client = new Socket(address.host(), address.port())) {
                OutputStream out = client.getOutputStream();
                out.write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
                await().until(() -> served.engine.executed.size() == 1);
                out.write("PING\r\n".repeat(many).getBytes(StandardCharsets.US_ASCII));
                client.shutdownOutput();
                for (int i = 0;
                        i < 4;
                        i++) { // Round trips through each I/O thread ensure that the client's input has been seen.
                    assertEquals("x\r\n", served.connect().ask("ECHO x\r\n", 7).substring(4));
                }
                assertEquals(1, Collections.frequency(served.engine.executed, "ping"));
                served.engine.pausesReading = false;
                served.engine.sessions.get(0).connection.setReading(true);
                assertEquals(
                        "+PONG\r\n".repeat(1 + many).length(),
                        client.getInputStream().readAllBytes().length);
            }
        }
    }

    @Test
    void halfClosedClientGetsAllOfALongReply() throws Exception {
        int length = 16 << 20; // This is more than the sockets' buffers hold.
        try (TransportFixture served = new TransportFixture()) {
            CountDownLatch goOn = served.engine.blockReplies();
            RawSocketClient client = served.connect().send("ZEROS " + length + "\r\n");
            client.socket.shutdownOutput();
            await().until(() ->
                    served.engine.batches.stream().mapToInt(size -> size).sum() == 2);
            goOn.countDown();
            assertEquals("$" + length, client.line());
            assertEquals(length + 2, client.readToEnd().length());
        }
    }

    @Test
    void inputAfterStopClientsIsNotExecuted() throws Exception {
        try (TransportFixture served = new TransportFixture()) {
            RawSocketClient client = served.connect();
            client.send("PING\r\n");
            assertEquals("+PONG\r\n", client.read(7));
            served.transport.stopClients();
            assertEquals("", client.exchange("ECHO late\r\n"));
            assertFalse(served.engine.executed.contains("echo"));
        }
    }

    @Test
    void errorDescriptionsUseTheOperatingSystemsMessage() {
        assertEquals("no route to host", SocketErrors.describe(new NoRouteToHostException()));
        assertEquals(
                "Connection refused: /127.0.0.1:1",
                SocketErrors.describe(new java.net.ConnectException(
                        "connect(..) failed with error(-111): Connection refused: /127.0.0.1:1")));
    }
}
