package dev.huck.bench.load;

import dev.huck.bench.load.protocol.RespSetGetProtocol;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A group of client connections that stay idle, never read their replies, or subscribe to a channel. Used by one
 * thread.
 */
public final class PassiveClients implements Closeable {
    private static final int RECEIVE_BUFFER_BYTES = 4 << 10;
    private static final long RECEIVE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String target;
    private final List<SocketChannel> channels = new ArrayList<>();
    private final ByteBuffer in = ByteBuffer.allocateDirect(1 << 20);
    private int messageBytes;

    /** Publishes one message. */
    public interface MessagePublisher {
        void send() throws IOException;
    }

    /**
     * Creates a group without connections.
     *
     * @param target host:port of the server
     */
    public PassiveClients(String target) {
        this.target = target;
    }

    /** Opens connections that send nothing. */
    public void connect(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            channels.add(SocketChannel.open(LoadConnection.address(target)));
        }
    }

    /** Opens connections that send the start of a request and then stall. */
    public void connect(int count, String partialRequest) throws IOException {
        int first = channels.size();
        connect(count);
        for (SocketChannel each : channels.subList(first, channels.size())) {
            each.write(ByteBuffer.wrap(partialRequest.getBytes(StandardCharsets.US_ASCII)));
        }
    }

    /** Opens connections that each request a large value many times and never read the replies. */
    public void connectNonReading(int count, int requestCount, int bytes) throws IOException {
        OneShotClient.call(target, "SET", "long", "x".repeat(bytes));
        String request =
                new String(RespSetGetProtocol.encode("GET", "long"), StandardCharsets.US_ASCII).repeat(requestCount);
        for (int i = 0; i < count; i++) {
            SocketChannel channel = SocketChannel.open();
            channels.add(channel);
            // A small receive buffer makes the unread replies pile up in the server instead of the client.
            channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
            channel.connect(LoadConnection.address(target));
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
        }
    }

    /** Opens connections that subscribe to a channel, and waits for the confirmations. */
    public void subscribe(int count, String channel) throws IOException {
        connect(count);
        byte[] request = RespSetGetProtocol.encode("SUBSCRIBE", channel);
        int length = ("*3\r\n$9\r\nsubscribe\r\n$" + channel.length() + "\r\n" + channel + "\r\n:1\r\n").length();
        for (SocketChannel each : channels) {
            each.write(ByteBuffer.wrap(request));
            ByteBuffer reply = ByteBuffer.allocate(length);
            while (reply.hasRemaining() && each.read(reply) >= 0) {
                // The confirmation may arrive in several pieces.
            }
        }
    }

    /** Publishes a message of this many bytes. */
    public void publish(String channel, int bytes) throws IOException {
        OneShotClient.call(target, "PUBLISH", channel, "x".repeat(bytes));
        messageBytes =
                ("*3\r\n$7\r\nmessage\r\n$" + channel.length() + "\r\n" + channel + "\r\n$" + bytes + "\r\n").length()
                        + bytes
                        + 2;
    }

    /**
     * Publishes messages and reads them on all subscribed connections.
     *
     * @param count the number of messages
     * @param publication publishes one message to this group's channel, after any other messages
     * @return the fraction of the expected bytes that arrived; 1 if all arrived
     */
    public double receive(int count, MessagePublisher publication) throws IOException {
        long received = 0;
        try (Selector selector = Selector.open()) {
            for (SocketChannel each : channels) {
                each.configureBlocking(false);
                each.register(selector, SelectionKey.OP_READ);
            }
            for (int i = 0; i < count; i++) {
                publication.send();
                received += read(selector, 0);
            }
            long all = (long) count * messageBytes * channels.size();
            long end = System.nanoTime() + RECEIVE_TIMEOUT_NANOS;
            while (received < all && System.nanoTime() - end < 0) {
                received += read(selector, 100);
            }
            return (double) received / all;
        }
    }

    private long read(Selector selector, long millis) throws IOException {
        long[] bytes = new long[1];
        if (millis == 0) {
            selector.selectNow();
        } else {
            selector.select(millis);
        }
        for (SelectionKey key : selector.selectedKeys()) {
            in.clear();
            int length = ((SocketChannel) key.channel()).read(in);
            if (length < 0) {
                throw new IOException(target + " has closed the connection of a subscriber that reads");
            }
            bytes[0] += length;
        }
        selector.selectedKeys().clear();
        return bytes[0];
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel each : channels) {
            each.close();
        }
    }
}
