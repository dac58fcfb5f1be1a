package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.transport.redcon.io.TcpKeepAlive;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the TCP keepalive timer of connections in the kernel's table {@code /proc/net/tcp}. */
class TcpKeepAliveTest {
    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

    /** The value in the column {@code tr} which means that the keepalive timer is running. */
    private static final String KEEPALIVE_TIMER = "02";

    private static final int TICKS_PER_SECOND = 100;

    @BeforeEach
    void needsTheSystemsTables() {
        assumeTrue(Files.isReadable(TABLES.get(0)), "the system has no table of its connections");
    }

    @Test
    void idleClientIsProbedWithinFiveMinutes() throws IOException {
        try (TransportFixture served = new TransportFixture()) {
            RawSocketClient client = served.connect();
            client.ask("PING\r\n", 7);
            assertKeepAliveTimer(client.socket.getPort(), client.socket.getLocalPort());
        }
    }

    @Test
    void keepAliveAlsoWorksWithNioChannels() throws Exception {
        MultiThreadIoEventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel channel = new Bootstrap()
                    .group(threads)
                    .channel(NioSocketChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            TcpKeepAlive.enable(channel);
            assertKeepAliveTimer(((InetSocketAddress) channel.localAddress()).getPort(), server.getLocalPort());
        } finally {
            threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    /**
     * Retries, because the retransmission timer runs until the reply is acknowledged, and the table may lack lines if
     * it changes while it is read.
     */
    private static void assertKeepAliveTimer(int own, int others) {
        await().pollDelay(Duration.ZERO)
                .ignoreException(NoSuchElementException.class)
                .untilAsserted(() -> {
                    String[] timer = timer(own, others).split(":", 2);
                    assertEquals(KEEPALIVE_TIMER, timer[0]);
                    long seconds = Long.parseLong(timer[1], 16) / TICKS_PER_SECOND;
                    assertTrue(seconds > 200 && seconds <= TcpKeepAlive.IDLE_SECONDS, seconds + " s");
                });
    }

    private static String timer(int own, int others) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path table : TABLES) {
            if (Files.isReadable(table)) {
                lines.addAll(Files.readAllLines(table));
            }
        }
        String ends = String.format(".*:%04X [0-9A-F]+:%04X .*", own, others);
        String line =
                lines.stream().filter(each -> each.matches(ends)).findFirst().orElseThrow();
        return line.strip().split("\\s+")[5];
    }
}
