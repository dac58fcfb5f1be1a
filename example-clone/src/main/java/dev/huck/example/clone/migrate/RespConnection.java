package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** A synchronous RESP connection that sends commands and waits for their replies. It never retries. */
final class RespConnection implements AutoCloseable {
    static final int CONNECT_MILLIS = 5_000;
    private static final int REPLY_SECONDS = 30;
    /** A node generates the whole dump once, to learn its length, before it sends the first byte. */
    private static final int DUMP_SECONDS = 600;

    private static final int CHUNK_BYTES = 1 << 16;
    private static final int MAX_LINE_LENGTH = 1 << 16;

    private final Socket socket = new Socket();
    private final InputStream in;
    private final OutputStream out;

    /**
     * Connects to a server and authenticates.
     *
     * @throws MigrationException if the password is wrong
     */
    RespConnection(ServerEndpoint server) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_MILLIS);
            Socket used = secured(server);
            in = new BufferedInputStream(used.getInputStream());
            out = new BufferedOutputStream(used.getOutputStream());
            logIn(server);
        } catch (IOException | MigrationException e) {
            close();
            throw e;
        }
    }

    private Socket secured(ServerEndpoint server) throws IOException {
        SSLSocketFactory tls = server.tls();
        if (tls == null) {
            return socket;
        }
        SSLSocket secure = (SSLSocket) tls.createSocket(socket, server.host(), server.port(), true);
        secure.setSSLParameters(MigrationTlsFiles.hostnameVerification());
        return secure;
    }

    private void logIn(ServerEndpoint server) throws IOException {
        String user = server.user();
        String password = server.password();
        if (password != null
                && (user == null ? call("AUTH", password) : call("AUTH", user, password))
                        instanceof Result.Error error) {
            throw new MigrationException(server + " refuses the login: " + error.message());
        }
    }

    Result call(String name, Object... arguments) throws IOException {
        return call(List.of(Command.of(name, arguments))).get(0);
    }

    /** Sends all commands as a pipeline, then reads their replies. */
    List<Result> call(List<Command> commands) throws IOException {
        // A socket timeout covers only reads, but a stalled server also blocks writes.
        CompletableFuture<Boolean> timeout =
                new CompletableFuture<Boolean>().completeOnTimeout(true, REPLY_SECONDS, TimeUnit.SECONDS);
        var unused = timeout.thenRun(this::close);
        try {
            for (Command command : commands) {
                write(command);
            }
            out.flush();
            List<Result> replies = new ArrayList<>();
            while (replies.size() < commands.size()) {
                replies.add(read());
            }
            return replies;
        } catch (IOException e) {
            throw timeout.isDone() ? new IOException("no reply in " + REPLY_SECONDS + " seconds", e) : e;
        } finally {
            timeout.cancel(false);
        }
    }

    /**
     * Sends {@code SYNC}, and writes the dump to a file.
     *
     * @return the dump's length, or the server's error
     * @throws MigrationException if the file can't be written
     */
    Result download(Path file) throws IOException {
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(DUMP_SECONDS));
        write(Command.of("SYNC"));
        out.flush();
        int form = next();
        String line = line();
        if (form == '-') {
            return new Result.Error(line);
        } else if (form != '$' || !line.matches("\\d{1,18}")) {
            throw notRespError();
        }
        long length = Long.parseLong(line);
        try (OutputStream dump = Files.newOutputStream(file)) {
            for (long left = length; left > 0; ) {
                byte[] chunk = readChunk(left);
                dump.write(chunk);
                left -= chunk.length;
            }
        } catch (UncheckedIOException e) {
            throw new IOException(MigrationException.reason(Objects.requireNonNull(e.getCause())), e);
        } catch (IOException e) {
            throw new MigrationException(file + " can't be written: " + MigrationException.reason(e));
        }
        return new Result.Int(length);
    }

    /** Throws an unchecked exception, to tell a failed connection from a failed file. */
    private byte[] readChunk(long maxBytes) {
        try {
            byte[] chunk = in.readNBytes((int) Math.min(maxBytes, CHUNK_BYTES));
            if (chunk.length == 0) {
                throw new EOFException();
            }
            return chunk;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(Command command) throws IOException {
        write("*" + (command.count() + 1) + "\r\n$" + command.name().length() + "\r\n" + command.name() + "\r\n");
        for (int i = 0; i < command.count(); i++) {
            write("$" + command.length(i) + "\r\n");
            out.write(command.bytes(i));
            write("\r\n");
        }
    }

    private void write(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private Result read() throws IOException {
        int form = next();
        String line = line();
        try {
            return switch (form) {
                case '+' -> new Result.Simple(line);
                case '-' -> new Result.Error(line);
                case ':' -> new Result.Int(Long.parseLong(line));
                case '$' -> bulk(Integer.parseInt(line));
                case '*' -> array(Integer.parseInt(line));
                default -> throw notRespError();
            };
        } catch (NumberFormatException e) {
            throw notRespError();
        }
    }

    private static IOException notRespError() {
        return new IOException("the server does not speak the Redis protocol; if it requires TLS, use rediss://");
    }

    private Result bulk(int length) throws IOException {
        if (length < 0) {
            return new Result.Nil();
        }
        byte[] bytes = in.readNBytes(length);
        line();
        return new Result.Bulk(bytes);
    }

    private Result array(int size) throws IOException {
        List<Result> elements = new ArrayList<>();
        while (elements.size() < size) {
            elements.add(read());
        }
        return new Result.Array(elements);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int one = next(); one != '\r'; one = next()) {
            if (line.append((char) one).length() > MAX_LINE_LENGTH) {
                throw notRespError();
            }
        }
        next();
        return new String(line.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private int next() throws IOException {
        int one = in.read();
        if (one < 0) {
            throw new EOFException();
        }
        return one;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is unusable whether or not closing it succeeded.
        }
    }
}
