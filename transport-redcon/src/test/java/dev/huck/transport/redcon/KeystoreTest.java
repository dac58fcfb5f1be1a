package dev.huck.transport.redcon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.SslContexts;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import io.netty.pkitesting.X509Bundle;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reading of stores. The transport contract tests whom they admit. */
@Tag("ci")
class KeystoreTest {
    private static final String PASSWORD = "sesame of the store";

    @TempDir
    Path directory;

    private TestCertificateAuthority certificates;

    @BeforeEach
    void issue() throws Exception {
        certificates = new TestCertificateAuthority(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void aRenewedKeystoreIsUsedUnlessItIsUnusable(String type) throws Exception {
        try (TransportFixture served = new TransportFixture(keystore(type, PASSWORD, "old"), true)) {
            assertEquals("CN=old", subjectAfterReload(served));
            keystore(type, PASSWORD);
            assertEquals("CN=old", subjectAfterReload(served));
            keystore(type, PASSWORD, "new");
            assertEquals("CN=new", subjectAfterReload(served));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS"})
    void anUnusableStoreIsExplainedWithoutItsPassword(String type) throws Exception {
        assertRefused("contains no private key", keystore(type, PASSWORD));
        assertRefused("several private keys (a, b)", keystore(type, PASSWORD, "a", "b"));
        assertRefused("has another password than the store", keystore(type, "sesame of the key", "a"));
        assertRefused("no certificate that is marked as trusted", withTruststore(type));
        assertRefused("truststore is wrong", withTruststore(type).tlsTruststorePassword("sesame?"));
        Options.Builder options = keystore(type, PASSWORD, "a");
        Path file = directory.resolve("keystore");
        assertRefused("needs a password", TransportFixture.options().tlsKeystore(file));
        assertRefused("keystore is wrong", options.tlsKeystorePassword("sesame?"));
        assertRefused("only ASCII", options.tlsKeystorePassword("sesame\u00e9"));
        for (int length : new int[] {100, 1, 0}) {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));
            assertRefused("is damaged, or is neither", options);
        }
        assertRefused("is in PEM", options.tlsKeystore(certificates.ca()));
        assertRefused("there is no file", options.tlsKeystore(directory.resolve("none")));
    }

    @Test
    void aTruststoreWithAPublicAuthorityNeedsAPeerSecret() throws Exception {
        X509Certificate own = certificates.authority.getCertificate();
        new TransportFixture(withTruststore("JKS", own), true).close();
        Options.Builder options =
                withTruststore("JKS", own, SslContexts.trustManager(List.of()).getAcceptedIssuers()[0]);
        assertRefused("one of Java's default authorities", options);
        new TransportFixture(options.peerSecret("a secret of nodes"), true).close();
        assertRefused("one of Java's default authorities", options.peerSecretBefore("none"));
    }

    @Test
    void contradictoryAndIncompleteOptionsAreRefused() throws Exception {
        assertRefused("either tlsKeystore, or", certificates.node("a").tlsKeystore(directory));
        assertRefused("either tlsTruststore or", certificates.node("a").tlsTruststore(directory));
        assertRefused("can't be combined", certificates.node("a").tlsContext(SSLContext.getDefault()));
        assertRefused("needs tlsKeystore", TransportFixture.options().tlsTruststore(directory));
        assertRefused("needs tlsKeystore", TransportFixture.options().tlsKeystorePassword(PASSWORD));
        assertRefused("needs tlsTruststore", TransportFixture.options().tlsTruststorePassword(PASSWORD));
    }

    static void assertRefused(String why, Options.Builder options) {
        String message = assertThrows(
                        HuckException.StartFailed.class, () -> new TransportFixture(options, false).close())
                .getMessage();
        assertTrue(message.contains(why), message);
        assertFalse(message.contains("sesame"), message);
    }

    private String subjectAfterReload(TransportFixture served) throws Exception {
        ((RedconTransport) served.transport).tls.checkForNewCertificates();
        try (SSLSocket socket = certificates.connect(served.transport.address(), null)) {
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    private Options.Builder keystore(String type, String keyPassword, String... names) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        for (String name : names) {
            X509Bundle own = TestCertificateAuthority.forLocalhost(name).buildIssuedBy(certificates.authority);
            store.setKeyEntry(name, own.getKeyPair().getPrivate(), keyPassword.toCharArray(), own.getCertificatePath());
        }
        return TransportFixture.options().tlsKeystore(save(store, "keystore")).tlsKeystorePassword(PASSWORD);
    }

    private Options.Builder withTruststore(String type, X509Certificate... authorities) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("authority" + store.size(), authority);
        }
        return keystore(type, PASSWORD, "a")
                .tlsTruststore(save(store, "truststore"))
                .tlsTruststorePassword(PASSWORD);
    }

    private Path save(KeyStore store, String name) throws Exception {
        try (OutputStream out = Files.newOutputStream(directory.resolve(name))) {
            store.store(out, PASSWORD.toCharArray());
        }
        return directory.resolve(name);
    }
}
