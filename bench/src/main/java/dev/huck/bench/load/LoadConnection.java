package dev.huck.bench.load;

import dev.huck.bench.load.protocol.ErrorReplyCounter;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.ProtocolReplyCounter;
import dev.huck.common.HostPort;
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
final class LoadConnection implements Closeable {
    private final String target;
    private final int targetIndex;
    private final SocketChannel channel;
    private final @Nullable TlsClientChannel tls;
    private final ProtocolReplyCounter replies;
    /** Requests not sent yet. They count as pending, so a full pipeline always fits. */
    private final ByteBuffer out;
    /** The scheduled start times of pending operations, in a ring buffer that starts at {@code first}. */
    private final long[] scheduledStarts;

    private int first;
    private int pending;

    LoadConnection(String target, int targetIndex, int pipeline, LoadProtocol protocol, ErrorReplyCounter errors)
            throws IOException {
        this.target = target;
        this.targetIndex = targetIndex;
        replies = protocol.newReplyCounter(errors);
        scheduledStarts = new long[pipeline];
        out = ByteBuffer.allocateDirect(pipeline * protocol.maxRequestBytes());
        channel = SocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.connect(address(target));
            tls = TlsClientChannel.isTlsTarget(target) ? new TlsClientChannel(channel) : null;
        } catch (IOException e) {
            channel.close();
            throw new IOException("can't connect to " + target + ": " + e.getMessage(), e);
        }
    }

    static InetSocketAddress address(String target) {
        String plain =
                TlsClientChannel.isTlsTarget(target) ? target.substring(TlsClientChannel.PREFIX.length()) : target;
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
    int pending() {
        return pending;
    }

    /** Returns how many more operations fit into the pipeline. */
    int freeSlots() {
        return scheduledStarts.length - pending;
    }

    /**
     * Starts an operation, for which the pipeline must have a free slot; {@link #flush} sends the request.
     *
     * @param protocol the protocol that encodes the request
     * @param begin the operation's scheduled start, from which its latency is measured
     */
    void startOperation(LoadProtocol protocol, long begin) {
        scheduledStarts[(first + pending) % scheduledStarts.length] = begin;
        pending++;
        protocol.forTarget(targetIndex).writeNextRequest(out);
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
        boolean hasUnsentBytes = write(out);
        out.compact();
        SelectionKey key = channel.keyFor(selector);
        int interest = !hasUnsentBytes ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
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
    long completeOldest() throws IOException {
        if (pending == 0) {
            throw new IOException(target + " has sent a reply without a request");
        }
        long begin = scheduledStarts[first];
        first = (first + 1) % scheduledStarts.length;
        pending--;
        return begin;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
