package dev.huck.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy between clients and a node that can lose replies, drop all traffic, or inject bytes. It rewrites the
 * node's port in replies, so that clients know the node only at the proxy's address.
 */
public final class FaultInjectingProxy implements AutoCloseable {
    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    /** The node's port. */
    private final String node;

    private final List<Socket> clients = new CopyOnWriteArrayList<>();
    private final AtomicInteger lost = new AtomicInteger();
    private volatile String word = "";
    private volatile boolean isSilent;
    private volatile boolean holdsReplies;
    private final CompletableFuture<Void> halfClosed = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    public FaultInjectingProxy(String address) throws IOException {
        node = address.substring(address.lastIndexOf(':') + 1);
        startThread(() -> {
            while (true) {
                Socket client = port.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(node));
                clients.add(client);
                AtomicInteger isAsked = new AtomicInteger();
                startThread(() -> forward(client, server, isAsked, false));
                startThread(() -> forward(server, client, isAsked, true));
            }
        });
    }

    public String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    /**
     * Closes the connection instead of forwarding the reply to the next command that contains this word. That reply
     * must be an integer, which distinguishes it from pending replies to the client's own housekeeping commands.
     */
    public void loseReplyTo(String command) {
        word = command.toUpperCase(Locale.ROOT);
    }

    public int lostReplies() {
        return lost.get();
    }

    /** Stops forwarding bytes, but keeps all connections open. */
    void dropAllTraffic() {
        isSilent = true;
    }

    /** Delays all replies until a client has half-closed its connection. */
    void holdRepliesUntilHalfClose() {
        holdsReplies = true;
    }

    /** Waits until all clients have disconnected. */
    void awaitDisconnect() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!clients.stream().allMatch(Socket::isClosed)) {
            if (System.nanoTime() > end) {
                throw new AssertionError("still connected");
            }
            Thread.sleep(5);
        }
    }

    /** Sends bytes to all clients as if they came from the node. */
    void push(String bytes) throws IOException {
        for (Socket client : clients) {
            if (!client.isClosed()) {
                client.getOutputStream().write(bytes.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private void forward(Socket from, Socket to, AtomicInteger isAsked, boolean replies) throws IOException {
        byte[] bytes = new byte[1 << 16];
        try (from;
                to) {
            for (int n = from.getInputStream().read(bytes);
                    n > 0;
                    n = from.getInputStream().read(bytes)) {
                if (isSilent) {
                    continue;
                }
                if (replies && holdsReplies) {
                    halfClosed.join();
                }
                String text = new String(bytes, 0, n, StandardCharsets.ISO_8859_1);
                if (replies && isAsked.get() > 0 && (text.startsWith(":") || text.contains("\r\n:"))) {
                    lost.incrementAndGet();
                    return; // The command was executed.
                }
                if (!replies && !word.isEmpty() && text.toUpperCase(Locale.ROOT).contains(word)) {
                    word = "";
                    isAsked.incrementAndGet();
                }
                // The replacement keeps lengths valid, because both ports have five digits.
                String passed = replies ? text.replace(node, "" + port.getLocalPort()) : text;
                to.getOutputStream().write(passed.getBytes(StandardCharsets.ISO_8859_1));
            }
            if (!replies && holdsReplies) {
                halfClosed.complete(null);
                closed.join(); // Keeps the connection open for the replies.
            }
        }
    }

    private interface IoTask {
        void run() throws IOException;
    }

    private static void startThread(IoTask work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // The client or the node has closed the connection, or the test is over.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        halfClosed.complete(null);
        closed.complete(null);
        port.close();
        for (Socket client : clients) {
            client.close();
        }
    }
}
