package dev.huck.transport.redcon.io;

import dev.huck.raft.api.Options;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's socket, independent of the protocol. Controls when the socket is read, its idle timeout, and how it is
 * closed.
 */
public final class ClientSocket {
    private static final Logger log = LoggerFactory.getLogger(ClientSocket.class);
    private static final AttributeKey<ClientSocket> KEY = AttributeKey.valueOf(ClientSocket.class, "client");

    /** How long a stopping node waits for a client to close its side, which most clients do at once. */
    private static final long CLOSE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final SocketChannel channel;
    private final String remote;
    private final int clusterPortIndex;
    private final ClientOutputBuffer outbox;
    /** Used only on the event loop. */
    private BooleanSupplier busy = () -> false;

    private volatile long active = System.nanoTime();

    /**
     * Wraps an accepted connection and starts its idle timeout. Call only on the event loop.
     *
     * @param budget the memory budget for the unread replies of all clients
     */
    public ClientSocket(SocketChannel channel, Options options, ClientOutputMemoryBudget budget) {
        this.channel = channel;
        this.remote = formatAddress(channel.remoteAddress());
        InetSocketAddress local = options.clusterPort() == 0 ? null : channel.localAddress();
        int index = local == null ? -1 : local.getPort() - options.clusterPort();
        this.clusterPortIndex = index >= 0 && index < options.clusterPortCount() ? index : -1;
        this.outbox = new ClientOutputBuffer(this, channel, options.maxOutputBytes(), budget);
        channel.attr(KEY).set(this);
        long idle = options.idleTimeout().toNanos();
        if (idle > 0) {
            watchIdle(idle);
        }
    }

    /** Returns the client socket of a channel; null if the channel belongs to a peer, or is not identified yet. */
    public static @Nullable ClientSocket of(Channel channel) {
        return channel.attr(KEY).get();
    }

    public static String formatAddress(@Nullable InetSocketAddress address) {
        return address == null ? "?" : NetUtil.toSocketAddressString(address);
    }

    public Channel channel() {
        return channel;
    }

    public String remote() {
        return remote;
    }

    /** See {@link dev.huck.raft.api.spi.ClientConnection#clusterPortIndex}. */
    public int clusterPortIndex() {
        return clusterPortIndex;
    }

    public String local() {
        return formatAddress(channel.localAddress());
    }

    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Whether Netty's write buffer can take more bytes. May be called from any thread. */
    public boolean isWritable() {
        return channel.isWritable();
    }

    /** Resumes sending if the channel has become writable again. */
    public void writabilityChanged() {
        if (channel.isWritable()) {
            outbox.drain();
        }
    }

    public ClientOutputBuffer outbox() {
        return outbox;
    }

    /**
     * Sets a condition under which the client does not count as idle, although it neither sends nor receives anything.
     * Call only on the event loop.
     */
    public void busyWhile(BooleanSupplier condition) {
        busy = condition;
    }

    /** Records that the client has sent or received data, which restarts the idle timeout. */
    public void markActive() {
        active = System.nanoTime();
    }

    /** When the client last sent or received data. May be called from any thread. */
    public long activeNanos() {
        return active;
    }

    private void watchIdle(long limit) {
        long left = busy.getAsBoolean() ? limit : active + limit - System.nanoTime();
        if (left <= 0) {
            log.debug("closing client {}: idle for too long", remote);
            channel.close();
        } else {
            ChannelTimers.schedule(channel, () -> watchIdle(limit), left, TimeUnit.NANOSECONDS);
        }
    }

    /** Starts or stops reading. Call only on the event loop. */
    public void setReading(boolean value) {
        // A half-closed connection has nothing more to read.
        if (!channel.isInputShutdown()) {
            channel.config().setAutoRead(value);
        }
    }

    /** Sends a push message between two batches of replies. May be called from any thread. */
    public void push(ByteBuf message) {
        runOnEventLoop(() -> {
            outbox.drain();
            channel.writeAndFlush(message);
        });
    }

    /**
     * Sets the TCP user timeout, after which a connection with unacknowledged data is closed. Only Netty's epoll
     * transport supports that. May be called from any thread.
     */
    public void closeUnconfirmedAfter(Duration limit) {
        if (channel instanceof EpollSocketChannel) {
            runOnEventLoop(() -> {
                if (channel.isOpen()) {
                    channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, (int) limit.toMillis());
                }
            });
        }
    }

    /** Closes the connection immediately; unsent data is lost. May be called from any thread. */
    public void kill() {
        channel.close();
    }

    /**
     * Closes the connection after sending the pending output. Further input is read and discarded for a moment, because
     * the operating system would otherwise reset the connection. Client libraries report a reset as an error, but
     * reconnect after an orderly close. May be called from any thread.
     */
    public void closeWhenSent() {
        runOnEventLoop(() -> {
            outbox.drain();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
                setReading(true);
                LingeringClose.shutdownOutput(channel);
                closeWhenClientCloses(System.nanoTime());
            });
        });
    }

    private void closeWhenClientCloses(long since) {
        if (!channel.isOpen() || channel.isInputShutdown() || System.nanoTime() - since > CLOSE_WAIT_NANOS) {
            channel.close();
        } else {
            channel.eventLoop().schedule(() -> closeWhenClientCloses(since), 5, TimeUnit.MILLISECONDS);
        }
    }

    /** Sends the pending output, then closes the connection as {@link LingeringClose} does. Call only on the event loop. */
    public void closeLingering() {
        outbox.drain();
        LingeringClose.sendAndClose(channel, Unpooled.EMPTY_BUFFER);
    }

    /** Runs a task on the event loop; immediately if called on the event loop. */
    public void runOnEventLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            runLater(task);
        }
    }

    /** Queues a task on the event loop, to run after the loop's current work. */
    public void runLater(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            outbox.release(); // the transport was closed, including this connection
        }
    }
}
