package dev.huck.service.http;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Snapshot;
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

/** A node with its port, and a client that sends exactly what a test wants. */
public final class Served implements AutoCloseable {
    public final Node node;

    /** Counts. */
    private static final class Counter implements Machine {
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
        return new Counter();
    }

    public Served(Path folder, UnaryOperator<Options.Builder> more) throws Exception {
        node = Node.open(
                more.apply(Options.builder()
                                .directory(folder)
                                .address("127.0.0.1:0")
                                .backend("memory"))
                        .build(),
                Counter::new);
        if (node.awaitLeader(Duration.ofSeconds(30)).isEmpty()) {
            throw new IllegalStateException("no leader");
        }
        // Until then it has nothing to take a snapshot of, and its health changes.
        await("the first entries", status -> status.appliedIndex() >= status.lastIndex());
    }

    /** Waits for a status, which a node may publish a moment after its reply. */
    public void await(String what, Predicate<NodeStatus> condition) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!condition.test(node.status())) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("waited in vain for " + what + ": " + node.status());
            }
            Thread.sleep(2);
        }
    }

    /** Sends something and returns everything that comes until the node closes the connection. */
    public String ask(String request) throws IOException {
        String address = node.address();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Sends something and no more, and waits until the node closes the connection. */
    public void say(String request) throws IOException {
        String address = node.address();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            // It has closed before it has read all.
        }
    }

    /** Asks for a resource with one more header. */
    public String get(String path, String header) throws IOException {
        return ask("GET " + path + " HTTP/1.1|Host: 127.0.0.1|Connection: close|" + header + "||");
    }

    public String get(String path) throws IOException {
        return get(path, "Accept: */*");
    }

    @Override
    public void close() {
        node.close();
    }
}
