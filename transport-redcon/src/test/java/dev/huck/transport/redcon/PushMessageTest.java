package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.spi.ClientConnection;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests push messages, which the engine writes from its own thread to clients that have no command in progress. */
@Tag("ci")
class PushMessageTest {
    private static final int MIB = 1 << 20;

    @Test
    void pushMessagesArriveInOrder() throws IOException {
        try (TransportFixture served = new TransportFixture()) {
            RawSocketClient wire = served.connect();
            wire.ask("PING\r\n", 7);
            ClientConnection connection = connection(served);
            StringBuilder expected = new StringBuilder();
            for (int i = 0; i < 10_000; i++) {
                connection.replies().push(1);
                connection.replies().integer(i);
                connection.flush();
                expected.append("*1\r\n:").append(i).append("\r\n");
            }
            assertEquals(expected.toString(), wire.read(expected.length()));
            assertEquals("+PONG\r\n", wire.ask("PING\r\n", 7));
        }
    }

    @Test
    void clientThatDoesNotReadPushMessagesIsDisconnected() throws IOException {
        try (TransportFixture served =
                        new TransportFixture(TransportFixture.options().maxOutputBytes(MIB), true);
                TransportLogCapture logged = new TransportLogCapture()) {
            RawSocketClient slow = served.connect();
            slow.ask("PING\r\n", 7);
            RawSocketClient other = served.connect();
            while (!served.engine.sessions.get(0).closed) {
                for (int i = 0;
                        i < 1000;
                        i++) { // Keep pushing after the overflow, until the event loop has closed the connection.
                    push(connection(served), "x".repeat(1000));
                }
                assertEquals("+PONG\r\n", other.ask("PING\r\n", 7));
            }
            assertEquals("+PONG\r\n", other.ask("PING\r\n", 7));
            assertEquals(1, logged.at(Level.WARN).size(), () -> "" + logged.at(Level.WARN));
        }
    }

    @Test
    void clientsWithTheLargestBacklogAreDisconnectedWhenMemoryRunsOut() throws IOException {
        int slow = 5;
        int length = 200_000;
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().memoryBudgetBytes(8 * MIB), true)) {
            for (int i = 0; i < slow; i++) {
                served.connect().ask("PING\r\n", 7);
            }
            RawSocketClient reader = served.connect();
            reader.ask("PING\r\n", 7);
            for (int round = 0; round < 200; round++) {
                for (int i = 0; i <= slow; i++) {
                    push(served.engine.sessions.get(i).connection, "x".repeat(length));
                }
                assertEquals(length, reader.read(length + 15).length() - 15, "round " + round);
            }
            assertEquals("+PONG\r\n", reader.ask("PING\r\n", 7));
            assertTrue(served.engine.sessions.get(0).closed);
        }
    }

    /** Each message could reach Netty as a separate write, which needs much more memory than the message's bytes. */
    @Test
    void unreadShortMessagesUseLittleMoreMemoryThanTheirBytes() throws IOException {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().maxOutputBytes(MIB), true)) {
            RawSocketClient slow = served.connect();
            slow.ask("PING\r\n", 7);
            ClientConnection connection = connection(served);
            RawSocketClient other = served.connect();
            // First fill the kernel's socket buffers.
            while (unread(other) < MIB / 4) {
                push(connection, "x".repeat(64 << 10));
            }
            long before = usedHeap();
            long most = 0;
            for (int i = 1; !served.engine.sessions.get(0).closed; i++) {
                push(connection, "tick");
                // Give the event loop time, so that it sees each message separately.
                long began = System.nanoTime();
                while (System.nanoTime() - began < 10_000) {
                    Thread.onSpinWait();
                }
                most = i % 10_000 == 0 ? Math.max(most, usedHeap() - before) : most;
            }
            assertTrue(most < 3 * MIB, "memory grew by " + most);
        }
    }

    private static ClientConnection connection(TransportFixture served) {
        return served.engine.sessions.get(0).connection;
    }

    private static void push(ClientConnection connection, String text) {
        connection.replies().push(1);
        connection.replies().text(text);
        connection.flush();
    }

    /** Returns the number of bytes that are waiting for the first client. */
    private static long unread(RawSocketClient other) throws IOException {
        other.send("CLIENT LIST ID 1\r\n").line();
        String line = other.line();
        other.line();
        return Long.parseLong(line.replaceAll(".* omem=(\\d+) .*", "$1"));
    }

    /** Returns the heap in use after a garbage collection. The messages' bytes are off-heap. */
    private static long usedHeap() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
