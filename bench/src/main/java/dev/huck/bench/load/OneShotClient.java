package dev.huck.bench.load;

import dev.huck.bench.load.protocol.ErrorReplyCounter;
import dev.huck.bench.load.protocol.RespReplyCounter;
import dev.huck.bench.load.protocol.RespSetGetProtocol;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Opens a connection, sends a single command to a server, and returns the reply. */
public final class OneShotClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private OneShotClient() {}

    /**
     * Sends a command and waits for its reply.
     *
     * @param address the server, as {@code host:port} or {@code tls://host:port}
     * @return the lines of the reply, without RESP's length lines
     * @throws IOException also if the reply is an error
     */
    public static List<String> call(String address, String... words) throws IOException {
        return call(TIMEOUT, address, words);
    }

    /**
     * Sends a slow command and waits for its reply with a custom timeout.
     *
     * @param timeout the timeout for each read of the reply
     */
    public static List<String> call(Duration timeout, String address, String... words) throws IOException {
        ErrorReplyCounter errors = new ErrorReplyCounter();
        RespReplyCounter counter = new RespReplyCounter(errors);
        StringBuilder reply = new StringBuilder();
        try (Socket socket = TlsClientChannel.connect(address, (int) timeout.toMillis())) {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream().write(RespSetGetProtocol.encode(words));
            InputStream in = socket.getInputStream();
            byte[] some = new byte[4096];
            int replies = 0;
            while (replies == 0) {
                int length = in.read(some);
                if (length < 0) {
                    throw new IOException(address + " has closed the connection");
                }
                replies = counter.count(ByteBuffer.wrap(some, 0, length));
                reply.append(new String(some, 0, length, StandardCharsets.ISO_8859_1));
            }
        }
        errors.requireAtMost(0);
        return reply.toString()
                .lines()
                .filter(line -> !line.startsWith("$") && !line.startsWith("*"))
                .toList();
    }
}
