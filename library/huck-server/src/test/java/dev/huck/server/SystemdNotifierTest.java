package dev.huck.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the notifications for systemd, with a socket that the test opens itself. */
@Tag("ci")
class SystemdNotifierTest {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    @TempDir
    Path folder;

    private final BlockingQueue<String> notifications = new LinkedBlockingQueue<>();
    private EventLoopGroup thread;

    @BeforeEach
    @SuppressWarnings("deprecation") // as in SystemdNotifySocket
    void needsEpoll() {
        if (!Epoll.isAvailable()) {
            System.out.println("SKIPPED SystemdNotifierTest: Netty's epoll is not available here");
        }
        Assumptions.assumeTrue(Epoll.isAvailable());
        thread = new EpollEventLoopGroup(1);
    }

    @AfterEach
    void close() {
        if (thread != null) {
            thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private Map<String, String> listen(String name) throws InterruptedException {
        Channel bound = new Bootstrap()
                .group(thread)
                .channel(EpollDomainDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
                        notifications.add(packet.content().toString(UTF_8));
                    }
                })
                .bind(new DomainSocketAddress(name.replaceFirst("^@", "\0")))
                .sync()
                .channel();
        assertTrue(bound.isActive());
        return Map.of("NOTIFY_SOCKET", name);
    }

    private String next() throws InterruptedException {
        String next = notifications.poll(10, TimeUnit.SECONDS);
        return next == null ? "nothing" : next;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "@"})
    void nodeNotifiesReadyOnceItServesAndStoppingOnShutdown(String kind) throws Exception {
        Map<String, String> environment = listen(kind + folder.resolve("notify"));
        try (SystemdNotifier systemd = SystemdNotifier.of(environment, POLL_INTERVAL, Duration.ofHours(1));
                Node node = Node.open(
                        Options.builder()
                                .directory(folder.resolve("data"))
                                .address("127.0.0.1:0")
                                .backend("memory")
                                .build(),
                        EmptyMachine::new)) {
            assertEquals("EXTEND_TIMEOUT_USEC=30000000\nSTATUS=reading its log", next());
            systemd.onListening(node);
            String next = next();
            while (!next.contains("READY")) {
                assertTrue(next.matches("(?s).*(reading its log|waits for a leader|leads)"), next);
                next = next();
            }
            assertEquals("READY=1\nSTATUS=" + node.address() + " leads", next);
            systemd.stopping();
            assertEquals("STOPPING=1\nSTATUS=handing over and finishing", next());
        }
        assertNull(notifications.poll());
    }

    @Test
    void nodeWithoutALeaderNotifiesReadyAfterATimeout() throws Exception {
        Map<String, String> environment = listen(folder.resolve("notify").toString());
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SystemdNotifier systemd = SystemdNotifier.of(environment, POLL_INTERVAL, Duration.ofMillis(50));
                Node node = Node.open(
                        Options.builder()
                                .directory(folder.resolve("data"))
                                .address("127.0.0.1:0")
                                .backend("memory")
                                .join("127.0.0.1:" + silent.getLocalPort())
                                .build(),
                        EmptyMachine::new)) {
            systemd.onListening(node);
            String next = next();
            while (!next.contains("READY")) {
                next = next();
            }
            assertEquals("READY=1\nSTATUS=" + node.address() + " waits for a leader", next);
        }
    }

    @Test
    void missingSocketDoesNotKeepANodeFromStarting() {
        try (SystemdNotifier systemd = SystemdNotifier.of(Map.of("NOTIFY_SOCKET", folder + "/none"))) {
            systemd.stopping();
        }
        try (SystemdNotifier systemd = SystemdNotifier.of(Map.of())) {
            systemd.stopping();
        }
    }
}
