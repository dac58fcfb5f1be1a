package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.Options;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends mutated greetings and handshakes to a node that requires authentication. No frame may reach the engine, and no
 * input may cause an error in the node's log. Part of {@code bin/huck-fuzz}.
 */
@Timeout(600)
@Tag("fuzz")
@Tag("ci")
class PeerGreetingFuzzTest {
    private static final int ROUNDS = 100;
    private static final long NANOS = Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;
    private static final long SEED = Long.getLong("huck.seed", 20260101);

    private static final List<byte[]> VALID_PREFIXES = List.of(
            bytes("f5484b01" + "00000002" + "6869"),
            bytes("f5484b02" + "0036" + "0020" + "00".repeat(32) + "0005" + "613a373438" + "0005" + "623a373438"
                    + "0000"),
            bytes("f5484b02" + "0002" + "0000" + "0022" + "0020" + "ff".repeat(32)),
            bytes("16030100" + "2f0100002b0303" + "11".repeat(32) + "000002130101000000"),
            bytes("1503030002022e"),
            "PING\r\n*1\r\n$4\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII));

    @Test
    void mutatedGreetingsDeliverNoFrameWithoutThePeerSecret() throws Exception {
        fuzz(TransportFixture.options().peerSecret("a secret of nodes"));
    }

    @Test
    void mutatedGreetingsDeliverNoFrameToATlsNode(@TempDir Path directory) throws Exception {
        fuzz(new TestCertificateAuthority(directory).node("a"));
    }

    private static void fuzz(Options.Builder options) throws IOException {
        Random random = new Random(SEED);
        long end = System.nanoTime() + NANOS;
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served = new TransportFixture(options, true)) {
            for (int i = 0; i < ROUNDS || System.nanoTime() - end < 0; i++) {
                byte[] sent = mutate(VALID_PREFIXES.get(random.nextInt(VALID_PREFIXES.size())), random);
                int cut = random.nextInt(sent.length + 1);
                try (RawSocketClient wire = new RawSocketClient(served.transport.address())) {
                    wire.send(Arrays.copyOf(sent, cut));
                    wire.send(Arrays.copyOfRange(sent, cut, sent.length));
                    wire.socket.shutdownOutput();
                    wire.readToEnd(); // the node must close the connection, whatever was sent
                } catch (SocketException e) {
                    // the node refused the connection while the test was still sending
                }
                assertTrue(
                        served.engine.frames.isEmpty(),
                        () -> "a frame after " + HexFormat.of().formatHex(sent) + " of -Dhuck.seed=" + SEED);
            }
            assertEquals(List.of(), logged.at(Level.ERROR));
        }
    }

    /** Changes, omits or duplicates a few bytes. */
    private static byte[] mutate(byte[] right, Random random) {
        ByteArrayOutputStream wrong = new ByteArrayOutputStream();
        int one = 1 + random.nextInt(20);
        for (byte each : right) {
            switch (random.nextInt(one * 4)) {
                case 0 -> wrong.write(random.nextInt(256));
                case 1 -> wrong.write(each ^ (1 << random.nextInt(8)));
                case 2 -> {}
                case 3 -> {
                    wrong.write(each);
                    wrong.write(each);
                }
                default -> wrong.write(each);
            }
        }
        return wrong.toByteArray();
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }
}
