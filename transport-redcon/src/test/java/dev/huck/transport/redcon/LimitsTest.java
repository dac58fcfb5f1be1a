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
import dev.huck.transport.redcon.client.Clients;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LimitsTest {
    private static final String PEER = "\u00f5HK\u0001";

    @Test
    void aClientTooManyIsToldSo() throws IOException {
        try (Served served = served(Served.options().maxConnections(2))) {
            Wire first = served.connect();
            first.ask("PING\r\n", 7);
            Wire second = served.connect();
            second.ask("PING\r\n", 7);
            assertEquals(
                    "-ERR max number of clients reached\r\n",
                    served.connect().send("PING\r\n").rest());
            first.ask("PING\r\n", 7);
            first.close();
            await().until(() -> served.exchange("PING\r\n").equals("+PONG\r\n"));
        }
    }

    @Test
    void theLimitCanChangeWhileTheNodeRuns() throws IOException {
        try (Served served = served(Served.options().maxConnections(1))) {
            LiveSetting limit = served.transport.settings().iterator().next();
            limit.change("2").run();
            assertEquals("maxclients 2", limit.name() + " " + limit.value());
            served.connect().ask("PING\r\n", 7);
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "-ERR max number of clients reached\r\n", served.connect().rest());
            assertThrows(IllegalArgumentException.class, () -> limit.change("0"));
            assertThrows(IllegalArgumentException.class, () -> limit.change("many"));
        }
    }

    @Test
    void aSilentClientTooManyIsToldSo() throws IOException {
        try (Served served = served(Served.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "-ERR max number of clients reached\r\n", served.connect().rest());
        }
    }

    @Test
    void clientsLockOutNoPeer() throws Exception {
        try (Served served = served(Served.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            served.connect().send(PEER + "\0\0\0\2hi");
            assertEquals("hi", new String(served.engine.frames.take(), java.nio.charset.StandardCharsets.US_ASCII));
        }
    }

    @Test
    void clientsLockOutNoAdministrator() throws IOException {
        try (Served served = served(Served.options().maxConnections(1))) {
            Wire client = served.connect();
            client.ask("PING\r\n", 7);
            assertEquals(":1\r\n", served.connect().ask("CLIENT KILL TYPE normal\r\n", 4));
            assertEquals("", client.rest());
            await().until(() -> served.exchange("PING\r\n").equals("+PONG\r\n"));
        }
    }

    @Test
    void aGuestMayUseOnlyWhatTheEngineOrTheTransportServesWhileFull() throws IOException {
        try (Served served = served(Served.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "$2\r\nhi\r\n+OK\r\n+RESET\r\n-ERR max number of clients reached\r\n",
                    served.connect()
                            .send("ECHO hi\r\nAUTH default any\r\nRESET\r\nSELECT 0\r\n")
                            .rest());
        }
    }

    @Test
    void aClientTooManyThatBeginsLikeAnAdministratorIsToldSoToo() throws IOException {
        try (Served served = served(Served.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            assertEquals(
                    "+OK\r\n-ERR max number of clients reached\r\n",
                    served.connect()
                            .send("CLIENT SETNAME app\r\nPING\r\nPING\r\n")
                            .rest());
        }
    }

    /** Health checks use HTTP, so other protocols must be served beyond the limit. */
    @Test
    void clientsLockOutNoOtherProtocol() throws IOException {
        try (Served served = new Served(Served.options().maxConnections(1), true, new LineProtocol())) {
            served.connect().ask("PING\r\n", 7);
            assertEquals("PONG", served.connect().send("lines, please\nPING\n").line());
        }
    }

    @Test
    void whoeverComesWhenAllSeatsAreTakenStaysOnlyForAFewSeconds() throws IOException {
        try (Served served = served(Served.options().maxConnections(1))) {
            Wire client = served.connect();
            client.ask("PING\r\n", 7);
            assertEquals(
                    "+OK\r\n", served.connect().send("CLIENT SETNAME app\r\n").rest());
            assertEquals("+PONG\r\n", client.ask("PING\r\n", 7));
        }
    }

    @Test
    void noNumberOfGuestsLocksOutPeersOrTheNextGuest() throws Exception {
        try (Served served = served(Served.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            Wire first = served.connect();
            first.ask("CLIENT SETNAME app\r\n", 5);
            long start = System.nanoTime();
            for (int i = 0; i < Clients.GUESTS; i++) {
                assertEquals("+OK\r\n", served.connect().ask("CLIENT SETNAME app\r\n", 5));
            }
            assertEquals("", first.rest());
            assertTrue(
                    System.nanoTime() - start < Duration.ofSeconds(4).toNanos(), "the oldest overflow client must be evicted before its timeout");
            served.connect().send(PEER + "\0\0\0\2hi");
            assertNotNull(served.engine.frames.poll(20, TimeUnit.SECONDS));
        }
    }

    /** The connection that has been unidentified the longest is evicted. */
    @Test
    void noNumberOfSilentConnectionsLocksOutPeers() throws Exception {
        try (Served served = served(Served.options().maxConnections(1))) {
            served.connect().ask("PING\r\n", 7);
            Wire first = served.connect();
            for (int i = 0; i < 2 * Clients.SPARE; i++) {
                served.connect();
            }
            served.connect().send(PEER + "\0\0\0\2hi");
            assertNotNull(served.engine.frames.poll(20, TimeUnit.SECONDS));
            assertEquals("-ERR max number of clients reached\r\n", first.rest());
        }
    }

    @Test
    void aPeerTakesNoSeatOfAClient() throws Exception {
        try (Served served = served(Served.options().maxConnections(1))) {
            served.connect().send(PEER + "\0\0\0\2hi");
            served.engine.frames.take();
            assertEquals("+PONG\r\n", served.connect().ask("PING\r\n", 7));
        }
    }

    /** Such an entry is already in the cluster's log, and a node that refused it could never catch up. */
    @Test
    void whatAPeerSendsMayBeLongerThanWhatThisNodeTakesFromItsClients() throws Exception {
        try (Served sender = served(Served.options());
                Served served = served(Served.options().maxCommandBytes(1024))) {
            byte[] frame = new byte[70_000_000];
            sender.transport.send(served.transport.address(), Lane.APPEND, frame);
            byte[] taken = served.engine.frames.poll(30, TimeUnit.SECONDS);
            assertEquals(frame.length, taken == null ? 0 : taken.length);
        }
    }

    @Test
    void anIdleClientIsDisconnected() throws IOException {
        try (Served served = served(Served.options().idleTimeout(Duration.ofMillis(500)))) {
            Wire wire = served.connect();
            wire.ask("PING\r\n", 7);
            assertEquals("", wire.rest());
        }
    }

    @Test
    void aClientWhoseCommandTakesLongIsNotIdle() throws IOException {
        try (Served served = served(Served.options().idleTimeout(Duration.ofMillis(300)))) {
            served.engine.special = (session, command) -> {
                session.busy = served.engine.sessions.indexOf(session) == 0; // the first client stays busy from its first command on
                return false;
            };
            Wire busy = served.connect();
            busy.ask("PING\r\n", 7);
            for (int i = 0; i < 2; i++) {
                Wire idle = served.connect();
                idle.ask("PING\r\n", 7);
                assertEquals("", idle.rest());
            }
            assertEquals("+PONG\r\n", busy.ask("PING\r\n", 7));
        }
    }

    @Test
    void aHalfSentCommandIsNotWaitedForTooLong() throws IOException {
        // Use an unthreaded engine: a threaded engine might answer only after the timeout.
        try (Served served = new Served(Served.options().partialCommandTimeout(Duration.ofMillis(500)), false)) {
            assertEquals(
                    "+PONG\r\n", served.connect().send("PING\r\n*2\r\n$4\r\nEC").rest());
        }
    }

    @Test
    void aHalfSentGreetingIsNotWaitedForTooLong() throws IOException {
        try (Served served = served(Served.options().partialCommandTimeout(Duration.ofMillis(500)))) {
            served.connect().send(PEER.substring(0, 2)).rest();
        }
    }

    @Test
    void aBusyClientWhoseReadsEndInsideCommandsStays() throws Exception {
        long limit = Duration.ofMillis(500).toNanos();
        try (Served served = served(Served.options().partialCommandTimeout(Duration.ofNanos(limit)))) {
            long connected = System.nanoTime();
            long commandBegan = connected;
            Wire wire = served.connect().send("PI");
            while (commandBegan - connected < 5 * limit / 2) {
                long now = System.nanoTime();
                if (!endsOneCommandAndBeginsTheNext(wire)) {
                    // The disconnect is correct only if this host stalled in the middle of a command.
                    assertTrue(System.nanoTime() - commandBegan >= limit, "a busy client was disconnected");
                    connected = now;
                    wire = served.connect().send("PI");
                }
                commandBegan = now;
                Thread.sleep(5); // paces the client; nothing is waited for
            }
        }
    }

    private static boolean endsOneCommandAndBeginsTheNext(Wire wire) throws IOException {
        try {
            return wire.ask("NG\r\nPI", 7).equals("+PONG\r\n");
        } catch (SocketException closed) {
            return false;
        }
    }

    @Test
    void aSlowReaderIsDisconnectedAndOthersAreNot() throws IOException {
        try (Served served = served(Served.options().maxOutputBytes(4 << 20))) {
            Wire slow = served.connect();
            slow.socket.setReceiveBufferSize(4096);
            slow.ask("PING\r\n", 7); // so that this client gets the first session
            Wire other = served.connect();
            // These commands arrive in one read. Reading pauses only after that read, so all their replies must be
            // buffered.
            slow.send("ZEROS 1000000\r\n".repeat(100));
            await().until(() -> served.engine.sessions.get(0).closed);
            assertEquals("+PONG\r\n", other.ask("PING\r\n", 7));
        }
    }

    @Test
    void aReplyLongerThanAClientMayLeaveUnreadReachesOneThatReads() throws IOException {
        try (Served served = served(Served.options().maxOutputBytes(1 << 20))) {
            Wire wire = served.connect();
            assertEquals(30_000_013, wire.ask("ZEROS 30000000\r\n", 30_000_013).length());
            assertEquals("+PONG\r\n", wire.ask("PING\r\n", 7));
        }
    }

    @Test
    void aReplyForWhichThereIsNoMemoryIsAnErrorThatNamesTheOptionAndTheClientStays() throws IOException {
        try (Served served = served(Served.options().memoryBudgetBytes(8 << 20))) {
            Wire wire = served.connect();
            wire.send("ZEROS 30000000\r\nPING\r\n");
            assertEquals(
                    "-NOREPLY done, but this node has no memory for a reply of 30000000 bytes now:"
                            + " ask for less at once, or raise --memory-budget, which is at most an eighth of the heap (-Xmx)",
                    wire.line());
            assertEquals("+PONG", wire.line());
        }
    }

    @Test
    void clientsThatDoNotReadDoNotFailAnotherClientsLongerReply() throws IOException {
        try (Served served = served(Served.options().memoryBudgetBytes(64 << 20))) {
            for (int i = 0; i < 9; i++) {
                Wire slow = served.connect();
                slow.socket.setReceiveBufferSize(4096);
                slow.ask("ZEROS 7000000\r\n", 10); // Once the reply has begun to arrive, all of it has been charged to the budget.
            }
            assertEquals(
                    8_000_012,
                    served.connect().ask("ZEROS 8000000\r\n", 8_000_012).length());
        }
    }

    @Test
    void slowReadersTogetherTakeNoMoreThanThereIsMemoryForAndWhoReadsIsServed() throws IOException {
        try (Served served = served(Served.options().memoryBudgetBytes(8 << 20))) {
            List<Wire> slow = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                Wire wire = served.connect();
                wire.socket.setReceiveBufferSize(4096);
                wire.send("ZEROS 1000000\r\n".repeat(6)); // within the limit for one client, but beyond the budget for all together
                slow.add(wire);
            }
            Wire other = served.connect();
            await().until(() ->
                    served.engine.sessions.stream().filter(s -> s.closed).count() >= 10);
            assertEquals("+PONG\r\n", other.ask("PING\r\n", 7));
            for (Wire wire : slow) {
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
    void theEngineIsToldWhetherAClientReadsItsReplies() throws IOException {
        try (Served served = served(Served.options())) {
            Wire slow = served.connect();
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
    void theSystemTakesNoMegabytesForAClientThatDoesNotRead() throws IOException {
        assumeTrue(Epoll.isAvailable(), "only Netty's epoll can limit that");
        try (Served served = served(Served.options())) {
            Wire deaf = served.connect();
            deaf.socket.setReceiveBufferSize(4096);
            deaf.ask("PING\r\n", 7);
            deaf.send("ZEROS 1000000\r\n");
            await().until(() -> !served.engine.sessions.get(0).connection.isWritable());
        }
    }

    @Test
    void aClientThatDoesNotReadIsNotReadFrom() throws Exception {
        try (Served served = new Served(Served.options(), false)) {
            Wire slow = served.connect();
            String command = "ZEROS 1000\r\n";
            Thread sender = new Thread(() -> {
                try {
                    slow.send(command.repeat(100_000));
                } catch (IOException e) {
                    // the test closes the connection at its end
                }
            });
            sender.start();
            Wire other = served.connect();
            await().until(() -> settled(served, other));
            assertTrue(served.engine.executed.size() < 50_000, "executed " + served.engine.executed.size());
            assertTrue(!served.engine.sessions.get(0).closed);
            slow.close();
            sender.join();
        }
    }

    /** Whether the slow client's commands made no progress during a hundred round trips of another client. */
    private static boolean settled(Served served, Wire other) throws Exception {
        long before = served.engine.executed.stream().filter("zeros"::equals).count();
        for (int i = 0; i < 100; i++) {
            other.ask("PING\r\n", 7);
        }
        long after = served.engine.executed.stream().filter("zeros"::equals).count();
        return before > 0 && before == after;
    }

    private static Served served(Options.Builder options) throws IOException {
        return new Served(options, true);
    }
}
