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
 * The socket at which systemd wants to be told how a service is. Java has none of this kind, but Netty does, which the transport
 * brings. Not used by programs that run elsewhere, where Netty may be missing.
 */
final class NotifySocket implements AutoCloseable {
    private final EventLoopGroup thread;
    private final Channel channel;

    /**
     * Connects to it.
     *
     * @param name a path, or a name that begins with {@code @}
     */
    @SuppressWarnings("deprecation") // Netty 4.1, with which the transport works too, has only this
    NotifySocket(String name) throws Exception {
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

    /** Runs a task again and again, on the thread that also sends. */
    void every(long millis, Runnable task) {
        thread.scheduleAtFixedRate(task, 0, millis, TimeUnit.MILLISECONDS).addListener(future -> {});
    }

    /** Sends assignments, one per line. Any thread; does not wait. */
    void send(String assignments) {
        channel.writeAndFlush(Unpooled.copiedBuffer(assignments, StandardCharsets.UTF_8))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a daemon thread, which ends by itself
    private void stop() {
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** Sends what is still waiting. */
    @Override
    public void close() {
        channel.close().awaitUninterruptibly(1_000);
        stop();
    }
}
