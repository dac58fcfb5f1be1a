package dev.huck.raft.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.Pem;
import dev.huck.common.SslContexts;
import dev.huck.common.TlsFiles;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.TransportSecurity;
import dev.huck.raft.testkit.transport.SecurityFixture.Forbidden;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;

/** The tests of {@link dev.huck.raft.api.spi.SecurityOption#TLS} and of {@code TLS_CONTEXT}. */
final class TlsChecks {
    /** How the nodes get their certificates. */
    enum Source {
        PEM,
        STORES,
        CONTEXT
    }

    private static final String STORE_PASSWORD = "password of the stores";

    private final Source source;
    private final SecurityFixture test;
    private final TestAuthority trusted;
    private final TestAuthority untrusted;

    TlsChecks(SecurityFixture test, Source source) throws IOException, GeneralSecurityException {
        Path folder = test.folder();
        this.source = source;
        this.test = test;
        this.trusted = new TestAuthority(folder.resolve("trusted"));
        this.untrusted = new TestAuthority(folder.resolve("untrusted"));
    }

    /** Everybody trusts the node's authority, so only the node's own checks can stop a connection. */
    private Options.Builder options(TestAuthority.Identity identity) throws IOException, GeneralSecurityException {
        Options.Builder pem = SecurityFixture.options()
                .tlsCert(identity.certificate())
                .tlsKey(identity.key())
                .tlsCa(trusted.certificate());
        TlsFiles files = TlsFiles.read(pem.build());
        return switch (source) {
            case PEM -> pem;
            case CONTEXT -> SecurityFixture.options().tlsContext(SslContexts.of(files.key(), files.authorities()));
            case STORES ->
                SecurityFixture.options()
                        .tlsKeystore(store(files.key()))
                        .tlsKeystorePassword(STORE_PASSWORD)
                        .tlsTruststore(store(new KeyStore.TrustedCertificateEntry(
                                files.authorities().get(0))))
                        .tlsTruststorePassword(STORE_PASSWORD);
        };
    }

    private Path store(KeyStore.Entry entry) throws IOException, GeneralSecurityException {
        char[] password = STORE_PASSWORD.toCharArray();
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setEntry(
                "entry",
                entry,
                entry instanceof KeyStore.PrivateKeyEntry ? new KeyStore.PasswordProtection(password) : null);
        Path file = trusted.certificate().resolveSibling(UUID.randomUUID() + ".jks");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        return file;
    }

    private SSLContext withoutCertificate() throws IOException, GeneralSecurityException {
        return SslContexts.of(null, Pem.read(trusted.certificate()).certificates());
    }

    private List<String> clientAddresses(FakeGateway node) {
        return test.servesClients() ? node.addresses() : List.of();
    }

    void plainText() throws IOException, GeneralSecurityException {
        FakeGateway node = test.startWithAllPorts(options(trusted.issue(1)));
        FakeGateway peer = test.start(options(trusted.issue(1)));
        FakeGateway plain = test.start(SecurityFixture.options());
        for (String address : clientAddresses(node)) {
            assertFalse(test.serves(node, address), "a client was served without TLS at " + address);
            assertTrue(
                    test.serves(node, test.proxy(address, withoutCertificate()).address()),
                    "a client with TLS and without a certificate was not served at " + address);
        }
        test.assertOnlyPeersExchange(
                node,
                peer,
                Forbidden.frames(plain, node, "a peer without TLS has delivered a frame"),
                Forbidden.frames(node, plain, "a peer without TLS has received a frame"),
                Forbidden.onTheWire(
                        node, test.proxy(peer.transport.address(), null), "a frame was sent in plain text"));
    }

    void certificates() throws IOException, GeneralSecurityException {
        FakeGateway node = test.startWithAllPorts(options(trusted.issue(1)));
        FakeGateway peer = test.start(options(trusted.issue(1)));
        FakeGateway stranger = test.start(options(untrusted.issue(1)));
        FakeGateway otherHost = test.start(options(trusted.issue(2)));
        FakeGateway plain = test.start(SecurityFixture.options());
        String anonymous = "a peer without a certificate has delivered a frame";
        test.assertOnlyPeersExchange(
                node,
                peer,
                Forbidden.frames(stranger, node, "a peer with an untrusted certificate has delivered a frame"),
                Forbidden.frames(node, stranger, "a peer with an untrusted certificate has received a frame"),
                Forbidden.frames(node, otherHost, "a peer with the certificate of another host has received a frame"),
                Forbidden.frames(plain, node, anonymous)
                        .through(test.proxy(node.transport.address(), withoutCertificate())));
        SSLContext untrustedClient =
                TransportSecurity.of(options(untrusted.issue(1)).build()).tls().orElseThrow();
        for (String address : clientAddresses(node)) {
            assertFalse(
                    test.serves(node, test.proxy(address, untrustedClient).address()),
                    "a client with an untrusted certificate was served at " + address);
        }
    }
}
