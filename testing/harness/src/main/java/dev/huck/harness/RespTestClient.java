package dev.huck.harness;

import dev.huck.raft.api.Result;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/** A minimal RESP client for tests, which sends commands or raw bytes unchanged and hides no error. */
public final class RespTestClient implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    /** An error reply. */
    public record ErrorReply(String message) {}

    public RespTestClient(int port) throws IOException {
        this("127.0.0.1", port, 20_000);
    }

    /**
     * Connects to a node.
     *
     * @param timeoutMillis the read timeout; the connect timeout is a quarter of it
     */
    public RespTestClient(String host, int port, int timeoutMillis) throws IOException {
        this(SocketFactory.getDefault(), host, port, timeoutMillis);
    }

    /** Connects with a socket from the given factory, for example for TLS. */
    public RespTestClient(SocketFactory sockets, String host, int port, int timeoutMillis) throws IOException {
        socket = sockets.createSocket();
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(timeoutMillis);
        socket.connect(new InetSocketAddress(host, port), timeoutMillis / 4);
        in = new BufferedInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    /** Sends a command and returns its reply: String, Long, List, {@link ErrorReply}, or null. */
    public @Nullable Object call(Object... words) throws IOException {
        send(words);
        return receive();
    }

    /**
     * Sends a command and returns the typed reply, which distinguishes simple from bulk strings and preserves bytes.
     */
    public Result result(Object... words) throws IOException {
        send(words);
        return receiveResult();
    }

    /** Sends a command without waiting for the reply. */
    public void send(Object... words) throws IOException {
        write(words);
        out.flush();
    }

    /** Sends raw bytes, one for each character, whether or not they form a valid command. */
    public RespTestClient sendRaw(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
        out.flush();
        return this;
    }

    /** Half-closes the connection, so that the node reads the end of the stream. */
    public RespTestClient shutdownOutput() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            // The node closed the connection first; its error reply can still be read.
        }
        return this;
    }

    /** Reads everything until the node closes or resets the connection. */
    public String readUntilClosed() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            in.transferTo(all);
        } catch (SocketException e) {
            // The connection was reset, because the node closed it with unread input.
        }
        return all.toString(StandardCharsets.ISO_8859_1);
    }

    /** Sends many commands at once and returns their replies. */
    public List<Object> pipeline(List<Object[]> commands) throws IOException {
        for (Object[] words : commands) {
            write(words);
        }
        out.flush();
        List<Object> replies = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            replies.add(receive());
        }
        return replies;
    }

    /**
     * Pipelines idempotent commands, and resends all of them while any fails because of a leader change. On a busy
     * machine, an election can happen at any time.
     */
    public List<Object> pipelineWithRetry(List<Object[]> commands) throws IOException {
        long deadline = System.nanoTime() + Await.TIMEOUT.toNanos();
        List<Object> replies = pipeline(commands);
        while (replies.stream().anyMatch(reply -> reply instanceof ErrorReply failure && isTransient(failure.message()))
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            replies = pipeline(commands);
        }
        return replies;
    }

    /** Whether a leader change can cause this error. */
    public static boolean isTransient(String error) {
        return error.startsWith("CLUSTERDOWN ") || error.startsWith("UNKNOWN ") || error.startsWith("BUSY ");
    }

    private void write(Object... words) throws IOException {
        out.write(("*" + words.length + "\r\n").getBytes(StandardCharsets.US_ASCII));
        for (Object word : words) {
            byte[] bytes = word instanceof byte[] raw ? raw : word.toString().getBytes(StandardCharsets.UTF_8);
            out.write(("$" + bytes.length + "\r\n").getBytes(StandardCharsets.US_ASCII));
            out.write(bytes);
            out.write('\r');
            out.write('\n');
        }
    }

    /** Reads the next reply or push message, converted as by {@link #call}. */
    public @Nullable Object receive() throws IOException {
        return toPlainValue(receiveResult());
    }

    private static @Nullable Object toPlainValue(Result result) {
        if (result instanceof Result.Array array) {
            List<@Nullable Object> elements = new ArrayList<>();
            array.elements().forEach(element -> elements.add(toPlainValue(element)));
            return elements;
        } else if (result instanceof Result.Error error) {
            return new ErrorReply(error.message());
        } else if (result instanceof Result.Int) {
            return result.asLong();
        } else if (result instanceof Result.Bool bool) {
            return bool.value();
        }
        return result instanceof Result.Nil ? null : result.asString();
    }

    /** Reads the next reply or push message as a typed result. RESP3 maps, sets and pushes become arrays. */
    public Result receiveResult() throws IOException {
        String line = line();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+' -> new Result.Simple(rest);
            case '-' -> new Result.Error(rest);
            case ':' -> new Result.Int(Long.parseLong(rest));
            case '$' -> bulk(Integer.parseInt(rest));
            case '*', '>', '~' -> array(Integer.parseInt(rest));
            case '%' -> array(2 * Integer.parseInt(rest));
            case '#' -> new Result.Bool(rest.equals("t"));
            case '_' -> new Result.Nil();
            default -> throw new IOException("not a reply: " + line);
        };
    }

    private Result array(int count) throws IOException {
        if (count < 0) {
            return new Result.Nil();
        }
        List<Result> elements = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            elements.add(receiveResult());
        }
        return new Result.Array(elements);
    }

    private Result bulk(int length) throws IOException {
        if (length < 0) {
            return new Result.Nil();
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length || in.read() != '\r' || in.read() != '\n') {
            throw new EOFException("a reply is cut off");
        }
        return new Result.Bulk(bytes);
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int one = in.read(); one != '\r'; one = in.read()) {
            if (one < 0) {
                throw new EOFException("closed by the node");
            }
            line.write(one);
        }
        if (in.read() != '\n' || line.size() == 0) {
            throw new IOException("not a reply: " + line.toString(StandardCharsets.UTF_8));
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
