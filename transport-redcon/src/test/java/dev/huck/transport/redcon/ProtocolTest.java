package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that clients of several protocols on one port are distinguished by their first bytes. */
class ProtocolTest {
    private static final LineProtocol LINES = new LineProtocol();
    private static final LineProtocol ROWS = new LineProtocol("rows", "line up\n");

    /** A protocol that never decides whether it matches. */
    private static final Protocol DOUBTER = TestProtocol.unspoken(start -> Protocol.Match.UNDECIDED);

    @Test
    void aClientIsRecognisedByItsFirstBytes() throws IOException {
        try (Served served = served(LINES)) {
            Wire wire = served.connect();
            assertEquals("hello\n", wire.ask("lines, please\necho hello\n", 6));
            assertEquals("PONG\nERR unknown command 'x'", wire.ask("ping\nx\n", 28));
        }
    }

    @Test
    void bytesThatComeOneByOneAreEnough() throws IOException {
        try (Served served = served(LINES, ROWS)) {
            Wire wire = served.connect();
            Wire other = served.connect();
            for (char next : "lines, please\necho hello".toCharArray()) {
                wire.send("" + next);
                assertEquals("+PONG\r\n", other.ask("PING\r\n", 7)); // so that the transport reads each byte separately
            }
            assertEquals("hello\n", wire.ask("\n", 6));
        }
    }

    @Test
    void twoProtocolsAndRespAreServedSideBySide() throws IOException {
        try (Served served = served(LINES, ROWS)) {
            List<Wire> wires = List.of(served.connect(), served.connect(), served.connect());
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
    void whoeverBeginsLikeAProtocolAndGoesOnOtherwiseSpeaksResp() throws IOException {
        try (Served served = served(LINES, ROWS)) {
            Wire wire = served.connect().send("li");
            assertEquals(
                    "-ERR unknown command 'lie', with args beginning with: ",
                    wire.send("e\r\n").read(54));
        }
    }

    @Test
    void undecidedBytesAreRespOnceTheyAreTooMany() throws IOException {
        try (Served served = served(DOUBTER)) {
            String text = "x".repeat(4000);
            Wire wire = served.connect().send("ECHO " + text);
            assertEquals("$4100\r\n" + text, wire.ask("x".repeat(100) + "\r\n", 4007));
        }
    }

    @Test
    void undecidedBytesAreRespAfterTheTimeForACommand() throws IOException {
        try (Served served = new Served(options(), true, DOUBTER)) {
            assertEquals("+PONG\r\n", served.connect().ask("PING\r\n", 7));
        }
    }

    @Test
    void undecidedBytesAreRespWhenNoMoreAreSent() throws IOException {
        try (Served served = served(DOUBTER)) {
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
        }
    }

    @Test
    void aWebPageCantSendCommandsWhateverElseIsSpoken() throws IOException {
        LineProtocol almost = new LineProtocol("almost", "POST / HTTP/9");
        try (Served served = new Served(options(), true, LINES, almost, DOUBTER)) {
            for (String request : List.of("POST / HTTP/1.1", "GET / HTTP/1.1", "OPTIONS * HTTP/1.1")) {
                Wire wire = served.connect().send(request + "\r\nHost: x\r\n\r\nECHO x\r\n");
                assertEquals("", wire.rest());
            }
            assertEquals(List.of(), served.engine.executed);
        }
    }

    @Test
    void whoSaysNothingOrNotEnoughHoldsNobodyUp() throws IOException {
        try (Served served = served(LINES)) {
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
    void aProtocolThatFailsToRecogniseItsClientsKeepsNobodyElseFromTheirs() throws IOException {
        Protocol broken = TestProtocol.unspoken(start -> {
            throw new IllegalStateException("broken");
        });
        try (Served served = served(broken, LINES);
                Logged logged = new Logged()) {
            assertEquals("+PONG\r\n", served.connect().ask("PING\r\n", 7));
            assertEquals("hello\n", served.connect().send("lines, ").ask("please\necho hello\n", 6));
            assertEquals(2, logged.at(Level.ERROR).size(), () -> "" + logged.at(Level.ERROR));
        }
    }

    private static Served served(Protocol... protocols) throws IOException {
        return new Served(Served.options(), true, protocols);
    }

    private static Options.Builder options() {
        return Served.options().partialCommandTimeout(Duration.ofMillis(300));
    }
}
