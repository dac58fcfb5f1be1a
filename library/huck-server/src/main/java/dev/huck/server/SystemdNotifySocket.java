package dev.huck.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * The Unix datagram socket on which systemd receives a service's status notifications. The JDK has no such socket type,
 * so this class uses Netty, which comes with the transport. The class is loaded only under systemd, because Netty may
 * be missing elsewhere.
 */
final class SystemdNotifySocket implements AutoCloseable {
    private final EventLoopGroup thread;
    private final Channel channel;

    /**
     * Connects to systemd's socket.
     *
     * @param name a path, or an abstract socket name that begins with {@code @}
     */
    @SuppressWarnings(
            "deprecation") // Netty 4.1, which the transport also supports, has only the deprecated event loop group
    SystemdNotifySocket(String name) throws Exception {
        thread = new EpollEventLoopGroup(1, new DefaultThreadFactory("huck-systemd", true));
        try {
            channel = new Bootstrap()
                    .group(thread)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(new DomainSocketAddress(name.startsWith("@") ? "\0" + name.substring(1) : name))
                    .sync()
                    .channel();
        } catch (Exception e) {
            stop();
            throw e;
        }
    }

    /** Runs a task periodically on the socket's thread. */
    void schedulePeriodically(long millis, Runnable task) {
        thread.scheduleAtFixedRate(task, 0, millis, TimeUnit.MILLISECONDS).addListener(future -> {});
    }

    /** Sends {@code NAME=value} assignments, one per line. May be called from any thread; does not block. */
    void send(String assignments) {
        channel.writeAndFlush(Unpooled.copiedBuffer(assignments, StandardCharsets.UTF_8))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the thread is a daemon and ends by itself
    private void stop() {
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** Sends the queued notifications, waiting up to a second, and closes the socket. */
    @Override
    public void close() {
        channel.close().awaitUninterruptibly(1_000);
        stop();
    }
}
