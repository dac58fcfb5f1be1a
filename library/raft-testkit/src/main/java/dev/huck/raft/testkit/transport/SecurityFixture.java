package dev.huck.raft.testkit.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.SecurityOption;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The transports, clients and files of one test of a security option. Closing the fixture closes them all. */
final class SecurityFixture implements Closeable {
    private static final Duration MIN_OBSERVATION = Duration.ofMillis(200);
    private static final int PORT_ATTEMPTS = 5;

    private final TransportContract contract;
    private final Deque<Closeable> opened = new ArrayDeque<>();
    private int words;

    SecurityFixture(TransportContract contract) {
        this.contract = contract;
    }

    /** Frames that must not arrive. Their text is unique, and says what is wrong if they do. */
    record Forbidden(FakeGateway from, String address, BooleanSupplier hasArrived, String text) {
        static Forbidden frames(FakeGateway from, FakeGateway to, String text) {
            return new Forbidden(from, to.transport.address(), () -> hasReceived(to, text), text);
        }

        /** The frames must not even be sent, whatever the receiver would do with them. */
        static Forbidden onTheWire(FakeGateway from, RecordingProxy to, String text) {
            return new Forbidden(from, to.address(), () -> to.hasSeen(text), text);
        }

        Forbidden through(RecordingProxy proxy) {
            return new Forbidden(from, proxy.address(), hasArrived, text);
        }

        void sendAndCheck() {
            for (Lane lane : Lane.values()) {
                from.transport.send(address, lane, text.getBytes(US_ASCII));
            }
            from.transport.sendProbe(address, text.getBytes(US_ASCII));
            assertFalse(hasArrived.getAsBoolean(), text);
        }
    }

    static Options.Builder options() {
        return Options.builder().address("127.0.0.1:0").maxCommandBytes(1 << 20);
    }

    boolean declares(SecurityOption option) {
        return contract.provider()
                .securityOptions()
                .filter(declared -> declared.contains(option))
                .isPresent();
    }

    boolean servesClients() {
        return contract.transportServesClients();
    }

    FakeGateway start(Options.Builder options) throws IOException {
        FakeGateway gateway = new FakeGateway(contract.provider(), options.build());
        opened.push(gateway::close);
        return gateway.start();
    }

    /** Also opens a cluster port if the transport declares those, so that a test covers each port. */
    FakeGateway startWithAllPorts(Options.Builder options) throws IOException {
        for (int attempt = 1; declares(SecurityOption.CLUSTER_PORTS); attempt++) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                options.clusterPort(free.getLocalPort());
            }
            try {
                return start(options);
            } catch (IOException taken) {
                if (attempt == PORT_ATTEMPTS) {
                    throw taken;
                }
            }
        }
        return start(options);
    }

    RecordingProxy proxy(String target, @Nullable SSLContext tls) throws IOException {
        RecordingProxy proxy = new RecordingProxy(target, tls);
        opened.push(proxy);
        return proxy;
    }

    Path folder() throws IOException {
        Path folder = Files.createTempDirectory("huck-transport");
        opened.push(() -> {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        });
        return folder;
    }

    ProtocolClient client(String address) throws IOException {
        ProtocolClient client = contract.client(address)
                .orElseThrow(() -> new AssertionError("the declared option can't be tested without a client: override"
                        + " client(), or transportServesClients() if the transport has no clients"));
        opened.push(client::close);
        return client;
    }

    /** Connects a new client, which sends a command, and returns whether the engine has run that command. */
    boolean serves(FakeGateway gateway, String address, Object... moreArguments) {
        String word = "word" + ++words;
        Object[] arguments =
                Stream.concat(Stream.of(word), Arrays.stream(moreArguments)).toArray();
        try {
            ProtocolClient client = client(address);
            client.send(List.of(Command.of("say", arguments)));
            client.receive();
        } catch (IOException | RuntimeException refused) {
            // A refusal may be a closed connection, or bytes that the client does not understand.
        }
        return gateway.hasRun("say " + word);
    }

    private static boolean hasReceived(FakeGateway gateway, String text) {
        return gateway.frames.stream().anyMatch(frame -> Arrays.equals(frame, text.getBytes(US_ASCII)));
    }

    /** Sends a frame until it arrives. */
    void deliver(FakeGateway from, FakeGateway to, String what) {
        String text = what + " " + ++words;
        until(what, () -> {
            from.transport.send(to.transport.address(), Lane.CONTROL, text.getBytes(US_ASCII));
            return hasReceived(to, text);
        });
    }

    /**
     * Sends forbidden frames for more than twice as long as the first frames between two rightful peers take. So the
     * observation is longer on a slow machine, and a transport that delivers nothing at all fails.
     */
    void assertOnlyPeersExchange(FakeGateway one, FakeGateway other, Forbidden... forbidden) {
        List.of(forbidden).forEach(Forbidden::sendAndCheck);
        long began = System.nanoTime();
        deliver(one, other, "a frame of a rightful peer arrives");
        deliver(other, one, "a frame of a rightful peer arrives");
        long end = began + 2 * (System.nanoTime() - began) + MIN_OBSERVATION.toNanos();
        do {
            pause(50);
            List.of(forbidden).forEach(Forbidden::sendAndCheck);
        } while (System.nanoTime() - end < 0);
    }

    Duration timeout() {
        return contract.securityTestTimeout();
    }

    void until(String what, BooleanSupplier holds) {
        long end = System.nanoTime() + timeout().toNanos();
        while (!holds.getAsBoolean()) {
            assertTrue(
                    System.nanoTime() - end < 0, () -> "not within " + timeout().toMillis() + " ms: " + what);
            pause(10);
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : opened) {
            each.close();
        }
    }
}
