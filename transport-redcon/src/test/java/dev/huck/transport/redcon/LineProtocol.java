package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.Protocol;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An example of a protocol other than RESP: after a greeting, each line is a command and each answer is a line.
 *
 * @param greeting the first bytes that a client of this protocol sends
 */
public record LineProtocol(String name, String greeting) implements Protocol {

    /** Called by {@link java.util.ServiceLoader}. */
    public LineProtocol() {
        this("lines", "lines, please\n");
    }

    @Override
    public Match match(ByteBuffer start) {
        ByteBuffer expected = ByteBuffer.wrap(greeting.getBytes(UTF_8));
        int length = Math.min(start.remaining(), expected.remaining());
        if (!start.slice(start.position(), length).equals(expected.slice(0, length))) {
            return Match.NO;
        }
        return length == expected.remaining() ? Match.YES : Match.UNDECIDED;
    }

    @Override
    public ByteHandler connected(ByteConnection connection) {
        return new LineHandler(connection, greeting.getBytes(UTF_8).length);
    }

    /** Sends each line as a command, and writes the answers in the same order. */
    private static final class LineHandler implements ByteHandler {
        private final ByteConnection connection;
        private final Client client;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private int greeting;

        LineHandler(ByteConnection connection, int greeting) {
            this.connection = connection;
            this.client = connection.client();
            this.greeting = greeting;
        }

        @Override
        public void received(ByteBuffer bytes) {
            while (bytes.hasRemaining()) {
                byte next = bytes.get();
                if (greeting > 0) {
                    greeting--;
                } else if (next != '\n') {
                    line.write(next);
                } else {
                    take(line.toString(UTF_8));
                    line.reset();
                }
            }
        }

        private void take(String text) {
            List<String> words = List.of(text.split(" "));
            Command command =
                    Command.of(words.get(0), words.subList(1, words.size()).toArray());
            client.send(command).thenAccept(result -> {
                String answer = result instanceof Result.Error error ? error.message() : result.asString();
                connection.write(ByteBuffer.wrap((answer + "\n").getBytes(UTF_8)));
            });
        }
    }
}
