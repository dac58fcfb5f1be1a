package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.Lane;
import dev.huck.transport.redcon.FakeEngine.FakeSession;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests connection takeover: after the command LINES, a connection speaks a line-based protocol. */
@Tag("ci")
class RespConnectionTakeoverTest {
    private static final LineProtocol LINES = new LineProtocol("lines", "");
    private TransportFixture served;

    @BeforeEach
    void open() throws IOException {
        served = new TransportFixture();
        served.engine.interceptor = this::handOver;
    }

    @AfterEach
    void close() throws IOException {
        served.close();
    }

    private boolean handOver(FakeSession session, Command command) {
        if (!command.name().equals("lines")) {
            return false;
        }
        session.connection.setReading(false); // the following bytes are not RESP commands
        session.reply(sink -> {
            session.connection.flush();
            assertTrue(session.connection.takeOver(LINES::connected, this::client));
        });
        return true;
    }

    /** Repeated, because the engine takes the connection over on its own thread. */
    @RepeatedTest(100)
    void bytesAfterTheTakeoverCommandInTheSameReadGoToTheNewHandler() throws IOException {
        RawSocketClient wire = served.connect();
        assertEquals("+PONG\r\none\ntwo\n", wire.ask("PING\r\nLINES\r\necho one\necho two\necho th", 15));
        assertEquals("three\n", wire.ask("ree\n", 6));
        assertEquals(List.of("ping"), served.engine.executed);
        assertEquals("the session's user", served.engine.clients.get(0).remote);
        assertTrue(served.engine.sessions.get(0).closed);
        assertEquals("$0\r\n\r\n", served.exchange("CLIENT LIST ID 1\r\n"));
    }

    @Test
    void flushedRepliesAreSentBeforeTheNewHandlersOutput() throws IOException {
        RawSocketClient wire = served.connect();
        wire.send("ZEROS 20000000\r\nLINES\r\necho one\n");
        assertEquals(20_000_013, wire.read(20_000_013).length());
        assertEquals("one", wire.line());
    }

    @Test
    void partialCommandIsPassedToTheNewHandlerUnchanged() throws IOException {
        RawSocketClient wire = served.connect();
        String command = "*2\r\n$4\r\nECHO\r\n$3\r\nabc\r\n";
        wire.ask("PING\r\n" + command.substring(0, 20), 7);
        takeOver(connection -> connection::write); // echoes its input
        assertEquals(command, wire.ask(command.substring(20), command.length()));
    }

    /**
     * Reading is paused during the takeover, because the command's buffer is being allocated on a thread that is
     * blocked.
     */
    @Test
    void largePartialCommandIsPassedToTheNewHandler() throws Exception {
        RawSocketClient wire = served.connect();
        wire.ask("PING\r\n", 7);
        CountDownLatch busy = new CountDownLatch(1);
        served.engine.largeFrameGate = busy;
        served.transport.send(served.transport.address(), Lane.APPEND, new byte[LargeMessageExecutor.LARGE_BYTES + 1]);
        served.engine.largeFrameArrived.await();
        String sent = "*2\r\n$4\r\nECHO\r\n$60000000\r\n" + "x".repeat(2 * LargeMessageExecutor.LARGE_BYTES);
        Thread sender = new Thread(() -> {
            try {
                wire.send(sent);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        sender.start();
        await().until(() -> {
            String client = served.exchange("CLIENT LIST ID 1\r\n");
            return Long.parseLong(client.replaceAll("(?s).* qbuf=(\\d+) .*", "$1")) > LargeMessageExecutor.LARGE_BYTES;
        });
        AtomicLong received = new AtomicLong();
        takeOver(connection -> bytes -> received.addAndGet(bytes.remaining()));
        await().until(() -> received.get() == sent.length());
        busy.countDown();
        served.engine.frames.take();
        wire.send("more");
        await().until(() -> received.get() == sent.length() + 4);
    }

    @Test
    void engineCallsHaveNoEffectAfterATakeover() throws IOException {
        RawSocketClient wire = served.connect();
        wire.ask("PING\r\nLINES\r\necho one\n", 11);
        ClientConnection connection = connection();
        connection.replies().ok();
        connection.flush();
        connection.setReading(false);
        connection.close();
        assertEquals("two\n", wire.ask("echo two\n", 4));
    }

    @Test
    void halfClosedClientGetsItsRepliesAndEndOfStreamAfterATakeover() throws IOException {
        for (int i = 0; i < 100; i++) {
            assertEquals("+PONG\r\n", served.exchange("PING\r\nLINES\r\n"));
        }
    }

    /** The engine may pause reading in the middle of a socket read, with or without a takeover. */
    @Test
    void decodingResumesWhereTheEnginePausedIt() throws IOException {
        served.engine.interceptor = (session, command) -> {
            if (command.name().equals("echo")) {
                session.connection.setReading(false);
                session.reply(sink -> session.connection.setReading(true));
            }
            return false;
        };
        StringBuilder commands = new StringBuilder();
        StringBuilder replies = new StringBuilder();
        for (int i = 100; i < 1000; i++) {
            commands.append("PING\r\nECHO ").append(i).append("\r\n");
            replies.append("+PONG\r\n$3\r\n").append(i).append("\r\n");
        }
        assertEquals(replies.toString(), served.connect().ask(commands.toString(), replies.length()));
        assertEquals(replies.toString(), served.exchange(commands.toString()));
    }

    private ClientConnection connection() {
        return served.engine.sessions.get(0).connection;
    }

    private void takeOver(Function<ByteConnection, ByteHandler> opener) {
        assertTrue(connection().takeOver(opener, this::client));
    }

    private FakeClient client() {
        return served.engine.client("the session's user");
    }
}
