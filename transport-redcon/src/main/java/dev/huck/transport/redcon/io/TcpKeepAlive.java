package dev.huck.transport.redcon.io;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/**
 * Enables TCP keepalive, so that clients that have vanished do not keep their connection slots forever. Uses Redis's
 * times: the first probe after five minutes, and the connection is closed within another five.
 */
public final class TcpKeepAlive {
    public static final int IDLE_SECONDS = 300;
    private static final int PROBES = 3;

    private TcpKeepAlive() {}

    public static void enable(Channel channel) {
        ChannelConfig config = channel.config();
        boolean epoll = channel instanceof EpollSocketChannel;
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPIDLE : NioKeepAliveOptions.IDLE, IDLE_SECONDS);
        config.setOption(
                epoll ? EpollChannelOption.TCP_KEEPINTVL : NioKeepAliveOptions.INTERVAL, IDLE_SECONDS / PROBES);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPCNT : NioKeepAliveOptions.COUNT, PROBES);
    }

    /**
     * The keepalive options for Java's selectors. If they are unavailable, the operating system uses its default times.
     */
    private static final class NioKeepAliveOptions {
        static final ChannelOption<Integer> IDLE = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE);
        static final ChannelOption<Integer> INTERVAL = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL);
        static final ChannelOption<Integer> COUNT = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT);
    }
}
