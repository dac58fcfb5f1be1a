package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Lane;
import io.netty.pkitesting.CertificateBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that, when TLS between two nodes fails, both nodes log the reason. */
@Timeout(60)
@Tag("ci")
class TlsBetweenPeersTest {
    private static final String REFUSED = "it refuses this node's certificate of CN=";

    @TempDir
    static Path directory;

    private static TestCertificateAuthority certificates;
    private static TestCertificateAuthority others;

    @BeforeAll
    static void issue() throws Exception {
        certificates = new TestCertificateAuthority(Files.createDirectory(directory.resolve("ours")));
        others = new TestCertificateAuthority(Files.createDirectory(directory.resolve("others")));
    }

    @Test
    void bothNodesLogACertificateFromAnUntrustedAuthority() throws Exception {
        assertBothLog(
                certificates.node("caller"),
                others.node("called"),
                "its certificate is of no authority that this node trusts",
                REFUSED + "called for 127.0.0.1, localhost, issued by CN=others, valid from ");
    }

    @Test
    void bothNodesLogAnExpiredServerCertificate() throws Exception {
        assertBothLog(
                certificates.node("caller"),
                certificates.files("called", TestCertificateAuthority.expired("called")),
                "its certificate is not valid now (NotAfter: ",
                REFUSED + "called");
    }

    @Test
    void bothNodesLogAnExpiredClientCertificate() throws Exception {
        assertBothLog(
                certificates.files("caller", TestCertificateAuthority.expired("caller")),
                certificates.node("called"),
                REFUSED + "caller",
                "its certificate is not valid now (NotAfter: ");
    }

    @Test
    void bothNodesLogAnExpiredClientCertificateWhenAPeerSecretIsSet() throws Exception {
        String secret = "a secret of nodes";
        assertBothLog(
                certificates
                        .files("caller", TestCertificateAuthority.expired("caller"))
                        .peerSecret(secret),
                certificates.node("called").peerSecret(secret),
                REFUSED + "caller",
                "its certificate is not valid now (NotAfter: ");
    }

    @Test
    void bothNodesLogACertificateWithoutClientAuthIfThereIsNoPeerSecret() throws Exception {
        assertBothLog(
                certificates.files("caller", TestCertificateAuthority.serverOnly("caller")),
                certificates.node("called"),
                REFUSED + "caller",
                "its certificate lacks the extended key usage clientAuth, which a node needs unless all nodes have");
    }

    @Test
    void certificateWithoutClientAuthIsRefusedWhileThePeerSecretIsOptional() throws Exception {
        assertBothLog(
                certificates.files("caller", TestCertificateAuthority.serverOnly("caller")),
                certificates.node("called").peerSecret("a secret of nodes").peerSecretBefore("none"),
                REFUSED + "caller",
                "its certificate lacks the extended key usage clientAuth");
    }

    @Test
    void expiredCertificateWithoutClientAuthIsRefusedDespiteThePeerSecret() throws Exception {
        String secret = "a secret of nodes";
        CertificateBuilder expired = TestCertificateAuthority.expired("caller").addExtendedKeyUsageServerAuth();
        assertBothLog(
                certificates.files("caller", expired).peerSecret(secret),
                certificates.node("called").peerSecret(secret),
                REFUSED + "caller",
                "its certificate is not valid now (NotAfter: ");
    }

    @Test
    void bothNodesLogACertificateForAnotherHostName() throws Exception {
        CertificateBuilder elsewhere =
                new CertificateBuilder().ecp256().subject("CN=called").addSanDnsName("n1.example");
        assertBothLog(
                certificates.node("caller"),
                certificates.files("called", elsewhere),
                "its certificate is for other names: No subject alternative names matching IP address 127.0.0.1",
                REFUSED + "called for n1.example");
    }

    /** Java presents no certificate to a server that requests other authorities. */
    @Test
    void bothNodesLogAMissingClientCertificate() throws Exception {
        String why = "a node needs a certificate that this one trusts (--tls-cert, --tls-ca)";
        assertBothLog(
                others.node("caller").tlsCa(certificates.ca()), certificates.node("called"), "'ERR " + why, ": " + why);
    }

    @Test
    void bothNodesLogAPlaintextConnectionToATlsPort() throws Exception {
        String why = "this port speaks only TLS (redis-cli: --tls, nodes: --tls-cert)";
        assertBothLog(TransportFixture.options(), certificates.node("called"), "'ERR " + why, ": " + why);
    }

    @Test
    void bothNodesLogATlsConnectionToAPlaintextPort() throws Exception {
        assertBothLog(
                certificates.node("caller"),
                TransportFixture.options(),
                "it does not speak TLS",
                "this node does not speak TLS (--tls-cert)");
    }

    private static void assertBothLog(
            Options.Builder caller, Options.Builder called, String callersWords, String calledsWords) throws Exception {
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture one = new TransportFixture(caller, true);
                TransportFixture other = new TransportFixture(called, true)) {
            String address = other.transport.address();
            await().atMost(20, TimeUnit.SECONDS).untilAsserted(() -> {
                one.transport.send(address, Lane.CONTROL, "x".getBytes(US_ASCII));
                List<String> warnings = logged.at(Level.WARN);
                assertEquals(
                        List.of(1L, 1L),
                        List.of(
                                count(warnings, "can't reach peer " + address + ": ", callersWords),
                                count(warnings, " 127.0.0.1:", calledsWords)
                                        - count(warnings, "can't reach peer ", calledsWords)),
                        () -> String.join("\n", warnings));
            });
            assertEquals(0, other.engine.frames.size(), "frames of a peer that was refused");
        }
    }

    private static long count(List<String> lines, String start, String words) {
        return lines.stream()
                .filter(line -> line.contains(start) && line.contains(words))
                .count();
    }
}
