package dev.huck.bench.streams;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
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
 * Reads many HTTP event streams from one node. It uses one thread and does little work, because it shares the
 * processors with the node.
 */
final class EventStreamLoadClients implements Closeable {
    /**
     * A marker that occurs once in each changed value and nowhere else, so that changes can be counted without parsing.
     */
    private static final char MARK = '~';

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final InetSocketAddress node;
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
    private final List<SocketChannel> sockets = new ArrayList<>();
    private final SocketChannel writer;

    private int streamCount;
    /** The number of streams that have received any data. */
    private int startedStreams;

    private int changes;
    /** The number of streams that have received the latest change. */
    private int upToDateStreams;

    /** Whether the node has answered the write that made the latest change. */
    private boolean isAnswered;

    /** The progress of one event stream. */
    private static final class StreamState {
        /**
         * The number of the latest change that this stream has received, or that was made before the stream was opened.
         */
        int seen;

        boolean hasBegun;

        StreamState(int seen) {
            this.seen = seen;
        }
    }

    EventStreamLoadClients(InetSocketAddress node) throws IOException {
        this.node = node;
        this.writer = connect();
        writer.setOption(StandardSocketOptions.TCP_NODELAY, true);
        writer.configureBlocking(false);
        writer.register(selector, SelectionKey.OP_READ);
    }

    private SocketChannel connect() throws IOException {
        SocketChannel socket = SocketChannel.open(node);
        sockets.add(socket);
        return socket;
    }

    private SocketChannel open() throws IOException {
        SocketChannel stream = connect();
        send(stream, "GET /api/keys/audience?stream=true&children=true HTTP/1.1\r\nHost: localhost\r\n\r\n");
        return stream;
    }

    private static void send(SocketChannel to, String text) throws IOException {
        ByteBuffer bytes = StandardCharsets.US_ASCII.encode(text);
        while (bytes.hasRemaining()) {
            to.write(bytes);
        }
    }

    /** Opens event streams, and waits until each has received its first data. */
    void openStreams(int streams) throws IOException {
        for (int i = 0; i < streams; i++) {
            SocketChannel stream = open();
            stream.configureBlocking(false);
            stream.register(selector, SelectionKey.OP_READ, new StreamState(changes));
            streamCount++;
        }
        long end = System.nanoTime() + TIMEOUT_NANOS;
        while (startedStreams < streamCount) {
            read(end, startedStreams + " of " + streamCount + " streams have begun");
        }
    }

    /** Opens an event stream that is never read. */
    void openUnreadStream() throws IOException {
        open();
    }

    /** Writes a key, and returns the nanoseconds until the last stream has received the change. */
    long measureChange() throws IOException {
        upToDateStreams = 0;
        isAnswered = false;
        changes++;
        long begin = System.nanoTime();
        send(
                writer,
                "PUT /api/keys/audience/" + changes + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\n"
                        + "Content-Length: 100\r\n\r\n" + MARK + "x".repeat(99));
        while (upToDateStreams < streamCount || !isAnswered) {
            read(begin + TIMEOUT_NANOS, upToDateStreams + " of " + streamCount + " streams have got change " + changes);
        }
        return System.nanoTime() - begin;
    }

    /** Reads the streams for the given time without making changes. */
    void idle(long nanos) throws IOException {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            selector.select(this::read, Math.max(1, TimeUnit.NANOSECONDS.toMillis(left)));
        }
    }

    private void read(long end, String progress) throws IOException {
        selector.select(this::read, 100);
        if (System.nanoTime() > end) {
            throw new IOException("after a minute, only " + progress);
        }
    }

    private void read(SelectionKey key) {
        buffer.clear();
        int length;
        try {
            length = ((SocketChannel) key.channel()).read(buffer);
        } catch (IOException e) {
            length = -1;
        }
        if (length < 0) {
            throw new IllegalStateException("the node has closed a connection");
        }
        if (!(key.attachment() instanceof StreamState state)) {
            isAnswered = true;
            return;
        }
        if (!state.hasBegun) {
            state.hasBegun = true;
            startedStreams++;
        }
        for (int i = 0; i < length; i++) {
            if (buffer.get(i) == MARK && ++state.seen == changes) {
                upToDateStreams++;
            }
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (SocketChannel socket : sockets) {
            socket.close();
        }
    }
}
