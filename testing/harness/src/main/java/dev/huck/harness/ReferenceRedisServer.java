package dev.huck.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real redis-server and a connection to it, for comparing Redis's replies with the clone's. */
public final class ReferenceRedisServer implements AutoCloseable {
    private final RedisProcess process;
    private final Connection connection;

    /** Starts redis-server with its data files in a folder, and waits until it has loaded them. */
    public ReferenceRedisServer(Path folder, String... options) throws Exception {
        this("redis-server", folder, options);
    }

    /** Starts the named Redis-compatible server, and waits until it has loaded its data files. */
    public ReferenceRedisServer(String program, Path folder, String... options) throws Exception {
        List<String> all =
                new ArrayList<>(List.of("--enable-debug-command", "local", "--repl-diskless-sync-delay", "0"));
        all.addAll(List.of(options));
        process = new RedisProcess(ProcessStarter.DIRECT, program, folder, Ports.free(), all);
        connection = connect();
    }

    public int port() {
        return process.port();
    }

    public Connection connect() throws IOException {
        return new Connection(port());
    }

    public RecordedReply ask(Command command) throws IOException {
        return connection.ask(command);
    }

    @Override
    public void close() throws IOException {
        connection.close();
        process.close();
    }

    /** A client connection that uses RESP2 until it sends {@code HELLO 3}. */
    public static final class Connection implements AutoCloseable {
        private final Socket socket;
        private final InputStream in;
        private final OutputStream out;

        private Connection(int port) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
            in = new BufferedInputStream(socket.getInputStream());
            out = socket.getOutputStream();
        }

        public RecordedReply ask(Command command) throws IOException {
            StringBuilder request = new StringBuilder("*" + (command.count() + 1) + "\r\n");
            add(request, command.typedName());
            for (int i = 0; i < command.count(); i++) {
                add(request, new String(command.bytes(i), ISO_8859_1));
            }
            out.write(request.toString().getBytes(ISO_8859_1));
            return next();
        }

        /** Reads the next reply or pub/sub message. */
        public RecordedReply next() throws IOException {
            RecordedReply reply = new RecordedReply();
            read(reply);
            return reply;
        }

        private static void add(StringBuilder request, String word) {
            request.append('$')
                    .append(word.length())
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }

        private void read(RecordedReply reply) throws IOException {
            String line = line();
            String rest = line.substring(1);
            switch (line.charAt(0)) {
                case '+' -> reply.simple(rest);
                case '-' -> reply.error(rest);
                case ':' -> reply.integer(Long.parseLong(rest));
                case '$' -> bulk(Integer.parseInt(rest), reply);
                case '*' -> array(Integer.parseInt(rest), reply);
                case '_' -> reply.nil();
                case ',' -> reply.decimal(rest);
                case '~' -> {
                    reply.set(Integer.parseInt(rest));
                    elements(Integer.parseInt(rest), reply);
                }
                case '%' -> {
                    reply.map(Integer.parseInt(rest));
                    elements(2 * Integer.parseInt(rest), reply);
                }
                default -> throw new IOException("not a reply: " + line);
            }
        }

        private void bulk(int length, RecordedReply reply) throws IOException {
            if (length < 0) {
                reply.nil();
            } else {
                reply.bulk(in.readNBytes(length));
                line();
            }
        }

        private void array(int size, RecordedReply reply) throws IOException {
            if (size < 0) {
                reply.nilArray();
                return;
            }
            reply.array(size);
            elements(size, reply);
        }

        private void elements(int size, RecordedReply reply) throws IOException {
            for (int i = 0; i < size; i++) {
                read(reply);
            }
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int one = in.read(); one != '\n'; one = in.read()) {
                if (one < 0) {
                    throw new EOFException("closed by redis-server");
                }
                line.append((char) one);
            }
            return line.substring(0, line.length() - 1);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
