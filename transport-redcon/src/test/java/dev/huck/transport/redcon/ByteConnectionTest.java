package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import dev.huck.common.HostPort;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.transport.redcon.peer.HostResolver;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the guarantees for a service that speaks a protocol other than RESP, and its isolation from other clients. */
@Tag("ci")
class ByteConnectionTest {
    private static final int MIB = 1 << 20;

    /** The handlers of the connections that were opened, each with its recorded events. */
    private final BlockingQueue<RecordingHandler> handlers = new LinkedBlockingQueue<>();

    private static final class RecordingHandler implements ByteHandler {
        final ByteConnection connection;
        /** The received texts, followed by {@code closed}. */
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        final Semaphore writable = new Semaphore(0);

        volatile Consumer<String> onEvent = event -> {};

        RecordingHandler(ByteConnection connection) {
            this.connection = connection;
        }

        private void recordEvent(String event) {
            Consumer<String> then = onEvent; // Read the callback first: a test that has seen the event may replace it.
            events.add(event);
            then.accept(event);
        }

        @Override
        public void received(ByteBuffer bytes) {
            recordEvent(ISO_8859_1.decode(bytes).toString());
        }

        @Override
        public void writable() {
            writable.release();
        }

        @Override
        public void closed() {
            recordEvent("closed");
        }

        String next() throws InterruptedException {
            return String.valueOf(events.poll(30, TimeUnit.SECONDS));
        }

        void write(String text) {
            connection.write(bytes(text));
        }
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
    }

    private TransportFixture served(Options.Builder options) throws IOException {
        return new TransportFixture(options, true, StubProtocol.of(connection -> {
            RecordingHandler visit = new RecordingHandler(connection);
            handlers.add(visit);
            return visit;
        }));
    }

    private RecordingHandler nextHandler() throws InterruptedException {
        RecordingHandler visit = handlers.poll(30, TimeUnit.SECONDS);
        assertTrue(visit != null, "no connection was opened");
        assertEquals("!", visit.next());
        return visit;
    }

    /** The order must also hold if the connection's own thread is one of the writers. */
    @Test
    void writesFromSeveralThreadsArriveInCallOrder() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            int[] written = {0};
            Runnable write = () -> {
                synchronized (written) {
                    if (written[0] < 100_000) {
                        visit.write(100_000 + written[0]++ + "\n");
                    }
                }
            };
            visit.onEvent = event -> event.chars().forEach(each -> write.run());
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                threads.add(new Thread(() -> {
                    for (int n = 0; n < 25_000; n++) {
                        write.run();
                    }
                }));
            }
            threads.forEach(Thread::start);
            for (int i = 0; i < 2_500; i++) {
                wire.send("0123456789");
            }
            for (int i = 100_000; i < 200_000; i++) {
                assertEquals("" + i, wire.line());
            }
        }
    }

    /** A host whose receive buffer is full accepts no more data, like a host that has lost its network. */
    @Test
    void connectionWithUnacknowledgedDataIsClosedAfterTheTimeout() throws Exception {
        assumeTrue(Epoll.isAvailable(), "only Netty's epoll can do that");
        try (TransportFixture served = served(TransportFixture.options())) {
            served.connect().send("!");
            RecordingHandler visit = nextHandler();
            visit.connection.closeUnconfirmedAfter(Duration.ofSeconds(1));
            visit.write("x".repeat(16 * MIB));
            assertEquals("closed", visit.next());
        }
    }

    @Test
    void concurrentWritesLoseNoBytes() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            for (int thread = 0; thread < 3; thread++) {
                String name = "" + thread;
                new Thread(() -> {
                            for (int i = 0; i < 20_000; i++) {
                                visit.write(name + i + "\n");
                            }
                        })
                        .start();
            }
            int[] next = new int[3];
            for (int i = 0; i < 60_000; i++) {
                String line = wire.line();
                int thread = line.charAt(0) - '0';
                assertEquals("" + thread + next[thread]++, line);
            }
        }
    }

    @Test
    void writeCopiesTheCallersBufferAndLeavesItUnchanged() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            ByteBuffer buffer = bytes("one").asReadOnlyBuffer();
            visit.connection.write(buffer);
            visit.connection.write(buffer);
            byte[] array = {'t', 'w', 'o'};
            visit.connection.write(ByteBuffer.wrap(array));
            array[0] = 0;
            assertEquals("oneonetwo", wire.read(9));
        }
    }

    @Test
    void serviceIsNotifiedWhenItsClientCatchesUp() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            assertTrue(visit.connection.isWritable());
            visit.write("x".repeat(32 * MIB)); // This is more data than the kernel can buffer.
            assertFalse(visit.connection.isWritable());
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
            assertEquals(0, visit.writable.availablePermits());
            assertEquals(32 * MIB, wire.read(32 * MIB).length());
            assertTrue(visit.writable.tryAcquire(30, TimeUnit.SECONDS), "the service was not notified");
            assertTrue(visit.connection.isWritable());
        }
    }

    @Test
    void clientThatNeverReadsIsDisconnectedWithoutAffectingOthers() throws Exception {
        try (TransportFixture served = served(TransportFixture.options().maxOutputBytes(MIB));
                TransportLogCapture logged = new TransportLogCapture()) {
            served.connect().send("!");
            RecordingHandler slow = nextHandler();
            RawSocketClient other = served.connect().send("!");
            RecordingHandler quick = nextHandler();
            String piece = "x".repeat(10_000);
            while (!slow.events.contains("closed")) {
                slow.write(piece);
            }
            slow.write(piece);
            assertFalse(slow.connection.isWritable(), "a closed connection must not be writable");
            quick.write("hello");
            assertEquals("hello", other.read(5));
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
            List<String> warnings = logged.at(Level.WARN);
            assertEquals(1, warnings.size(), () -> "" + warnings);
            assertTrue(
                    warnings.get(0).endsWith(" bytes of replies are unread, more than --max-output"), warnings.get(0));
        }
    }

    @Test
    void serviceCanPauseReading() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            visit.onEvent = event -> visit.connection.setReading(false);
            wire.send("one");
            assertEquals("one", visit.next());
            wire.send("two");
            served.exchange("PING\r\n");
            assertTrue(visit.events.isEmpty());
            visit.connection.setReading(true);
            assertEquals("two", visit.next());
        }
    }

    @Test
    void transportBuffersLittleInputWhileReadingIsPaused() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            HostPort address = HostResolver.parse(served.transport.address());
            try (SocketChannel client = SocketChannel.open(new InetSocketAddress(address.host(), address.port()))) {
                client.write(ByteBuffer.wrap(new byte[] {'!'}));
                nextHandler().connection.setReading(false);
                client.configureBlocking(false);
                long sent = 0;
                for (long last = System.nanoTime(); System.nanoTime() - last < 200_000_000; ) {
                    int some = client.write(ByteBuffer.allocate(64 << 10));
                    sent += some;
                    last = some > 0 ? System.nanoTime() : last;
                    assertTrue(sent < 64 * MIB, "more was read than the kernel's buffers hold");
                }
            }
        }
    }

    /** Netty's epoll reads all input before a client's close, even if reading is paused. */
    @Test
    void pausedServiceReceivesNothingEvenIfTheClientHasDisconnected() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            visit.connection.setReading(false);
            served.exchange("PING\r\n");
            wire.send("last words").close();
            served.exchange("PING\r\n");
            assertTrue(visit.events.isEmpty(), () -> "" + visit.events);
            visit.connection.setReading(true);
            assertEquals("last words", visit.next());
            assertEquals("closed", visit.next());
        }
    }

    @Test
    void closeSendsThePendingOutput() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            visit.write("x".repeat(MIB));
            visit.connection.close();
            visit.write("late");
            assertEquals(MIB, wire.send("ignored").readToEnd().length());
            wire.close();
            assertEquals("closed", visit.next());
        }
    }

    @Test
    void closeDoesNotWaitForAClientThatDoesNotRead() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            served.connect().send("!");
            RecordingHandler visit = nextHandler();
            visit.write("x".repeat(20 * MIB));
            visit.connection.close();
            assertEquals("closed", visit.next());
        }
    }

    @Test
    void inProcessClientIsOpenedLazilyAndClosedWithTheConnection() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            assertEquals(List.of(), served.engine.clients);
            assertSame(visit.connection.client(), visit.connection.client());
            FakeClient client = served.engine.clients.get(0);
            assertEquals("127.0.0.1:" + wire.socket.getLocalPort(), client.remote);
            assertEquals(client.remote, visit.connection.remote());
            boolean[] open = {false};
            visit.onEvent = event -> open[0] = !client.closed;
            wire.close();
            await().until(() -> client.closed);
            assertTrue(open[0], "the service could not send a last command");
            assertEquals(1, served.engine.clients.size());
        }
    }

    @Test
    void inProcessClientRequestedAfterTheCloseIsAlreadyClosed() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            served.connect().send("!").close();
            RecordingHandler visit = nextHandler();
            assertEquals("closed", visit.next());
            served.exchange("PING\r\n");
            await().until(() -> {
                visit.connection.client();
                return served.engine.clients.get(0).closed;
            });
        }
    }

    @Test
    void serviceExceptionClosesItsConnectionAndIsLoggedOnce() throws Exception {
        try (TransportFixture served = served(TransportFixture.options());
                TransportLogCapture logged = new TransportLogCapture()) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            visit.onEvent = event -> {
                throw new IllegalStateException("broken");
            };
            assertEquals("", wire.send("one").send("two").readToEnd());
            await().until(() -> visit.events.contains("closed"));
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
            assertEquals(1, logged.at(Level.ERROR).size(), () -> "" + logged.at(Level.ERROR));
        }
    }

    @Test
    void connectionIsClosedIfItsServiceFailsToOpen() throws Exception {
        try (TransportFixture served =
                        new TransportFixture(TransportFixture.options(), true, StubProtocol.of(connection -> {
                            throw new NoClassDefFoundError("missing");
                        }));
                TransportLogCapture logged = new TransportLogCapture()) {
            assertEquals("", served.connect().send("!").readToEnd());
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
            assertEquals(1, logged.at(Level.ERROR).size(), () -> "" + logged.at(Level.ERROR));
        }
    }

    @Test
    void connectionLimitCoversClientsOfAllProtocols() throws Exception {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            RawSocketClient first = served.connect().send("!");
            nextHandler();
            assertEquals(
                    "-ERR max number of clients reached\r\n",
                    served.connect().send("PING\r\n").readToEnd());
            first.close();
            await().until(() -> served.exchange("PING\r\n").equals("+PONG\r\n"));
        }
    }

    @Test
    void idleServiceClientIsDisconnected() throws Exception {
        try (TransportFixture served = served(TransportFixture.options().idleTimeout(Duration.ofMillis(300)))) {
            assertEquals("", served.connect().send("!").readToEnd());
            assertEquals("closed", nextHandler().next());
        }
    }

    @Test
    void closingTransportSendsPendingServiceOutputAndStopsReading() throws Exception {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient wire = served.connect().send("!");
            RecordingHandler visit = nextHandler();
            served.transport.stopClients();
            wire.send("more");
            visit.write("last words");
            assertEquals("last words", wire.read(10));
            visit.write("x".repeat(MIB));
            Thread closer = new Thread(served.transport::close);
            closer.start();
            assertEquals(MIB, wire.readToEnd().length());
            closer.join();
            assertEquals("closed", visit.next());
        }
    }
}
