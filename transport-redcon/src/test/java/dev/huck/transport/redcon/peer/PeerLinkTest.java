package dev.huck.transport.redcon.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.raft.api.spi.Lane;
import dev.huck.transport.redcon.RawSocketClient;
import dev.huck.transport.redcon.TransportFixture;
import dev.huck.transport.redcon.io.IoThreads;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("ci")
class PeerLinkTest {
    private TransportFixture sender;
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @BeforeEach
    void open() throws IOException {
        sender = new TransportFixture();
        logged.start();
        logger().addAppender(logged);
    }

    @AfterEach
    void close() throws IOException {
        sender.close();
        logger().detachAppender(logged);
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(PeerLink.class);
    }

    @Test
    void framesOfALaneArriveInOrder() throws Exception {
        try (TransportFixture receiver = new TransportFixture()) {
            for (int i = 0; i < 10_000; i++) {
                send(receiver, Lane.APPEND, numbered(i, i % 100 == 0 ? 40_000 : 40));
            }
            for (int i = 0; i < 10_000; i++) {
                assertArrayEquals(numbered(i, i % 100 == 0 ? 40_000 : 40), next(receiver), "frame " + i);
            }
        }
    }

    @Test
    void largeFrameArrivesComplete() throws Exception {
        try (TransportFixture receiver = new TransportFixture()) {
            byte[] frame = numbered(7, 70_000_000);
            send(receiver, Lane.APPEND, frame);
            assertArrayEquals(frame, next(receiver));
        }
    }

    @Test
    void heartbeatDoesNotWaitForALargeFrame() throws Exception {
        try (TransportFixture receiver = new TransportFixture()) {
            send(receiver, Lane.CONTROL, bytes("first"));
            assertEquals("first", text(next(receiver)));
            // Block the large frame, which might otherwise arrive before this thread has sent the heartbeat.
            CountDownLatch read = new CountDownLatch(1);
            receiver.engine.largeFrameGate = read;
            send(receiver, Lane.APPEND, new byte[70_000_000]);
            send(receiver, Lane.CONTROL, bytes("heartbeat"));
            assertEquals(9, next(receiver).length);
            read.countDown();
            assertEquals(70_000_000, next(receiver).length);
        }
    }

    @Test
    void emptyFrameArrives() throws Exception {
        try (TransportFixture receiver = new TransportFixture()) {
            send(receiver, Lane.CONTROL, new byte[0]);
            assertEquals(0, next(receiver).length);
        }
    }

    @Test
    void eachDirectionHasItsOwnLink() throws Exception {
        try (TransportFixture other = new TransportFixture()) {
            send(other, Lane.CONTROL, bytes("there"));
            assertEquals("there", text(next(other)));
            other.transport.send(sender.transport.address(), Lane.CONTROL, bytes("back"));
            assertEquals("back", text(next(sender)));
        }
    }

    @Test
    void peerHostNamesAreResolved() throws Exception {
        try (TransportFixture receiver = new TransportFixture()) {
            String address = receiver.transport.address().replace("127.0.0.1", "localhost");
            sender.transport.send(address, Lane.CONTROL, bytes("hi"));
            assertEquals("hi", text(next(receiver)));
        }
    }

    @Test
    void framesArriveAgainAfterThePeerRestarted() throws Exception {
        TransportFixture receiver = new TransportFixture();
        send(receiver, Lane.CONTROL, bytes("before"));
        assertEquals("before", text(next(receiver)));
        String address = receiver.transport.address();
        receiver.close();
        await().until(() -> {
            sender.transport.send(address, Lane.CONTROL, bytes("lost"));
            return logged(Level.WARN) == 1;
        });
        try (TransportFixture again =
                new TransportFixture(TransportFixture.options().address(address), true)) {
            await().until(
                            () -> {
                                sender.transport.send(address, Lane.CONTROL, bytes("after"));
                                byte[] frame = again.engine.frames
                                        .poll(); // a frame from the outage may have been queued for the new connection
                                return frame != null && text(frame).equals("after");
                            });
            await().until(() -> logged(Level.INFO) == 1);
            assertEquals(List.of(Level.WARN, Level.INFO), levels());
        }
    }

    @Test
    void deadPeerIsReportedWithoutSendingAnotherFrame() throws Exception {
        Socket accepted;
        String address;
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + peer.getLocalPort();
            sender.transport.send(address, Lane.CONTROL, bytes("x"));
            accepted = peer.accept();
        }
        try (accepted) {
            accepted.getInputStream().read();
            accepted.getOutputStream().write(PeerProtocol.ACK);
            accepted.shutdownOutput();
            assertEquals(address, sender.engine.unreachable.poll(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void outageIsLoggedOnceHoweverLongItLasts() throws Exception {
        try (Socket deaf = new Socket()) {
            deaf.bind(new InetSocketAddress("127.0.0.1", 0)); // Binding reserves the port without listening on it.
            String nobody = "127.0.0.1:" + deaf.getLocalPort();
            sender.transport.send(nobody, Lane.CONTROL, bytes("x"));
            await().until(() -> logged(Level.WARN) > 0);
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(700);
            while (System.nanoTime() < end) {
                sender.transport.send(nobody, Lane.CONTROL, bytes("x"));
                // The sleep paces the frames like heartbeats, so that several connection attempts occur.
                Thread.sleep(5);
            }
            assertEquals(List.of(Level.WARN), levels());
            assertTrue(logged.list.get(0).getFormattedMessage().startsWith("can't reach peer " + nobody + ": "));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonsense", "no.such.host.invalid:7481"})
    void invalidOrUnresolvableAddressIsLoggedOnce(String address) {
        await().until(() -> {
            sender.transport.send(address, Lane.CONTROL, bytes("x"));
            return logged(Level.WARN) == 1;
        });
    }

    @Test
    void serverThatIsNotAHuckNodeIsLoggedAsSuch() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            sender.transport.send("127.0.0.1:" + other.getLocalPort(), Lane.CONTROL, bytes("x"));
            try (Socket accepted = other.accept()) {
                accepted.getOutputStream().write("-ERR unknown command\r\n".getBytes(US_ASCII));
                await().until(() -> logged(Level.WARN) == 1);
                assertTrue(logged.list.get(0).getFormattedMessage().contains("is not a Huck node"));
            }
        }
    }

    @Test
    void linkIsClosedIfThePeerAcknowledgesNothing() throws Exception {
        IoThreads threads = IoThreads.openForLinks();
        HostResolver resolver = new HostResolver();
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            long silence = TimeUnit.MILLISECONDS.toNanos(200);
            PeerLink link = new PeerLink(
                    "127.0.0.1:" + other.getLocalPort(),
                    threads.group().next(),
                    threads.client(),
                    null,
                    resolver,
                    silence,
                    true,
                    PeerHandshakeSettings.PLAIN,
                    () -> {});
            link.send(Lane.CONTROL, OutboundFrame.of(bytes("x")));
            try (Socket accepted = other.accept()) {
                await().until(() -> {
                    link.send(Lane.CONTROL, OutboundFrame.of(bytes("x")));
                    return logged(Level.WARN) == 1;
                });
                assertTrue(logged.list.get(0).getFormattedMessage().contains("acknowledges nothing"));
                accepted.setSoTimeout(30_000);
                accepted.getInputStream().readAllBytes(); // This read returns because the link was closed.
            }
        } finally {
            resolver.close();
            threads.group().shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void entriesOvertakeQueuedSnapshotChunks() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            other.setReceiveBufferSize(4096);
            String address = "127.0.0.1:" + other.getLocalPort();
            byte[] piece = new byte[1 << 20];
            for (int i = 0; i < 12; i++) {
                sender.transport.send(address, Lane.SNAPSHOT, piece);
            }
            try (Socket accepted = other.accept()) {
                DataInputStream in = new DataInputStream(accepted.getInputStream());
                in.readInt(); // the greeting shows that the link is connected and sending
                sender.transport.send(address, Lane.APPEND, new byte[2]);
                List<Integer> lengths = new ArrayList<>();
                for (int i = 0; i < 13; i++) {
                    lengths.add(in.readInt());
                    in.readNBytes(lengths.get(i));
                }
                assertTrue(lengths.indexOf(2) < 12, "entries before the last of the snapshot: " + lengths);
            }
        }
    }

    /** Otherwise a node that is processing a large command would miss heartbeats, and start an election. */
    @Test
    void slowLargeFrameDelaysNeitherControlFramesNorClients() throws Exception {
        try (TransportFixture receiver = new TransportFixture()) {
            CountDownLatch read = new CountDownLatch(1);
            receiver.engine.largeFrameGate = read;
            byte[] longFrame = numbered(1, LargeMessageExecutor.LARGE_BYTES + 1);
            send(receiver, Lane.APPEND, longFrame);
            send(receiver, Lane.APPEND, numbered(2, 40));
            assertTrue(receiver.engine.largeFrameArrived.await(30, TimeUnit.SECONDS));
            send(receiver, Lane.CONTROL, numbered(3, 50));
            assertArrayEquals(numbered(3, 50), next(receiver));
            assertEquals("+PONG", receiver.connect().send("PING\r\n").line());
            read.countDown();
            assertArrayEquals(longFrame, next(receiver));
            assertArrayEquals(numbered(2, 40), next(receiver));
        }
    }

    @Test
    void fullLaneDropsFramesWithoutAffectingOtherLanes() {
        PeerSendQueue queue = new PeerSendQueue();
        byte[] half = new byte[(int) (PeerSendQueue.limit(Lane.SNAPSHOT) / 2)];
        assertTrue(queue.offer(Lane.SNAPSHOT, OutboundFrame.of(half)));
        assertTrue(queue.offer(Lane.SNAPSHOT, OutboundFrame.of(half)));
        assertTrue(!queue.offer(Lane.SNAPSHOT, OutboundFrame.of(new byte[1])));
        assertTrue(queue.offer(Lane.CONTROL, OutboundFrame.of(new byte[1])));
        assertEquals(1, queue.poll().remaining());
        queue.poll();
        assertTrue(queue.offer(Lane.SNAPSHOT, OutboundFrame.of(half)));
        queue.clear();
        assertNull(queue.poll());
    }

    @Test
    void emptyLaneAcceptsAFrameLargerThanItsLimit() {
        PeerSendQueue queue = new PeerSendQueue();
        assertTrue(queue.offer(Lane.CONTROL, OutboundFrame.of(new byte[(int) PeerSendQueue.limit(Lane.CONTROL) + 1])));
        assertTrue(!queue.offer(Lane.CONTROL, OutboundFrame.of(new byte[1])));
    }

    @Test
    void largeAnnouncedFrameIsAcceptedAndAnInvalidLengthClosesTheLink() throws Exception {
        String greeting = "\u00f5HK\u0001";
        RawSocketClient patient = sender.connect().send(greeting + "\u0007\0\0\0x");
        assertEquals(
                "",
                sender.connect().send(greeting + "\u007f\u00ff\u00ff\u00ffx").readToEnd());
        assertEquals(
                "",
                sender.connect().send(greeting + "\u00ff\u00ff\u00ff\u00ffx").readToEnd());
        assertEquals("\u0006", patient.read(1), "a partial frame must be acknowledged");
    }

    @Test
    void unsupportedLinkVersionIsRefused() throws IOException {
        assertEquals(
                "-ERR a peer uses version 4 of the link, which this node doesn't support\r\n",
                sender.connect().send("\u00f5HK\u0004\0\0\0\1x").readToEnd());
    }

    @Test
    void greetingMayArriveByteByByte() throws Exception {
        RawSocketClient wire = sender.connect();
        for (String piece : "\u00f5HK\u0001\0\0\0\2hi".split("")) {
            wire.send(piece);
        }
        assertEquals("hi", text(next(sender)));
    }

    @Test
    void partialMatchOfTheGreetingIsTreatedAsAClient() throws IOException {
        assertTrue(sender.exchange("\u00f5HELLO\r\n").startsWith("-ERR unknown command"));
    }

    /** Repeated, because the frame is at risk only if the link's thread wakes up after it has been told to stop. */
    @RepeatedTest(value = 200, failureThreshold = 1)
    void closeSendsTheQueuedFrames() throws Exception {
        try (TransportFixture receiver = new TransportFixture()) {
            send(receiver, Lane.CONTROL, bytes("first"));
            next(receiver);
            send(receiver, Lane.CONTROL, bytes("last"));
            sender.transport.close();
            assertEquals("last", text(next(receiver)));
        }
    }

    private void send(TransportFixture to, Lane lane, byte[] frame) {
        sender.transport.send(to.transport.address(), lane, frame);
    }

    private static byte[] next(TransportFixture at) throws InterruptedException {
        byte[] frame = at.engine.frames.poll(30, TimeUnit.SECONDS);
        if (frame == null) {
            throw new AssertionError("no frame has come");
        }
        return frame;
    }

    private static byte[] numbered(int number, int length) {
        return ByteBuffer.allocate(length).putInt(number).array();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, US_ASCII);
    }

    private List<Level> levels() {
        synchronized (logged) { // the appender holds the same lock while it adds an event
            return logged.list.stream().map(ILoggingEvent::getLevel).toList();
        }
    }

    private long logged(Level level) {
        return levels().stream().filter(level::equals).count();
    }
}
