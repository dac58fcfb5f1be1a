package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.transport.redcon.io.IoThreads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransportStartupTest {

    @Test
    void providerIsFoundByName() {
        assertInstanceOf(
                RedconProvider.class, Providers.choose(TransportProvider.class, TransportProvider::name, "redcon"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ioThreadsWorkWithTheApisOfNetty41AndNetty42(boolean netty41) throws Exception {
        IoThreads threads = IoThreads.open(netty41);
        try {
            Channel port = new ServerBootstrap()
                    .group(threads.group())
                    .channel(threads.server())
                    .childHandler(new ChannelInboundHandlerAdapter() {
                        @Override
                        public boolean isSharable() {
                            return true;
                        }

                        @Override
                        public void channelRead(ChannelHandlerContext context, Object message) {
                            context.writeAndFlush(message);
                        }
                    })
                    .bind("127.0.0.1", 0)
                    .sync()
                    .channel();
            int number = ((InetSocketAddress) port.localAddress()).getPort();
            try (RawSocketClient client = new RawSocketClient("127.0.0.1:" + number)) {
                assertEquals("hello", client.ask("hello", 5));
            }
        } finally {
            threads.group().shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    /** Only one class may use the API of Netty 4.2, and that class is not loaded under Netty 4.1. */
    @Test
    void onlyOneClassDependsOnNetty42() throws Exception {
        Path classes = Path.of(RedconProvider.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .resolve("dev/huck/transport/redcon");
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String constants = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (constants.contains("RECVBUF_ALLOCATOR") || constants.contains("io/netty/channel/MultiThreadIo")) {
                    found.add(file.getFileName().toString());
                }
            }
        }
        assertEquals(List.of("IoThreads$Netty42.class"), found);
    }

    @Test
    void errorNamesAPortThatIsInUse() throws IOException {
        try (TransportFixture served = new TransportFixture()) {
            String address = served.transport.address();
            IOException failed = assertThrows(
                    IOException.class,
                    () -> new RedconProvider()
                            .open(Options.builder().address(address).build()));
            assertEquals(
                    "can't listen on " + address + ": address already in use",
                    String.valueOf(failed.getMessage()).toLowerCase(Locale.ROOT));
        }
    }

    @Test
    void malformedAddressIsRejected() {
        HuckException refused = assertThrows(
                HuckException.StartFailed.class,
                () -> new RedconProvider()
                        .open(Options.builder().address("here").build()));
        assertEquals("ERR invalid address 'here': expected host:port, [ipv6]:port or port", refused.getMessage());
    }

    @Test
    void addressWithoutHostBindsLoopbackAndPortZeroPicksAFreePort() throws IOException {
        try (Transport transport =
                new RedconProvider().open(Options.builder().address(":0").build())) {
            assertTrue(transport.address().matches("127\\.0\\.0\\.1:[1-9][0-9]+"), transport.address());
        }
    }

    @Test
    void clientThatConnectsBeforeStartIsServedAfterStart() throws IOException {
        try (FakeEngine engine = new FakeEngine(true);
                Transport transport =
                        new RedconProvider().open(TransportFixture.options().build());
                RawSocketClient early = new RawSocketClient(transport.address())) {
            early.send("PING\r\n");
            transport.start(engine);
            assertEquals("+PONG\r\n", early.read(7));
        }
    }

    @Test
    void closeIsIdempotentAndFreesThePort() throws IOException {
        TransportFixture served = new TransportFixture();
        String address = served.transport.address();
        served.close();
        served.transport.close();
        new RedconProvider().open(Options.builder().address(address).build()).close();
    }
}
