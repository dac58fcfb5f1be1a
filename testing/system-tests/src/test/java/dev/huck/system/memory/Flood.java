package dev.huck.system.memory;

import dev.huck.harness.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Clients that send as much data as a node accepts. */
final class Flood {
    private static final long GIGABYTE = 1L << 30;

    private Flood() {}

    /** Sends a prefix followed by up to a gigabyte of digits, and returns everything that the node replies. */
    static String answer(int port, String begin) throws Exception {
        try (Wire wire = new Wire(port)) {
            Thread sender = new Thread(() -> send(wire, begin), "flood");
            sender.start();
            String answer = wire.rest();
            sender.join();
            return answer;
        }
    }

    private static void send(Wire wire, String begin) {
        String piece = "1".repeat(1 << 20);
        try {
            wire.say(begin);
            for (long sent = 0; sent < GIGABYTE; sent += piece.length()) {
                wire.say(piece);
            }
        } catch (IOException e) {
            // The node closed the connection, as expected.
        }
    }

    /** Opens a non-blocking connection with a small receive buffer, for a client that does not read its replies. */
    static SocketChannel deaf(int port) throws IOException {
        SocketChannel client = SocketChannel.open();
        client.setOption(StandardSocketOptions.SO_RCVBUF, 4096);
        client.connect(new InetSocketAddress("127.0.0.1", port));
        client.configureBlocking(false);
        return client;
    }

    /** Repeats a command until the node stops reading (returns true) or closes the connection (returns false). */
    static boolean isReadNoMore(SocketChannel client, String command) throws InterruptedException {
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
