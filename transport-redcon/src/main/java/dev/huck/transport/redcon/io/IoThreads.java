package dev.huck.transport.redcon.io;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The I/O threads, and the kind of channel that they use. There is one thread for every two processors, because the
 * event loop, the log and the state machine need the others. On Linux, Netty's native transport is used if it can be loaded; it
 * takes about a tenth less processor time for short pipelines. Otherwise Java's selectors are used.
 *
 * @param group the threads
 * @param server type of the listening channel
 * @param client creates connecting channels
 */
public record IoThreads(
        EventLoopGroup group,
        Class<? extends ServerSocketChannel> server,
        ChannelFactory<? extends SocketChannel> client) {
    /** The number of Linux's socket state {@code TCP_CLOSE}. */
    private static final int TCP_CLOSE = 7;

    public static IoThreads open() {
        return open(isNetty41());
    }

    /**
     * Creates the threads, with Netty 4.1 or 4.2.
     *
     * @param netty41 whether to use only what Netty 4.1 has; an application's other libraries may require it
     */
    public static IoThreads open(boolean netty41) {
        boolean epoll = Epoll.isAvailable();
        EventLoopGroup group = newGroup("huck-io-", netty41, epoll);
        return epoll
                ? new IoThreads(group, EpollServerSocketChannel.class, EpollSocketChannel::new)
                : new IoThreads(group, NioServerSocketChannel.class, NioSocketChannel::new);
    }

    /** Creates the threads of links to peers, to whose sockets the senders may write themselves. */
    public static IoThreads openForLinks() {
        return new IoThreads(
                newGroup("huck-links-", isNetty41(), false), NioServerSocketChannel.class, SharedSocketChannel::new);
    }

    /** Waits until the threads have run the tasks that they have already been given, or until the timeout expires. */
    public void awaitTasks(long timeoutMillis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        for (EventExecutor loop : group) {
            try {
                loop.submit(() -> {}).awaitUninterruptibly(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The thread has ended, and runs no further task.
            }
        }
    }

    private static EventLoopGroup newGroup(String prefix, boolean netty41, boolean epoll) {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        IoThreadFactory threads = new IoThreadFactory(prefix);
        EventLoopGroup group = netty41 ? Netty41.group(epoll, count, threads) : Netty42.group(epoll, count, threads);
        threads.serve(group);
        return group;
    }

    private static boolean isNetty41() {
        try {
            Class.forName("io.netty.channel.MultiThreadIoEventLoopGroup", false, IoThreads.class.getClassLoader());
            return false;
        } catch (ClassNotFoundException e) {
            return true;
        }
    }

    /** Creates event loop groups with Netty 4.2. A separate class, because Netty 4.1 lacks the classes that it uses. */
    private static final class Netty42 {
        static EventLoopGroup group(boolean epoll, int count, ThreadFactory threads) {
            return new MultiThreadIoEventLoopGroup(
                    count, threads, epoll ? RetainingEpollHandler.newFactory() : NioIoHandler.newFactory());
        }
    }

    private static final class Netty41 {
        @SuppressWarnings("deprecation") // deprecated in 4.2
        static EventLoopGroup group(boolean epoll, int count, ThreadFactory threads) {
            // For a conditional expression, javac 25 writes the common superclass, which only Netty 4.2 has, into the
            // class file.
            if (epoll) {
                return new EpollEventLoopGroup(count, threads);
            }
            return new NioEventLoopGroup(count, threads);
        }
    }

    /**
     * Whether the operating system has closed a connection. Netty's native channels do not report this after the client
     * has half closed.
     */
    public static boolean isClosedByKernel(Channel channel) {
        return channel instanceof EpollSocketChannel socket
                && socket.isOpen()
                && socket.tcpInfo().state() == TCP_CLOSE;
    }
}
