package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that clients of several protocols on one port are distinguished by their first bytes. */
@Tag("ci")
class ProtocolDetectionTest {
    private static final LineProtocol LINES = new LineProtocol();
    private static final LineProtocol ROWS = new LineProtocol("rows", "line up\n");

    /** A protocol that never decides whether it matches. */
    private static final Protocol ALWAYS_UNDECIDED = StubProtocol.neverMatched(start -> Protocol.Match.UNDECIDED);

    @Test
    void protocolIsDetectedFromTheClientsFirstBytes() throws IOException {
        try (TransportFixture served = served(LINES)) {
            RawSocketClient wire = served.connect();
            assertEquals("hello\n", wire.ask("lines, please\necho hello\n", 6));
            assertEquals("PONG\nERR unknown command 'x'", wire.ask("ping\nx\n", 28));
        }
    }

    @Test
    void protocolIsDetectedWhenBytesArriveOneByOne() throws IOException {
        try (TransportFixture served = served(LINES, ROWS)) {
            RawSocketClient wire = served.connect();
            RawSocketClient other = served.connect();
            for (char next : "lines, please\necho hello".toCharArray()) {
                wire.send("" + next);
                // The other client's round trip makes the transport read each byte separately.
                assertEquals("+PONG\r\n", other.ask("PING\r\n", 7));
            }
            assertEquals("hello\n", wire.ask("\n", 6));
        }
    }

    @Test
    void twoProtocolsAndRespAreServedSideBySide() throws IOException {
        try (TransportFixture served = served(LINES, ROWS)) {
            List<RawSocketClient> wires = List.of(served.connect(), served.connect(), served.connect());
            wires.get(0).send(LINES.greeting());
            wires.get(1).send(ROWS.greeting());
            for (int i = 100; i < 200; i++) {
                assertEquals(i + "\n", wires.get(0).ask("echo " + i + "\n", 4));
                assertEquals(i + "\n", wires.get(1).ask("echo " + i + "\n", 4));
                assertEquals("$3\r\n" + i + "\r\n", wires.get(2).ask("echo " + i + "\r\n", 9));
            }
        }
    }

    @Test
    void partialMatchOfAProtocolFallsBackToResp() throws IOException {
        try (TransportFixture served = served(LINES, ROWS)) {
            RawSocketClient wire = served.connect().send("li");
            assertEquals(
                    "-ERR unknown command 'lie', with args beginning with: ",
                    wire.send("e\r\n").read(54));
        }
    }

    @Test
    void undecidedInputFallsBackToRespAfterFourKilobytes() throws IOException {
        try (TransportFixture served = served(ALWAYS_UNDECIDED)) {
            String text = "x".repeat(4000);
            RawSocketClient wire = served.connect().send("ECHO " + text);
            assertEquals("$4100\r\n" + text, wire.ask("x".repeat(100) + "\r\n", 4007));
        }
    }

    @Test
    void undecidedInputFallsBackToRespAfterThePartialCommandTimeout() throws IOException {
        try (TransportFixture served = new TransportFixture(options(), true, ALWAYS_UNDECIDED)) {
            assertEquals("+PONG\r\n", served.connect().ask("PING\r\n", 7));
        }
    }

    @Test
    void undecidedInputFallsBackToRespWhenTheClientHalfCloses() throws IOException {
        try (TransportFixture served = served(ALWAYS_UNDECIDED)) {
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
        }
    }

    @Test
    void httpRequestExecutesNoCommandsWhenOtherProtocolsAreInstalled() throws IOException {
        LineProtocol almost = new LineProtocol("almost", "POST / HTTP/9");
        try (TransportFixture served = new TransportFixture(options(), true, LINES, almost, ALWAYS_UNDECIDED)) {
            for (String request : List.of("POST / HTTP/1.1", "GET / HTTP/1.1", "OPTIONS * HTTP/1.1")) {
                RawSocketClient wire = served.connect().send(request + "\r\nHost: x\r\n\r\nECHO x\r\n");
                assertEquals("", wire.readToEnd());
            }
            assertEquals(List.of(), served.engine.executed);
        }
    }

    @Test
    void undecidedConnectionsDoNotDelayOtherClients() throws IOException {
        try (TransportFixture served = served(LINES)) {
            for (int i = 0; i < 200; i++) {
                served.connect().send("lines, pl".substring(0, i % 10));
            }
            long began = System.nanoTime();
            assertEquals("+PONG\r\n", served.connect().ask("PING\r\n", 7));
            assertEquals("hello\n", served.connect().ask(LINES.greeting() + "echo hello\n", 6));
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            // Far less than the timeout for an undecided client.
            assertTrue(took.toSeconds() < 10, () -> "served after " + took);
        }
    }

    @Test
    void protocolThatThrowsDuringDetectionDoesNotAffectOtherProtocols() throws IOException {
        Protocol broken = StubProtocol.neverMatched(start -> {
            throw new IllegalStateException("broken");
        });
        try (TransportFixture served = served(broken, LINES);
                TransportLogCapture logged = new TransportLogCapture()) {
            assertEquals("+PONG\r\n", served.connect().ask("PING\r\n", 7));
            assertEquals("hello\n", served.connect().send("lines, ").ask("please\necho hello\n", 6));
            assertEquals(2, logged.at(Level.ERROR).size(), () -> "" + logged.at(Level.ERROR));
        }
    }

    private static TransportFixture served(Protocol... protocols) throws IOException {
        return new TransportFixture(TransportFixture.options(), true, protocols);
    }

    private static Options.Builder options() {
        return TransportFixture.options().partialCommandTimeout(Duration.ofMillis(300));
    }
}
