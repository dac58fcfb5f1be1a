package dev.huck.system.memory;

import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Clients that send as much data as a node accepts. */
final class FloodingClients {
    private static final long GIGABYTE = 1L << 30;

    private FloodingClients() {}

    /** Sends a prefix followed by up to a gigabyte of digits, and returns everything that the node replies. */
    static String replyToFlood(int port, String prefix) throws Exception {
        try (RespTestClient wire = new RespTestClient(port)) {
            Thread sender = new Thread(() -> send(wire, prefix), "flood");
            sender.start();
            String answer = wire.readUntilClosed();
            sender.join();
            return answer;
        }
    }

    private static void send(RespTestClient wire, String prefix) {
        String piece = "1".repeat(1 << 20);
        try {
            wire.sendRaw(prefix);
            for (long sent = 0; sent < GIGABYTE; sent += piece.length()) {
                wire.sendRaw(piece);
            }
        } catch (IOException e) {
            // The node closed the connection, as expected.
        }
    }

    /** Opens a non-blocking connection with a small receive buffer, for a client that does not read its replies. */
    static SocketChannel connectNonReading(int port) throws IOException {
        SocketChannel client = SocketChannel.open();
        client.setOption(StandardSocketOptions.SO_RCVBUF, 4096);
        client.connect(new InetSocketAddress("127.0.0.1", port));
        client.configureBlocking(false);
        return client;
    }

    /** Repeats a command until the node stops reading (returns true) or closes the connection (returns false). */
    static boolean sendUntilBackpressure(SocketChannel client, String command) throws InterruptedException {
        int times = Math.max(1, (1 << 20) / command.length());
        ByteBuffer commands = ByteBuffer.wrap(command.repeat(times).getBytes(StandardCharsets.US_ASCII));
        long taken = 0;
        long takenAt = System.nanoTime();
        try {
            while (System.nanoTime() - takenAt < TimeUnit.SECONDS.toNanos(2)) {
                int now = client.write(commands);
                if (now > 0) {
                    taken += now;
                    takenAt = System.nanoTime();
                } else {
                    Thread.sleep(1); // the socket buffers are full
                }
                if (!commands.hasRemaining()) {
                    commands.clear();
                }
                if (taken > GIGABYTE / 2) {
                    throw new AssertionError("the node never stops reading");
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
