package dev.huck.example.timeseries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.Protocol.Match;
import dev.huck.raft.testkit.solo.SoloNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineProtocolTest {
    private final LineProtocol protocol = new LineProtocol();

    /** A connection without a socket, which records the answers. */
    private static final class FakeConnection implements ByteConnection {
        private final LinkedBlockingQueue<String> answers = new LinkedBlockingQueue<>();
        private final Client client;

        FakeConnection(Client client) {
            this.client = client;
        }

        @Override
        public String remote() {
            return "test:1";
        }

        @Override
        public Client client() {
            return client;
        }

        @Override
        public void write(ByteBuffer bytes) {
            answers.add(StandardCharsets.UTF_8.decode(bytes).toString());
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void setReading(boolean reading) {
            // The test controls when input arrives.
        }

        @Override
        public void close() {
            answers.add("closed");
        }

        String next() throws InterruptedException {
            return answers.poll(30, TimeUnit.SECONDS);
        }
    }

    private static ByteBuffer bytes(String text) {
        return StandardCharsets.UTF_8.encode(text);
    }

    @ParameterizedTest
    @CsvSource({"p,UNDECIDED", "put,UNDECIDED", "'put ',YES", "put a 1,YES", "PUT /a,NO", "ping,NO", "*1,NO", "puts,NO"
    })
    void protocolIsRecognizedByItsFirstBytes(String start, Match match) {
        assertEquals(match, protocol.match(bytes(start)));
    }

    /** The input is split at random positions, as the network may split it. */
    @Test
    void handlerAnswersEachLineInOrder(@TempDir Path folder) throws Exception {
        String lines = "put a 1 10\nput a 2 20\r\nput a\nhello\n\nput a x 30\nput a 3 30\nput a 4";
        try (SoloNode node = new SoloNode(folder, TimeSeries::new);
                Client client = node.client()) {
            Random random = new Random(1);
            FakeConnection connection = new FakeConnection(client);
            ByteHandler handler = protocol.connected(connection);
            for (int at = 0; at < lines.length(); ) {
                int end = Math.min(lines.length(), at + 1 + random.nextInt(20));
                handler.received(bytes(lines.substring(at, end)));
                at = end;
            }
            String help = "ERR send lines such as: put temperature 21.5\n";
            assertEquals("OK\n", connection.next());
            assertEquals("OK\n", connection.next());
            assertEquals(help, connection.next());
            assertEquals(help, connection.next());
            assertEquals(help, connection.next());
            assertEquals("ERR a value must be a number such as 21.5 or -3e8\n", connection.next());
            assertEquals("OK\n", connection.next());
            handler.received(bytes("\n"));
            assertEquals("OK\n", connection.next());
            Result.Array points = (Result.Array)
                    client.send("query", "a", "-", "+").toCompletableFuture().join();
            assertEquals(4, points.elements().size());
            handler.received(bytes("x".repeat(20_000)));
            assertEquals(help, connection.next());
            assertEquals("closed", connection.next());
        }
    }
}
