package dev.huck.raft.testkit.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.TransportProvider;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/**
 * Contract tests for {@link dev.huck.raft.api.spi.Transport} implementations. Extend this class:
 *
 * <pre>{@code
 * class MyTransportTest extends TransportContract {
 *     @Override
 *     protected TransportProvider provider() {
 *         return new MyTransportProvider();
 *     }
 * }
 * }</pre>
 *
 * <p>All tests use free ports on loopback. A transport may lose frames, so tests resend them until they arrive.
 * Override {@link #client} to enable the tests with clients. Without it, JUnit reports them as skipped.
 *
 * <p>The provider must {@linkplain TransportProvider#securityOptions declare} its security options. Each declared option
 * is tested, and the tests of the others are skipped. The tests of TLS and of partial commands assume TCP; for another
 * protocol, override them.
 */
public abstract class TransportContract {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MIB = 1 << 20;

    /**
     * Bytes that the client sends directly after the takeover command. They look like commands, but belong to the new
     * handler.
     */
    private static final byte[] TYPED_AHEAD = "say a\r\nsay b\r\n".getBytes(US_ASCII);

    /** Lets a transport's test class inherit the contract tests. */
    protected TransportContract() {}

    /**
     * Returns the provider of the transport under test.
     *
     * @return the provider that opens the transport
     */
    protected abstract TransportProvider provider();

    /**
     * Override this to connect a client that speaks the transport's protocol.
     *
     * @param address the transport's address
     * @return the client; empty by default
     * @throws IOException if the client can't connect
     */
    protected Optional<ProtocolClient> client(String address) throws IOException {
        return Optional.empty();
    }

    /**
     * Override this for a transport that only connects peers. Otherwise a declared security option that concerns clients
     * fails its tests without {@link #client}.
     *
     * @return true by default
     */
    protected boolean transportServesClients() {
        return true;
    }

    /**
     * How long the tests of security options wait for something that must happen.
     *
     * @return 30 seconds by default
     */
    protected Duration securityTestTimeout() {
        return Duration.ofNanos(TIMEOUT_NANOS);
    }

    private FakeGateway open() throws IOException {
        return open("127.0.0.1:0");
    }

    private FakeGateway open(String address) throws IOException {
        return new FakeGateway(provider(), options(address));
    }

    private static Options options(String address) {
        return Options.builder().address(address).maxCommandBytes(MIB).build();
    }

    private static void until(String what, BooleanSupplier holds) {
        long began = System.nanoTime();
        while (!holds.getAsBoolean()) {
            assertTrue(System.nanoTime() - began < TIMEOUT_NANOS, () -> "not within 30 seconds: " + what);
            try {
                Thread.sleep(5);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** Creates a frame whose content identifies it and reveals any missing byte. */
    private static byte[] frame(int number, int length) {
        byte[] frame = new byte[length];
        for (int i = 0; i < length; i++) {
            frame[i] = (byte) (number + 31 * i + (i >>> 8));
        }
        return frame;
    }

    /** Sends a frame until it arrives. Skips frames that were sent earlier. */
    private static void deliver(FakeGateway from, FakeGateway to, Lane lane, byte[] frame) {
        until(lane + " delivers a frame of " + frame.length + " bytes", () -> {
            from.transport.send(to.transport.address(), lane, frame);
            byte @Nullable [] next = poll(to);
            while (next != null && !Arrays.equals(frame, next)) {
                next = poll(to);
            }
            return next != null;
        });
    }

    private static byte @Nullable [] poll(FakeGateway at) {
        try {
            return at.frames.poll(50, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    public void theProviderIsFoundByItsName() {
        List<String> names = ServiceLoader.load(TransportProvider.class).stream()
                .map(found -> found.get().name())
                .toList();
        assertTrue(names.contains(provider().name()), () -> provider().name() + " is not among " + names);
    }

    @Test
    public void theAddressNamesThePortAndAPortThatIsTakenIsRefusedByName() throws IOException {
        try (FakeGateway first = open()) {
            String address = first.transport.address();
            assertTrue(address.matches("127\\.0\\.0\\.1:[1-9][0-9]*"), address);
            IOException refused = assertThrows(IOException.class, () -> open(address));
            assertTrue(String.valueOf(refused.getMessage()).contains(address), refused::getMessage);
        }
    }

    @Test
    public void framesOfEveryLaneAndLengthArriveAsTheyWereSent() throws IOException {
        try (FakeGateway from = open().start();
                FakeGateway to = open().start()) {
            int number = 0;
            for (Lane lane : Lane.values()) {
                // The last frame is longer than some lanes' limit, but an empty lane must accept it.
                for (int length : new int[] {1, 100, 70_000, MIB, MIB + 16 * MIB}) {
                    byte[] frame = frame(++number, length);
                    deliver(from, to, lane, frame);
                    assertArrayEquals(frame(number, length), frame, "the sender's array must not be modified");
                }
            }
        }
    }

    @Test
    public void framesInPartsArriveAsOne() throws IOException {
        try (FakeGateway from = open().start();
                FakeGateway to = open().start()) {
            byte[] frame = frame(1, 2 * MIB + 10);
            ByteBuffer direct = ByteBuffer.allocateDirect(MIB);
            direct.put(frame, 5, MIB).flip();
            List<ByteBuffer> parts = List.of(
                    ByteBuffer.wrap(frame, 0, 5),
                    direct,
                    ByteBuffer.allocate(0),
                    ByteBuffer.wrap(frame, MIB + 5, MIB + 5).slice().asReadOnlyBuffer());
            until("a frame in parts arrives", () -> {
                from.transport.send(to.transport.address(), Lane.APPEND, parts);
                return Arrays.equals(frame, poll(to));
            });
            assertEquals(
                    frame.length,
                    parts.stream().mapToInt(ByteBuffer::remaining).sum(),
                    "the positions of the caller's buffers must not change");
        }
    }

    @Test
    public void framesThatManyThreadsSendStayWhole() throws Exception {
        try (FakeGateway from = open().start();
                FakeGateway to = open().start()) {
            deliver(from, to, Lane.CONTROL, frame(0, 10));
            List<Thread> threads = new ArrayList<>();
            for (Lane lane : Lane.values()) {
                Thread thread = new Thread(() -> {
                    for (int number = 0; number < 200; number++) {
                        from.transport.send(to.transport.address(), lane, frame(number, 100 + 50 * number));
                    }
                });
                thread.start();
                threads.add(thread);
            }
            for (Thread thread : threads) {
                thread.join();
            }
            until("one of the frames arrives", () -> to.frames.stream().anyMatch(frame -> frame.length >= 100));
            int count = 0;
            for (byte[] next = poll(to); next != null; next = poll(to)) {
                int number = (next.length - 100) / 50;
                if (number >= 0) {
                    assertArrayEquals(frame(number, 100 + 50 * number), next, "frame " + number);
                    count++;
                }
            }
            assertTrue(count > 0, "nothing has arrived");
        }
    }

    /** A peer that does not read neither blocks the sender nor makes it buffer without limit. */
    @Test
    public void whoTakesNothingHoldsNobodyUpAndTakesLittleMemory() throws IOException {
        try (FakeGateway from = open().start();
                ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            List<WeakReference<byte[]>> sent = new ArrayList<>();
            long longest = 0;
            for (int i = 0; i < 200; i++) {
                byte[] frame = new byte[MIB];
                long began = System.nanoTime();
                from.transport.send(address, Lane.APPEND, frame);
                longest = Math.max(longest, System.nanoTime() - began);
                sent.add(new WeakReference<>(frame));
            }
            assertTrue(longest < TimeUnit.SECONDS.toNanos(2), "send() blocks: " + longest / 1_000_000 + " ms");
            until("at most 80 of 200 MiB are kept for a peer that does not read", () -> {
                System.gc();
                return sent.stream().filter(each -> each.get() != null).count() <= 80;
            });
        }
    }

    /** A control frame overtakes queued snapshot frames. */
    @Test
    public void whatIsUrgentOvertakesASnapshot() throws IOException {
        // Separate connections race each other. A transport with a single queue fails every attempt.
        boolean overtakes = false;
        for (int attempt = 0; attempt < 10 && !overtakes; attempt++) {
            overtakes = controlFrameOvertakesSnapshot();
        }
        assertTrue(overtakes, "a vote had to wait until a whole snapshot was sent");
    }

    private boolean controlFrameOvertakesSnapshot() throws IOException {
        try (FakeGateway from = open().start();
                FakeGateway to = open()) {
            // The peer does not read yet, so all but the first frames are queued.
            for (int i = 0; i < 15; i++) {
                from.transport.send(to.transport.address(), Lane.SNAPSHOT, new byte[MIB]);
            }
            from.transport.send(to.transport.address(), Lane.CONTROL, new byte[7]);
            to.start();
            int before = 0;
            byte @Nullable [] next = null;
            long began = System.nanoTime();
            while ((next == null || next.length != 7) && System.nanoTime() - began < TIMEOUT_NANOS / 3) {
                before += next == null ? 0 : 1;
                next = poll(to);
            }
            // Frames may be lost while a peer can't be reached, but a vote must not wait behind a snapshot.
            return before < 15;
        }
    }

    @Test
    public void aPeerThatComesBackIsReachedAgain() throws IOException {
        try (FakeGateway from = open().start()) {
            FakeGateway to = open().start();
            String address = to.transport.address();
            deliver(from, to, Lane.CONTROL, frame(1, 10));
            to.close();
            for (int i = 0; i < 10; i++) {
                from.transport.send(address, Lane.CONTROL, frame(2, 10));
            }
            try (FakeGateway again = open(address).start()) {
                deliver(from, again, Lane.CONTROL, frame(3, 10));
            }
        }
    }

    /** Sending to an unresolvable or malformed address throws no exception. */
    @Test
    public void anAddressThatLeadsNowhereIsNoErrorOfTheSenders() throws IOException {
        try (FakeGateway from = open().start();
                FakeGateway to = open().start()) {
            from.transport.send("no.such.host.invalid:1", Lane.CONTROL, new byte[1]);
            from.transport.send("nonsense", Lane.CONTROL, new byte[1]);
            deliver(from, to, Lane.CONTROL, frame(1, 10));
        }
    }

    /** Frames from peers are still delivered after {@code stopClients()}. */
    @Test
    public void peersAreHeardWhenClientsAreNotAnyMore() throws IOException {
        try (FakeGateway from = open().start();
                FakeGateway to = open().start()) {
            to.transport.stopClients();
            from.transport.stopClients();
            deliver(from, to, Lane.CONTROL, frame(1, 10));
        }
    }

    @Test
    public void closingFreesThePortAndMayBeRepeated() throws IOException {
        FakeGateway first = open().start();
        String address = first.transport.address();
        first.close();
        first.close();
        first.transport.send(address, Lane.CONTROL, new byte[1]);
        open(address).close();
    }

    /** The commands that the transport provides have distinct names. */
    @Test
    public void itsOwnCommandsHaveNamesOfTheirOwn() throws IOException {
        try (FakeGateway station = open()) {
            List<String> names =
                    station.transport.commands().stream().map(CommandSpec::name).toList();
            assertEquals(names.size(), new HashSet<>(names).size(), () -> "duplicate names: " + names);
        }
    }

    /** The body of a test that uses a connected client. */
    private interface ClientScenario {
        void run(FakeGateway station, ProtocolClient client) throws IOException;
    }

    private void withClient(String what, ClientScenario visit) throws IOException {
        try (FakeGateway station = open().start()) {
            Optional<ProtocolClient> connected = client(station.transport.address());
            if (connected.isEmpty()) {
                throw new TestAbortedException(
                        provider().name() + " " + what + ": its test does not override client()");
            }
            try (ProtocolClient client = connected.get()) {
                visit.run(station, client);
            }
            station.sessions.forEach(guest -> assertEquals(List.of(), guest.violations));
        }
    }

    private static List<Command> commands(int from, int count) {
        List<Command> commands = new ArrayList<>();
        for (int i = from; i < from + count; i++) {
            commands.add(Command.of("say", "word " + i));
        }
        return commands;
    }

    private static void expect(ProtocolClient client, int from, int count) throws IOException {
        for (int i = from; i < from + count; i++) {
            assertEquals("word " + i, client.receive().asString());
        }
    }

    @Test
    public void commandsAndRepliesKeepTheirOrder() throws IOException {
        withClient("the order of commands", (station, client) -> {
            for (int i = 0; i < 50; i++) {
                client.send(commands(100 * i, 100));
                expect(client, 100 * i, 100);
            }
            assertEquals(5_000, station.sessions.get(0).commands.size());
            assertEquals("say word 0", station.sessions.get(0).commands.get(0));
        });
    }

    @Test
    public void aClientIsNotReadFromUntilTheEngineWantsMore() throws IOException {
        withClient("setReading", (station, client) -> {
            client.send(commands(0, 1));
            expect(client, 0, 1);
            FakeGateway.RecordingSession guest = station.sessions.get(0);
            guest.pausesReading = true;
            client.send(commands(1, 1));
            expect(client, 1, 1);
            client.send(commands(2, 1));
            assertFalse(
                    happensSoon(() -> guest.commands.size() > 2),
                    "a command was read although the engine had paused reading");
            guest.pausesReading = false;
            guest.connection.setReading(true);
            expect(client, 2, 1);
        });
    }

    /** Waits briefly, and returns whether a forbidden condition has become true. */
    private static boolean happensSoon(BooleanSupplier happened) {
        long began = System.nanoTime();
        while (!happened.getAsBoolean() && System.nanoTime() - began < TimeUnit.MILLISECONDS.toNanos(200)) {
            Thread.onSpinWait();
        }
        return happened.getAsBoolean();
    }

    @Test
    public void theEngineIsToldOnceThatAClientIsGone() throws IOException {
        withClient("the end of a client", (station, client) -> {
            client.send(commands(0, 1));
            expect(client, 0, 1);
            FakeGateway.RecordingSession guest = station.sessions.get(0);
            assertEquals(0, guest.closed.get());
            client.close();
            until("the engine is notified that the client has disconnected", () -> guest.closed.get() > 0);
            assertFalse(happensSoon(() -> guest.closed.get() > 1), "the engine was notified twice");
        });
    }

    /** No client command is read after {@code stopClients()}. */
    @Test
    public void whoStopsClientsReadsNoMoreOfTheirCommands() throws IOException {
        withClient("stopClients", (station, client) -> {
            client.send(commands(0, 1));
            expect(client, 0, 1);
            station.transport.stopClients();
            try {
                client.send(commands(1, 1));
            } catch (IOException e) {
                return; // the connection is closed already
            }
            assertFalse(
                    happensSoon(() -> station.sessions.get(0).commands.size() > 1),
                    "a command was read after the stop");
        });
    }

    /** The body of a test that uses a client whose connection was taken over. */
    private interface TakeoverScenario {
        void run(FakeGateway station, EchoHandler echo, Socket socket) throws IOException;
    }

    private void takeOver(String what, TakeoverScenario test) throws IOException {
        withClient(what, (station, client) -> {
            Optional<Socket> socket = client.socket();
            if (socket.isEmpty()) {
                throw new TestAbortedException(provider().name() + " " + what + ": its client has no socket()");
            }
            List<Command> commands = new ArrayList<>(commands(0, 100));
            commands.add(Command.of(FakeGateway.RecordingSession.LEAVE));
            client.send(commands);
            socket.get().getOutputStream().write(TYPED_AHEAD);
            expect(client, 0, 100);
            FakeGateway.RecordingSession guest = station.sessions.get(0);
            EchoHandler echo = guest.successor.join();
            if (echo == null) {
                throw new TestAbortedException(provider().name() + " " + what + ": its takeOver() returns false");
            }
            assertEquals(EchoHandler.GREETING, read(socket.get(), EchoHandler.GREETING.length()));
            assertEquals(new String(TYPED_AHEAD, US_ASCII), read(socket.get(), TYPED_AHEAD.length));
            test.run(station, echo, socket.get());
            assertEquals(100, guest.commands.size(), "the session has received more than its commands");
            assertEquals(1, guest.closed.get(), "the session ends once");
        });
    }

    private static String read(Socket socket, int length) throws IOException {
        return new String(socket.getInputStream().readNBytes(length), US_ASCII);
    }

    /** A handler that has taken over a connection is notified exactly once when the client disconnects. */
    @Test
    public void whoTakesAConnectionOverIsToldOnceThatItsClientIsGone() throws IOException {
        takeOver("the end of a connection that was taken over", (station, echo, socket) -> {
            assertSame(echo.connection.client(), echo.connection.client(), "a connection has one client of the node");
            assertEquals(0, echo.closed.get());
            socket.close();
            until("the handler is notified of the close", () -> echo.closed.get() > 0);
            until(
                    "the client of the node is closed",
                    () -> station.nodeClients.get(0).closed.get() > 0);
            assertFalse(happensSoon(() -> echo.closed.get() > 1), "the handler was notified twice");
        });
    }

    /** A handler that has taken over a connection sees whether the connection is writable. */
    @Test
    public void whoTakesAConnectionOverSeesWhetherItsClientReads() throws IOException {
        takeOver("isWritable", (station, echo, socket) -> {
            assertTrue(echo.connection.isWritable());
            int length = 32 * MIB; // This is more data than the operating system buffers for a client.
            echo.connection.write(ByteBuffer.allocate(length));
            assertFalse(echo.connection.isWritable());
            assertFalse(happensSoon(() -> echo.writable.get() > 0), "nothing was read yet");
            read(socket, length);
            until("the handler is notified that the connection is writable", () -> echo.writable.get() > 0);
            assertTrue(echo.connection.isWritable());
        });
    }

    /** Bytes that a handler wrote before closing its connection still reach the client. */
    @Test
    public void whoTakesAConnectionOverCanCloseItAfterLastWords() throws IOException {
        takeOver("closing a connection that was taken over", (station, echo, socket) -> {
            echo.connection.write(ByteBuffer.allocate(MIB));
            echo.connection.close();
            assertEquals(MIB, socket.getInputStream().readAllBytes().length);
            until("the handler is notified of the close", () -> echo.closed.get() > 0);
        });
    }

    // ---- security options

    @Test
    public void theProviderDeclaresItsSecurityOptions() {
        assertTrue(
                provider().securityOptions().isPresent(),
                "override TransportProvider.securityOptions(); return an empty set if the transport honours none");
    }

    @Test
    public void theTransportListensOnlyOnTheGivenAddress() throws IOException {
        try (SecurityFixture test = new SecurityFixture(this)) {
            ClientChecks.listeningAddress(test);
        }
    }

    private interface SecurityCheck {
        void run(SecurityFixture test) throws IOException, GeneralSecurityException;
    }

    private void ifDeclared(SecurityOption option, SecurityCheck check) throws IOException, GeneralSecurityException {
        try (SecurityFixture test = new SecurityFixture(this)) {
            if (!test.declares(option)) {
                throw new TestAbortedException(provider().name() + " does not declare " + option);
            }
            check.run(test);
        }
    }

    private void withClients(SecurityOption option, SecurityCheck check) throws IOException, GeneralSecurityException {
        if (!transportServesClients()) {
            throw new TestAbortedException(provider().name() + " serves no clients");
        }
        ifDeclared(option, check);
    }

    @Test
    public void noCommandRunsBeforeItsOwnClientHasLoggedIn() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.PASSWORD, ClientChecks::login);
    }

    @Test
    public void theTransportsOwnCommandsNeedALoginToo() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.PASSWORD, ClientChecks::ownCommands);
    }

    @Test
    public void aPeerWithoutTheSecretGetsAndDeliversNothing() throws IOException, GeneralSecurityException {
        ifDeclared(SecurityOption.PEER_SECRET, PeerSecretChecks::strangers);
    }

    @Test
    public void thePeerSecretCanBeIntroducedAndChangedNodeByNode() throws IOException, GeneralSecurityException {
        ifDeclared(SecurityOption.PEER_SECRET, PeerSecretChecks::rotation);
    }

    @Test
    public void plainTextIsNeitherServedNorSentWithTls() throws IOException, GeneralSecurityException {
        ifDeclared(SecurityOption.TLS, test -> new TlsChecks(test, TlsChecks.Source.PEM).plainText());
    }

    @Test
    public void anUntrustedCertificateIsRefused() throws IOException, GeneralSecurityException {
        ifDeclared(SecurityOption.TLS, test -> new TlsChecks(test, TlsChecks.Source.PEM).certificates());
    }

    @Test
    public void keystoresProtectLikePemFiles() throws IOException, GeneralSecurityException {
        ifDeclared(SecurityOption.TLS_CONTEXT, test -> new TlsChecks(test, TlsChecks.Source.STORES).plainText());
        ifDeclared(SecurityOption.TLS_CONTEXT, test -> new TlsChecks(test, TlsChecks.Source.STORES).certificates());
    }

    @Test
    public void anSslContextProtectsLikePemFiles() throws IOException, GeneralSecurityException {
        ifDeclared(SecurityOption.TLS_CONTEXT, test -> new TlsChecks(test, TlsChecks.Source.CONTEXT).plainText());
        ifDeclared(SecurityOption.TLS_CONTEXT, test -> new TlsChecks(test, TlsChecks.Source.CONTEXT).certificates());
    }

    @Test
    public void aCommandBeyondTheLimitsIsRefused() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.CLIENT_LIMITS, ClientChecks::sizes);
    }

    @Test
    public void aClientBeyondMaxConnectionsIsRefused() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.CLIENT_LIMITS, ClientChecks::connections);
    }

    @Test
    public void aClientThatDoesNotReadIsDisconnected() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.CLIENT_LIMITS, ClientChecks::output);
    }

    @Test
    public void anIdleClientIsDisconnected() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.CLIENT_LIMITS, ClientChecks::idleTimeout);
    }

    @Test
    public void aClientWithHalfACommandIsDisconnected() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.CLIENT_LIMITS, ClientChecks::partialCommandTimeout);
    }

    @Test
    public void clientsAreServedAtAClusterPort() throws IOException, GeneralSecurityException {
        withClients(SecurityOption.CLUSTER_PORTS, ClientChecks::clusterPorts);
    }
}
