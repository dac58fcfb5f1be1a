package dev.huck.bench.load;

import dev.huck.bench.load.protocol.Errors;
import dev.huck.bench.load.protocol.Language;
import dev.huck.bench.load.protocol.Replies;
import dev.huck.raft.api.internal.HostPort;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** The load generator's connection to a server, with the scheduled start times of its pending operations. */
final class Connection implements Closeable {
    private final String target;
    private final SocketChannel channel;
    private final @Nullable Tls tls;
    private final Replies replies;
    /** Requests not sent yet. They count as pending, so a full pipeline always fits. */
    private final ByteBuffer out;
    /** The scheduled start times of pending operations, in a ring buffer that starts at {@code first}. */
    private final long[] begins;

    private int first;
    private int open;

    Connection(String target, int pipeline, Language language, Errors errors) throws IOException {
        this.target = target;
        replies = language.replies(errors);
        begins = new long[pipeline];
        out = ByteBuffer.allocateDirect(pipeline * language.longest());
        channel = SocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.connect(address(target));
            tls = Tls.isFor(target) ? new Tls(channel) : null;
        } catch (IOException e) {
            channel.close();
            throw new IOException("can't connect to " + target + ": " + e.getMessage(), e);
        }
    }

    static InetSocketAddress address(String target) {
        String plain = Tls.isFor(target) ? target.substring(Tls.PREFIX.length()) : target;
        HostPort address = HostPort.parse(plain)
                .filter(HostPort::isComplete)
                .orElseThrow(() -> new IllegalArgumentException("'" + target + "' is not host:port"));
        return new InetSocketAddress(address.host(), address.port());
    }

    /** Sends a request and waits for its reply; only before {@link #register}. */
    void call(byte[] bytes) throws IOException {
        ByteBuffer request = ByteBuffer.wrap(bytes);
        while (write(request)) {
            // The channel is still in blocking mode, so this loop does not spin.
        }
        ByteBuffer in = ByteBuffer.allocate(1 << 17);
        while (receive(in) == 0) {
            in.clear();
        }
    }

    /** Switches to non-blocking mode and registers the connection with the selector for reading. */
    void register(Selector selector) throws IOException {
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ, this);
    }

    /** Returns the number of pending operations. */
    int open() {
        return open;
    }

    /** Returns how many more operations fit into the pipeline. */
    int room() {
        return begins.length - open;
    }

    /**
     * Starts an operation, for which the pipeline must have a free slot; {@link #flush} sends the request.
     *
     * @param language the protocol that encodes the request
     * @param begin the operation's scheduled start, from which its latency is measured
     */
    void ask(Language language, long begin) {
        begins[(first + open) % begins.length] = begin;
        open++;
        language.next(out);
    }

    /** Writes as many bytes as the socket accepts, and returns whether any remain unsent. */
    private boolean write(ByteBuffer bytes) throws IOException {
        if (tls != null) {
            return tls.write(channel, bytes);
        }
        channel.write(bytes);
        return bytes.hasRemaining();
    }

    /**
     * Writes as many buffered bytes as the socket accepts; the rest is sent when the selector reports the socket as
     * writable.
     */
    void flush(Selector selector) throws IOException {
        out.flip();
        boolean isLeft = write(out);
        out.compact();
        SelectionKey key = channel.keyFor(selector);
        int interest = !isLeft ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        if (key.interestOps() != interest) {
            key.interestOps(interest);
        }
    }

    /**
     * Reads the available data.
     *
     * @param in buffer to use
     * @return the number of completed replies
     */
    int receive(ByteBuffer in) throws IOException {
        in.clear();
        if ((tls == null ? channel.read(in) : tls.read(channel, in)) < 0) {
            throw new IOException(target + " has closed the connection");
        }
        in.flip();
        return replies.count(in);
    }

    /** Completes the oldest pending operation, and returns its scheduled start. */
    long end() throws IOException {
        if (open == 0) {
            throw new IOException(target + " has sent a reply without a request");
        }
        long begin = begins[first];
        first = (first + 1) % begins.length;
        open--;
        return begin;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
