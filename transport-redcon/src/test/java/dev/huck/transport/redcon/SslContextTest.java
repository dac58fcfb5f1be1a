package dev.huck.transport.redcon;

import static dev.huck.transport.redcon.KeystoreTest.assertRefused;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node with the application's context. The transport contract tests whom it admits. */
@Tag("ci")
class SslContextTest {
    private TestCertificateAuthority certificates;

    @BeforeEach
    void createAuthority(@TempDir Path directory) throws Exception {
        certificates = new TestCertificateAuthority(directory);
    }

    @Test
    void anUnusableContextIsRefusedAtTheStart() throws Exception {
        assertRefused("presents no certificate", options(certificates.context(null)));
        assertRefused("not initialized", options(SSLContext.getInstance("TLS")));
    }

    @Test
    void aNewContextIsUsedUnlessItIsUnusableOrExpired() throws Exception {
        X509Bundle old = issue(2);
        X509Bundle expired = TestCertificateAuthority.expired("a").buildIssuedBy(certificates.authority);
        AtomicReference<SSLContext> current = new AtomicReference<>(certificates.context(old));
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().tlsContext(current::get), true)) {
            for (SSLContext unusable :
                    new SSLContext[] {null, certificates.context(null), certificates.context(expired)}) {
                current.set(unusable);
                assertPresents(old, served, 1);
            }
            X509Bundle renewed = issue(3);
            current.set(certificates.context(renewed));
            assertPresents(renewed, served, 1);
        }
    }

    @Test
    void peersConnectWhenAContextChangesItsOwnCertificateAndTheExpiryFollows() throws Exception {
        SSLContext context = certificates.context(issue(2));
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served =
                        new TransportFixture(options(context).peerSecret("a secret of nodes"), true)) {
            X509Bundle renewed = issue(3);
            context.init(
                    renewed.toKeyManagerFactory().getKeyManagers(),
                    new TrustManager[] {certificates.authority.toTrustManager()},
                    null);
            Options.Builder peer = options(certificates.context(issue(2))).peerSecret("a secret of nodes");
            // The later connections resume the TLS session of the first.
            for (byte i = 0; i < 3; i++) {
                byte[] frame = {i};
                try (TransportFixture caller = new TransportFixture(peer, true)) {
                    await().until(() -> {
                        caller.transport.send(served.transport.address(), Lane.CONTROL, frame);
                        return served.engine.frames.stream().anyMatch(received -> received[0] == frame[0]);
                    });
                }
            }
            assertEquals(List.of(), logged.at(Level.WARN));
            assertPresents(renewed, served, 30);
        }
    }

    @Test
    void cipherSuitesWithoutAuthenticatedEncryptionAreRefused() throws Exception {
        try (TransportFixture served = new TransportFixture(options(certificates.context(issue(2))), true);
                SSLSocket strong = certificates.connect(served.transport.address(), null);
                SSLSocket weak = certificates.connect(served.transport.address(), null)) {
            strong.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"});
            assertEquals("+PONG\r\n", TlsTest.ask(strong, "PING\r\n", 7));
            weak.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"});
            assertThrows(IOException.class, weak::startHandshake);
        }
    }

    private static Options.Builder options(SSLContext context) {
        return TransportFixture.options().tlsContext(context);
    }

    private X509Bundle issue(int days) throws Exception {
        return TestCertificateAuthority.forLocalhost("a")
                .notAfter(Instant.now().plus(Duration.ofDays(days)))
                .buildIssuedBy(certificates.authority);
    }

    private void assertPresents(X509Bundle expected, TransportFixture served, int afterChecks) throws Exception {
        for (int i = 0; i < afterChecks; i++) {
            ((RedconTransport) served.transport).tls.checkForNewCertificates();
        }
        try (SSLSocket socket = certificates.connect(served.transport.address(), null)) {
            assertEquals(expected.getCertificate(), socket.getSession().getPeerCertificates()[0]);
        }
        assertEquals(
                Optional.of(expected.getCertificate().getNotAfter().toInstant()), served.transport.certificateExpiry());
    }
}
