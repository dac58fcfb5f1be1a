package dev.huck.transport.redcon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.LiveSetting;
import dev.huck.transport.redcon.client.ClientRegistry;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class ConnectionLimitsTest {
    private static final String PEER = "\u00f5HK\u0001";

    @Test
    void clientBeyondTheLimitGetsTheMaxClientsError() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(2))) {
            RawSocketClient first = served.connect();
            first.ask("PING\r\n", 7);
            RawSocketClient second = served.connect();
            second.ask("PING\r\n", 7);
            assertEquals(
                    "-ERR max number of clients reached\r\n",
                    served.connect().send("PING\r\n").readToEnd());
            first.ask("PING\r\n", 7);
            first.close();
            await().until(() -> served.exchange("PING\r\n").equals("+PONG\r\n"));
        }
    }

    @Test
    void connectionLimitCanBeChangedAtRunTime() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            LiveSetting limit = served.transport.settings().iterator().next();
            limit.change("2").run();
            assertEquals("maxclients 2", limit.name() + " " + limit.value());
            served.connect().ask("PING\r\n", 7);
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "-ERR max number of clients reached\r\n", served.connect().readToEnd());
            assertThrows(IllegalArgumentException.class, () -> limit.change("0"));
            assertThrows(IllegalArgumentException.class, () -> limit.change("many"));
        }
    }

    @Test
    void silentClientBeyondTheLimitGetsTheMaxClientsError() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "-ERR max number of clients reached\r\n", served.connect().readToEnd());
        }
    }

    @Test
    void peerCanConnectWhenTheClientLimitIsReached() throws Exception {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            served.connect().send(PEER + "\0\0\0\2hi");
            assertEquals("hi", new String(served.engine.frames.take(), java.nio.charset.StandardCharsets.US_ASCII));
        }
    }

    @Test
    void administratorCanConnectWhenTheClientLimitIsReached() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            RawSocketClient client = served.connect();
            client.ask("PING\r\n", 7);
            assertEquals(":1\r\n", served.connect().ask("CLIENT KILL TYPE normal\r\n", 4));
            assertEquals("", client.readToEnd());
            await().until(() -> served.exchange("PING\r\n").equals("+PONG\r\n"));
        }
    }

    @Test
    void clientBeyondTheLimitMayOnlyUseWhileFullCommands() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "$2\r\nhi\r\n+OK\r\n+RESET\r\n-ERR max number of clients reached\r\n",
                    served.connect()
                            .send("ECHO hi\r\nAUTH default any\r\nRESET\r\nSELECT 0\r\n")
                            .readToEnd());
        }
    }

    @Test
    void clientBeyondTheLimitIsRefusedAtItsFirstOrdinaryCommand() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "+OK\r\n-ERR max number of clients reached\r\n",
                    served.connect()
                            .send("CLIENT SETNAME app\r\nPING\r\nPING\r\n")
                            .readToEnd());
        }
    }

    /** Health checks use HTTP, so other protocols must be served beyond the limit. */
    @Test
    void otherProtocolIsServedWhenTheClientLimitIsReached() throws IOException {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().maxConnections(1), true, new LineProtocol())) {
            served.connect().ask("PING\r\n", 7);
            assertEquals("PONG", served.connect().send("lines, please\nPING\n").line());
        }
    }

    @Test
    void clientBeyondTheLimitIsDisconnectedAfterAFewSeconds() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            RawSocketClient client = served.connect();
            client.ask("PING\r\n", 7);
            assertEquals(
                    "+OK\r\n", served.connect().send("CLIENT SETNAME app\r\n").readToEnd());
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
        }
    }

    @Test
    void overflowClientsDoNotLockOutPeersOrNewerOverflowClients() throws Exception {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            RawSocketClient first = served.connect();
            first.ask("CLIENT SETNAME app\r\n", 5);
            long start = System.nanoTime();
            for (int i = 0; i < ClientRegistry.OVERFLOW_SLOTS; i++) {
                assertEquals("+OK\r\n", served.connect().ask("CLIENT SETNAME app\r\n", 5));
            }
            assertEquals("", first.readToEnd());
            assertTrue(
                    System.nanoTime() - start < Duration.ofSeconds(4).toNanos(),
                    "the oldest overflow client must be evicted before its timeout");
            served.connect().send(PEER + "\0\0\0\2hi");
            assertNotNull(served.engine.frames.poll(20, TimeUnit.SECONDS));
        }
    }

    /** The connection that has been unidentified the longest is evicted. */
    @Test
    void silentConnectionsDoNotLockOutPeers() throws Exception {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            RawSocketClient first = served.connect();
            for (int i = 0; i < 2 * ClientRegistry.RESERVED_SLOTS; i++) {
                served.connect();
            }
            served.connect().send(PEER + "\0\0\0\2hi");
            assertNotNull(served.engine.frames.poll(20, TimeUnit.SECONDS));
            assertEquals("-ERR max number of clients reached\r\n", first.readToEnd());
        }
    }

    @Test
    void peerDoesNotCountTowardsTheClientLimit() throws Exception {
        try (TransportFixture served = served(TransportFixture.options().maxConnections(1))) {
            served.connect().send(PEER + "\0\0\0\2hi");
            served.engine.frames.take();
            assertEquals("+PONG\r\n", served.connect().ask("PING\r\n", 7));
        }
    }

    /** Such an entry is already in the cluster's log, and a node that refused it could never catch up. */
    @Test
    void peerFrameMayExceedTheNodesMaxCommandSize() throws Exception {
        try (TransportFixture sender = served(TransportFixture.options());
                TransportFixture served = served(TransportFixture.options().maxCommandBytes(1024))) {
            byte[] frame = new byte[70_000_000];
            sender.transport.send(served.transport.address(), Lane.APPEND, frame);
            byte[] taken = served.engine.frames.poll(30, TimeUnit.SECONDS);
            assertEquals(frame.length, taken == null ? 0 : taken.length);
        }
    }

    @Test
    void idleClientIsDisconnected() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().idleTimeout(Duration.ofMillis(500)))) {
            RawSocketClient wire = served.connect();
            wire.ask("PING\r\n", 7);
            assertEquals("", wire.readToEnd());
        }
    }

    @Test
    void clientWaitingForASlowCommandIsNotIdle() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().idleTimeout(Duration.ofMillis(300)))) {
            served.engine.interceptor = (session, command) -> {
                session.busy = served.engine.sessions.indexOf(session)
                        == 0; // the first client stays busy from its first command on
                return false;
            };
            RawSocketClient busy = served.connect();
            busy.ask("PING\r\n", 7);
            for (int i = 0; i < 2; i++) {
                RawSocketClient idle = served.connect();
                idle.ask("PING\r\n", 7);
                assertEquals("", idle.readToEnd());
            }
            assertEquals("+PONG\r\n", busy.ask("PING\r\n", 7));
        }
    }

    @Test
    void partialCommandTimesOut() throws IOException {
        // Use an unthreaded engine: a threaded engine might answer only after the timeout.
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().partialCommandTimeout(Duration.ofMillis(500)), false)) {
            assertEquals(
                    "+PONG\r\n", served.connect().send("PING\r\n*2\r\n$4\r\nEC").readToEnd());
        }
    }

    @Test
    void partialPeerGreetingTimesOut() throws IOException {
        try (TransportFixture served =
                served(TransportFixture.options().partialCommandTimeout(Duration.ofMillis(500)))) {
            served.connect().send(PEER.substring(0, 2)).readToEnd();
        }
    }

    @Test
    void activeClientWithCommandsSplitAcrossReadsDoesNotTimeOut() throws Exception {
        long limit = Duration.ofMillis(500).toNanos();
        try (TransportFixture served =
                served(TransportFixture.options().partialCommandTimeout(Duration.ofNanos(limit)))) {
            long connected = System.nanoTime();
            long commandBegan = connected;
            RawSocketClient wire = served.connect().send("PI");
            while (commandBegan - connected < 5 * limit / 2) {
                long now = System.nanoTime();
                if (!endsOneCommandAndBeginsTheNext(wire)) {
                    // The disconnect is correct only if this host stalled in the middle of a command.
                    assertTrue(System.nanoTime() - commandBegan >= limit, "a busy client was disconnected");
                    connected = now;
                    wire = served.connect().send("PI");
                }
                commandBegan = now;
                Thread.sleep(5); // The sleep only paces the client; it waits for no event.
            }
        }
    }

    private static boolean endsOneCommandAndBeginsTheNext(RawSocketClient wire) throws IOException {
        try {
            return wire.ask("NG\r\nPI", 7).equals("+PONG\r\n");
        } catch (SocketException closed) {
            return false;
        }
    }

    @Test
    void slowReaderIsDisconnectedAndOtherClientsAreNot() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxOutputBytes(4 << 20))) {
            RawSocketClient slow = served.connect();
            slow.socket.setReceiveBufferSize(4096);
            slow.ask("PING\r\n", 7); // This PING ensures that the slow client gets the first session.
            RawSocketClient other = served.connect();
            // The 100 commands below arrive in one read. Reading pauses only after that read, so all their replies must
            // be buffered.
            slow.send("ZEROS 1000000\r\n".repeat(100));
            await().until(() -> served.engine.sessions.get(0).closed);
            assertEquals("+PONG\r\n", other.ask("PING\r\n", 7));
        }
    }

    @Test
    void replyLargerThanMaxOutputReachesAClientThatReads() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().maxOutputBytes(1 << 20))) {
            RawSocketClient wire = served.connect();
            assertEquals(30_000_013, wire.ask("ZEROS 30000000\r\n", 30_000_013).length());
            assertEquals("+PONG\r\n", wire.ask("PING\r\n", 7));
        }
    }

    @Test
    void replyBeyondTheMemoryBudgetBecomesAnErrorAndKeepsTheConnection() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().memoryBudgetBytes(8 << 20))) {
            RawSocketClient wire = served.connect();
            wire.send("ZEROS 30000000\r\nPING\r\n");
            assertEquals(
                    "-NOREPLY done, but this node has no memory for a reply of 30000000 bytes now:"
                            + " ask for less at once, or raise --memory-budget, which is at most an eighth of the heap (-Xmx)",
                    wire.line());
            assertEquals("+PONG", wire.line());
        }
    }

    @Test
    void clientsThatDoNotReadDoNotFailAnotherClientsLargeReply() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().memoryBudgetBytes(64 << 20))) {
            for (int i = 0; i < 9; i++) {
                RawSocketClient slow = served.connect();
                slow.socket.setReceiveBufferSize(4096);
                // Once the reply has begun to arrive, all of it has been charged to the budget.
                slow.ask("ZEROS 7000000\r\n", 10);
            }
            assertEquals(
                    8_000_012,
                    served.connect().ask("ZEROS 8000000\r\n", 8_000_012).length());
        }
    }

    @Test
    void slowReadersStayWithinTheMemoryBudgetAndOtherClientsAreServed() throws IOException {
        try (TransportFixture served = served(TransportFixture.options().memoryBudgetBytes(8 << 20))) {
            List<RawSocketClient> slow = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                RawSocketClient wire = served.connect();
                wire.socket.setReceiveBufferSize(4096);
                // The replies fit one client's limit, but together exceed the shared budget.
                wire.send("ZEROS 1000000\r\n".repeat(6));
                slow.add(wire);
            }
            RawSocketClient other = served.connect();
            await().until(() ->
                    served.engine.sessions.stream().filter(s -> s.closed).count() >= 10);
            assertEquals("+PONG\r\n", other.ask("PING\r\n", 7));
            for (RawSocketClient wire : slow) {
                wire.close();
            }
            await().until(() ->
                    served.engine.sessions.stream().filter(s -> s.closed).count() == 20);
            assertEquals(
                    6 * 1_000_000,
                    other.ask("ZEROS 1000000\r\n".repeat(6), 6 * 1_000_012).length() - 6 * 12);
        }
    }

    @Test
    void engineIsNotifiedWhetherAClientReadsItsReplies() throws IOException {
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient slow = served.connect();
            slow.ask("PING\r\n", 7);
            FakeEngine.FakeSession session = served.engine.sessions.get(0);
            assertTrue(session.connection.isWritable());
            slow.send("ZEROS 30000000\r\n");
            await().until(() -> !session.connection.isWritable());
            assertEquals(0, session.caughtUp.get());
            slow.read(30_000_013);
            await().until(() -> session.caughtUp.get() == 1);
            assertTrue(session.connection.isWritable());
        }
    }

    /** Kernel buffers also cost memory, and time to copy. */
    @Test
    void kernelBuffersLessThanAMegabyteForAClientThatDoesNotRead() throws IOException {
        assumeTrue(Epoll.isAvailable(), "only Netty's epoll can limit that");
        try (TransportFixture served = served(TransportFixture.options())) {
            RawSocketClient deaf = served.connect();
            deaf.socket.setReceiveBufferSize(4096);
            deaf.ask("PING\r\n", 7);
            deaf.send("ZEROS 1000000\r\n");
            await().until(() -> !served.engine.sessions.get(0).connection.isWritable());
        }
    }

    @Test
    void serverStopsReadingFromAClientThatDoesNotReadReplies() throws Exception {
        try (TransportFixture served = new TransportFixture(TransportFixture.options(), false)) {
            RawSocketClient slow = served.connect();
            String command = "ZEROS 1000\r\n";
            Thread sender = new Thread(() -> {
                try {
                    slow.send(command.repeat(100_000));
                } catch (IOException e) {
                    // the test closes the connection at its end
                }
            });
            sender.start();
            RawSocketClient other = served.connect();
            await().until(() -> settled(served, other));
            assertTrue(served.engine.executed.size() < 50_000, "executed " + served.engine.executed.size());
            assertTrue(!served.engine.sessions.get(0).closed);
            slow.close();
            sender.join();
        }
    }

    /** Whether the slow client's commands made no progress during a hundred round trips of another client. */
    private static boolean settled(TransportFixture served, RawSocketClient other) throws Exception {
        long before = served.engine.executed.stream().filter("zeros"::equals).count();
        for (int i = 0; i < 100; i++) {
            other.ask("PING\r\n", 7);
        }
        long after = served.engine.executed.stream().filter("zeros"::equals).count();
        return before > 0 && before == after;
    }

    private static TransportFixture served(Options.Builder options) throws IOException {
        return new TransportFixture(options, true);
    }
}
