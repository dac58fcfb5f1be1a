package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@Tag("ci")
class PeerSecretTest {
    private static final String SECRET = "a secret of nodes";

    /**
     * Each row is a step of introducing or rotating a secret in a running cluster, by restarting one node at a time.
     */
    @ParameterizedTest
    @CsvSource({
        "one,      , one, ",
        "one,  none,    , ",
        "one,  none, one, none",
        "one,  none, one, ",
        "two,   one, one, ",
        "two,   one, two, one",
        "two,   one, two, ",
    })
    void nodesWithACommonSecretReachEachOther(String secret, String before, String others, String othersBefore)
            throws Exception {
        try (TransportFixture one = new TransportFixture(options(secret, before), true);
                TransportFixture other = new TransportFixture(options(others, othersBefore), true)) {
            assertFrameArrives(one, other);
            assertFrameArrives(other, one);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "one, two, it does not know the peers' secret (--peer-secret)",
        "   , two, a peer has to prove the peers' secret (--peer-secret)",
        "one,    , this node has no secret for peers (--peer-secret)",
    })
    void nodesWithoutACommonSecretAreRefusedAndBothLogWhy(String callers, String calleds, String why) throws Exception {
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture caller = new TransportFixture(options(callers, null), true);
                TransportFixture called = new TransportFixture(options(calleds, null), true)) {
            String address = called.transport.address();
            await().atMost(20, TimeUnit.SECONDS).until(() -> {
                caller.transport.send(address, Lane.CONTROL, "x".getBytes(US_ASCII));
                return logged.at(Level.WARN).stream()
                                .filter(line -> line.contains(why))
                                .count()
                        == 2;
            });
            assertTrue(logged.at(Level.WARN).stream()
                    .anyMatch(line -> line.startsWith("can't reach peer " + address + ": ") && line.contains(why)));
            assertEquals(0, called.engine.frames.size());
        }
    }

    @Test
    void peerSecretAuthenticationWorksOverTls(@TempDir Path directory) throws Exception {
        TestCertificateAuthority certificates = new TestCertificateAuthority(directory);
        try (TransportFixture one = new TransportFixture(certificates.node("a").peerSecret(SECRET), true);
                TransportFixture other =
                        new TransportFixture(certificates.node("b").peerSecret(SECRET), true)) {
            assertFrameArrives(one, other);
        }
    }

    @Test
    void certificateWithOnlyServerAuthSufficesTogetherWithThePeerSecret(@TempDir Path directory) throws Exception {
        TestCertificateAuthority certificates = new TestCertificateAuthority(directory);
        Options.Builder serverOnly = certificates.files("a", TestCertificateAuthority.serverOnly("a"));
        try (TransportFixture one = new TransportFixture(serverOnly.peerSecret(SECRET), true);
                TransportFixture other =
                        new TransportFixture(certificates.node("b").peerSecret(SECRET), true)) {
            assertFrameArrives(one, other);
            assertFrameArrives(other, one);
        }
    }

    @Test
    void whitespaceAroundASecretIsLoggedAndStaysPartOfTheSecret() throws Exception {
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture caller = new TransportFixture(options("one ", null), true);
                TransportFixture called = new TransportFixture(options("one", null), true)) {
            assertEquals(
                    List.of("the value of --peer-secret begins or ends with white space, which counts as part of the"
                            + " secret; all nodes need the same white space"),
                    logged.at(Level.WARN));
            await().atMost(20, TimeUnit.SECONDS).until(() -> {
                caller.transport.send(called.transport.address(), Lane.CONTROL, "x".getBytes(US_ASCII));
                return logged.at(Level.WARN).stream().anyMatch(line -> line.contains("does not know the peers'"));
            });
        }
    }

    private static Options.Builder options(String secret, String before) {
        Options.Builder options = TransportFixture.options();
        if (secret != null) {
            options.peerSecret(SECRET + secret);
        }
        if (before != null) {
            options.peerSecretBefore(before.equals("none") ? before : SECRET + before);
        }
        return options;
    }

    private static void assertFrameArrives(TransportFixture from, TransportFixture to) {
        await().atMost(20, TimeUnit.SECONDS).until(() -> {
            from.transport.send(to.transport.address(), Lane.CONTROL, "x".getBytes(US_ASCII));
            return !to.engine.frames.isEmpty();
        });
    }
}
