package dev.huck.service.http;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.NodeStatus;
import java.io.DataInput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A running node for HTTP tests, with a raw client that sends exactly the bytes that a test specifies. */
public final class HttpTestNode implements AutoCloseable {
    public final Node node;

    /** A state machine with a single counter. */
    private static final class CounterMachine implements Machine {
        private long count;
        private final CommandTable table = CommandTable.builder()
                .write("add", Arity.arity(0), (context, command, reply) -> reply.integer(++count))
                .read("get", Arity.arity(1), (context, command, reply) -> reply.integer(count))
                .build();

        @Override
        public CommandTable commands() {
            return table;
        }

        @Override
        public void command(Applier applier, Command command) {
            table.dispatch(applier, command);
        }

        @Override
        public Snapshot snapshot() {
            long now = count;
            return out -> out.writeLong(now);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    public static Machine counter() {
        return new CounterMachine();
    }

    public HttpTestNode(Path folder, UnaryOperator<Options.Builder> more) throws Exception {
        node = Node.open(
                more.apply(Options.builder()
                                .directory(folder)
                                .address("127.0.0.1:0")
                                .backend("memory"))
                        .build(),
                CounterMachine::new);
        if (node.awaitLeader(Duration.ofSeconds(30)).isEmpty()) {
            throw new IllegalStateException("no leader");
        }
        // Before that, the node has nothing to snapshot and its health may still change.
        await("the first entries", status -> status.appliedIndex() >= status.lastIndex());
    }

    /** Waits until the node's status meets a condition. A node may publish its status shortly after it has replied. */
    public void await(String what, Predicate<NodeStatus> condition) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!condition.test(node.status())) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("timed out waiting for " + what + ": " + node.status());
            }
            Thread.sleep(2);
        }
    }

    /**
     * Sends a raw request, with '|' standing for CRLF, and returns all bytes received until the node closes the
     * connection.
     */
    public String exchange(String request) throws IOException {
        String address = node.address();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Sends a raw request, half-closes the connection, and waits until the node closes it. */
    public void sendAndDiscardResponse(String request) throws IOException {
        String address = node.address();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            // The node closed the connection before it had read the whole request.
        }
    }

    /** Sends a GET request with one extra header. */
    public String get(String path, String header) throws IOException {
        return exchange("GET " + path + " HTTP/1.1|Host: 127.0.0.1|Connection: close|" + header + "||");
    }

    public String get(String path) throws IOException {
        return get(path, "Accept: */*");
    }

    @Override
    public void close() {
        node.close();
    }
}
