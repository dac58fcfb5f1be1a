package dev.huck.transport.redcon.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.Lane;
import dev.huck.transport.redcon.io.IoThreads;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the direct writes of a link, whose event loop the tests keep busy. */
class DirectFrameWriterTest {
    /** Linux doubles this size, and so takes a little more than the chunks that a link passes to Netty at once. */
    private static final int SEND_BUFFER_BYTES = 180 << 10;

    private final IoThreads threads = IoThreads.openForLinks();
    private final EventLoop loop = threads.group().next();
    private final HostResolver resolver = new HostResolver();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private ServerSocket server;
    private Socket accepted;
    private DataInputStream in;
    private PeerLink link;

    @BeforeEach
    void connect() throws Exception {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        link = new PeerLink(
                "127.0.0.1:" + server.getLocalPort(),
                loop,
                this::newChannel,
                null,
                resolver,
                TimeUnit.HOURS.toNanos(1),
                false,
                PeerHandshakeSettings.PLAIN,
                () -> {});
        send(0, 10);
        accepted = server.accept();
        accepted.setSoTimeout(20_000);
        in = new DataInputStream(accepted.getInputStream());
        in.readFully(new byte[PeerProtocol.GREETING_LENGTH]);
        expect(0, 10);
    }

    private SocketChannel newChannel() {
        SocketChannel channel = threads.client().newChannel();
        channel.config().setSendBufferSize(SEND_BUFFER_BYTES);
        return channel;
    }

    @AfterEach
    void close() throws IOException {
        resumed.complete(true);
        link.close();
        accepted.close();
        server.close();
        resolver.close();
        threads.group().shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** Blocks the event loop after it has written a frame, which allows the direct writes. */
    private void blockLoop() {
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        loop.execute(() -> {
            blocked.complete(true);
            resumed.join();
        });
        blocked.join();
    }

    @Test
    void idleLinkNeedsNoEventLoop() throws Exception {
        blockLoop();
        send(1, 100);
        expect(1, 100);
    }

    @Test
    void frameDoesNotOvertakeALongFrameThatWaitsForTheEventLoop() throws Exception {
        blockLoop();
        send(1, DirectFrameWriter.MAX_FRAME_BYTES + 1);
        send(2, 100);
        resumed.complete(true);
        expect(1, DirectFrameWriter.MAX_FRAME_BYTES + 1);
        expect(2, 100);
    }

    @Test
    void eventLoopCompletesTheFrameThatAFullSocketHasCut() throws Exception {
        blockLoop();
        for (int i = 1; i <= 100; i++) {
            send(i, 200_001);
        }
        resumed.complete(true);
        for (int i = 1; i <= 100; i++) {
            expect(i, 200_001);
        }
    }

    /** The event loop has taken every frame from the queue, but Netty still holds the end of the last one. */
    @Test
    void frameDoesNotOvertakeBytesThatTheSocketHasNotTaken() throws Exception {
        int frames = 400;
        for (int i = 1; i <= frames; i++) {
            send(i, 30_001);
            loop.submit(() -> {}).sync();
            if (i % 4 == 0) {
                expect(i / 4, 30_001);
            }
        }
        for (int i = frames / 4 + 1; i <= frames; i++) {
            expect(i, 30_001);
        }
    }

    /** While Netty flushes the first chunks of a long frame, it asks for the rest, of which the socket takes only a part. */
    @ParameterizedTest
    @ValueSource(ints = {400, 450, 500, 550, 600})
    void shortFrameStaysOutOfALongFrameThatFillsTheSocket(int kibibytes) throws Exception {
        int length = kibibytes << 10;
        send(1, length);
        blockLoop();
        assertEquals(length, in.readInt());
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.write(in.readNBytes(in.available()));
        send(2, 40);
        resumed.complete(true);
        frame.write(in.readNBytes(length - frame.size()));
        assertArrayEquals(content(1, length), frame.toByteArray());
        expect(2, 40);
    }

    private void send(int number, int length) {
        link.send(Lane.APPEND, OutboundFrame.of(content(number, length)));
    }

    private void expect(int number, int length) throws IOException {
        assertEquals(length, in.readInt(), "the length of frame " + number);
        assertArrayEquals(content(number, length), in.readNBytes(length), "frame " + number);
    }

    private static byte[] content(int number, int length) {
        byte[] bytes = new byte[length];
        new Random(number).nextBytes(bytes);
        return bytes;
    }
}
