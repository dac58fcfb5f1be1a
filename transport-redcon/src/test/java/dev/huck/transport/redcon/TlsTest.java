package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import dev.huck.common.HostPort;
import dev.huck.raft.api.spi.Lane;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("ci")
class TlsTest {
    @TempDir
    static Path directory;

    private static TestCertificateAuthority certificates;

    @BeforeAll
    static void issue() throws Exception {
        certificates = new TestCertificateAuthority(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void tlsClientsNeedNoCertificate(String version) throws Exception {
        try (TransportFixture served = new TransportFixture(certificates.node("a"), true);
                SSLSocket client = certificates.connect(served.transport.address(), null)) {
            client.setEnabledProtocols(new String[] {version});
            assertEquals("+PONG\r\n", ask(client, "PING\r\n", 7));
            assertEquals("$5\r\nhello\r\n", ask(client, "ECHO hello\r\n", 11));
            assertEquals(version, client.getSession().getProtocol());
        }
    }

    @Test
    void peersExchangeFramesOverMutualTls() throws Exception {
        try (TransportFixture one = new TransportFixture(certificates.node("a"), true);
                TransportFixture other = new TransportFixture(certificates.node("b"), true)) {
            send(one, other, "there");
            send(other, one, "back");
        }
    }

    @Test
    void largeCommandsAndRepliesArriveCompleteOverTls() throws Exception {
        try (TransportFixture served = new TransportFixture(certificates.node("a"), true);
                SSLSocket client = certificates.connect(served.transport.address(), null)) {
            String text = "x".repeat(3_000_000);
            String bulk = "$" + text.length() + "\r\n" + text + "\r\n";
            assertEquals(bulk, ask(client, "*2\r\n$4\r\nECHO\r\n" + bulk, bulk.length()));
        }
    }

    /** Behaves like {@code printf … | client}: sends commands, half-closes, and then reads the replies. */
    @Test
    void halfClosedTlsClientGetsItsReplies() throws Exception {
        try (TransportFixture served = new TransportFixture(certificates.node("a"), true);
                SSLSocket client = certificates.connect(served.transport.address(), null)) {
            client.getOutputStream().write("PING\r\nECHO late\r\n".getBytes(US_ASCII));
            client.shutdownOutput();
            assertEquals("+PONG\r\n$4\r\nlate\r\n", rest(client));
        }
    }

    @Test
    void protocolErrorArrivesBeforeTheTlsConnectionCloses() throws Exception {
        try (TransportFixture served = new TransportFixture(certificates.node("a"), true);
                SSLSocket client = certificates.connect(served.transport.address(), null)) {
            client.getOutputStream().write("*nonsense\r\n".getBytes(US_ASCII));
            assertEquals("-ERR Protocol error: invalid multibulk length\r\n", rest(client));
        }
    }

    /** The ClientHello is written by hand, because Java's own client would refuse to send it. */
    @Test
    void oldTlsVersionIsRefusedWithAnAlertAndALogLine() throws Exception {
        String hello = "16 0302 002d" + " 01 000029 0302" + " 00".repeat(32) + " 00 0002 c009 0100";
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served = new TransportFixture(certificates.node("a"), true);
                Socket client = new Socket(
                        "127.0.0.1",
                        HostPort.parse(served.transport.address()).orElseThrow().port())) {
            client.getOutputStream().write(HexFormat.of().parseHex(hello.replace(" ", "")));
            String alert = HexFormat.of().formatHex(client.getInputStream().readNBytes(7));
            assertTrue(alert.matches("1503..00020246"), "not the fatal alert protocol_version: " + alert);
            await().until(() -> !logged.at(Level.WARN).isEmpty());
            String warning = logged.at(Level.WARN).get(0);
            assertTrue(warning.matches(".*(protocol TLSv1.1 is not enabled|UNSUPPORTED_PROTOCOL).*"), warning);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA"})
    void cipherSuitesWithoutAuthenticatedEncryptionAreRefused(String suite) throws Exception {
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served = new TransportFixture(certificates.node("a"), true);
                SSLSocket client = certificates.connect(served.transport.address(), null)) {
            client.setEnabledProtocols(new String[] {"TLSv1.2"});
            client.setEnabledCipherSuites(new String[] {suite});
            assertThrows(SSLException.class, client::startHandshake);
            await().until(() -> !logged.at(Level.WARN).isEmpty());
            String warning = logged.at(Level.WARN).get(0);
            assertTrue(warning.matches(".*(no cipher suites in common|NO_SHARED_CIPHER).*"), warning);
        }
    }

    @Test
    void plaintextConnectionsGetAnErrorThatAsksForTls() throws Exception {
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served = new TransportFixture(certificates.node("a"), true)) {
            String refusal = "-ERR this port speaks only TLS (redis-cli: --tls, nodes: --tls-cert)\r\n";
            assertEquals(refusal, served.exchange("PING\r\n"));
            assertEquals(refusal, served.connect().send("*1\r\n$4\r\nPING\r\n").readToEnd());
            assertEquals(refusal, served.exchange("\u00f5HK\u0001\0\0\0\1x"));
            assertEquals(0, served.engine.frames.size());
            assertEquals(1, logged.at(Level.WARN).size(), "once a minute: " + logged.at(Level.WARN));
        }
    }

    @Test
    void tlsIsRefusedOnAPlaintextPort() throws Exception {
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served = new TransportFixture();
                SSLSocket client = certificates.connect(served.transport.address(), null)) {
            assertThrows(SSLException.class, client::startHandshake);
            await().until(() -> !logged.at(Level.WARN).isEmpty());
            assertTrue(logged.at(Level.WARN).get(0).endsWith("this node does not speak TLS (--tls-cert)"));
        }
    }

    /** A client certificate is optional, but is verified if the client presents one. */
    @Test
    void presentedClientCertificateIsVerified(@TempDir Path elsewhere) throws Exception {
        X509Bundle foreign = TestCertificateAuthority.forLocalhost("c").buildIssuedBy(certificates.authority);
        TestCertificateAuthority others = new TestCertificateAuthority(elsewhere);
        try (TransportFixture served =
                        new TransportFixture(certificates.node("a").tlsCa(others.ca()), true);
                SSLSocket client = certificates.connect(served.transport.address(), foreign)) {
            // Java withholds a certificate that the server's authorities did not issue, so this client presents none.
            assertEquals("+PONG\r\n", ask(client, "PING\r\n", 7));
        }
        X509Bundle old = TestCertificateAuthority.expired("c").buildIssuedBy(certificates.authority);
        try (TransportLogCapture logged = new TransportLogCapture();
                TransportFixture served = new TransportFixture(certificates.node("a"), true);
                SSLSocket client = certificates.connect(served.transport.address(), old)) {
            assertThrows(IOException.class, () -> ask(client, "PING\r\n", 7));
            await().until(() -> !logged.at(Level.WARN).isEmpty());
            assertTrue(logged.at(Level.WARN).get(0).contains("its certificate is not valid now (NotAfter"));
        }
    }

    @Test
    void tlsClientBeyondTheLimitIsRefusedButAnAdministratorIsServed() throws Exception {
        try (TransportFixture served =
                        new TransportFixture(certificates.node("a").maxConnections(1), true);
                SSLSocket client = certificates.connect(served.transport.address(), null)) {
            assertEquals("+PONG\r\n", ask(client, "PING\r\n", 7));
            // Connect each client just before use: beyond the limit, a connection has only a second to identify itself.
            try (SSLSocket late = certificates.connect(served.transport.address(), null)) {
                late.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
                assertEquals("-ERR max number of clients reached\r\n", rest(late));
            }
            try (SSLSocket administrator = certificates.connect(served.transport.address(), null)) {
                assertEquals("+OK\r\n", ask(administrator, "CLIENT SETNAME administrator\r\n", 5));
            }
        }
    }

    /** Connections that claim to be nodes have their own handshake thread. */
    @Test
    void clientHandshakesDoNotLockOutPeers() throws Exception {
        try (TransportFixture one = new TransportFixture(certificates.node("a"), true);
                TransportFixture full =
                        new TransportFixture(certificates.node("b").maxConnections(1), true);
                SSLSocket client = certificates.connect(full.transport.address(), null)) {
            assertEquals("+PONG\r\n", ask(client, "PING\r\n", 7));
            // Beyond the limit, a peer has a second for its handshake, or its frame is lost. Each attempt competes with
            // new stalled handshakes.
            byte[] frame = null;
            for (int tries = 0; tries < 5 && frame == null; tries++) {
                for (int i = 0; i < 100; i++) {
                    full.connect().send("\u0016\u0003\u0001\u0001\0half of a hello");
                }
                one.transport.send(full.transport.address(), Lane.CONTROL, "hello".getBytes(US_ASCII));
                frame = full.engine.frames.poll(5, TimeUnit.SECONDS);
            }
            assertArrayEquals("hello".getBytes(US_ASCII), frame);
            assertEquals("+PONG\r\n", ask(client, "PING\r\n", 7));
        }
    }

    private static void send(TransportFixture from, TransportFixture to, String text) throws InterruptedException {
        from.transport.send(to.transport.address(), Lane.CONTROL, text.getBytes(US_ASCII));
        assertEquals(text, new String(to.engine.frames.take(), US_ASCII));
    }

    static String ask(SSLSocket client, String text, int length) throws IOException {
        client.getOutputStream().write(text.getBytes(US_ASCII));
        return new String(client.getInputStream().readNBytes(length), US_ASCII);
    }

    private static String rest(SSLSocket client) throws IOException {
        return new String(client.getInputStream().readAllBytes(), US_ASCII);
    }
}
