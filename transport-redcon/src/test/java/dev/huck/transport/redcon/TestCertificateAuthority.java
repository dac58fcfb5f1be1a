package dev.huck.transport.redcon;

import dev.huck.raft.api.Options;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** A certificate authority for tests, which writes node certificates to PEM files. */
public final class TestCertificateAuthority {
    private final Path directory;
    final X509Bundle authority;

    public TestCertificateAuthority(Path directory) throws Exception {
        this.directory = directory;
        this.authority = new CertificateBuilder()
                .ecp256()
                .subject("CN=" + directory.getFileName())
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(ca(), authority.getCertificatePEM());
    }

    Path ca() {
        return directory.resolve("ca.crt");
    }

    /** Returns a builder for a certificate that is valid for localhost. */
    static CertificateBuilder forLocalhost(String name) {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .addSanIpAddress("127.0.0.1")
                .addSanDnsName("localhost");
    }

    /** Returns a builder for a certificate with only {@code serverAuth}, as public authorities issue them. */
    static CertificateBuilder serverOnly(String name) {
        return forLocalhost(name).addExtendedKeyUsageServerAuth();
    }

    static CertificateBuilder expired(String name) {
        Instant now = Instant.now();
        return forLocalhost(name).notBefore(now.minus(Duration.ofDays(9))).notAfter(now.minus(Duration.ofDays(1)));
    }

    /** Writes a certificate and its key, replacing the files of the same name. */
    Options.Builder files(String name, CertificateBuilder certificate) throws Exception {
        return files(name, certificate.buildIssuedBy(authority));
    }

    Options.Builder files(String name, X509Bundle certificate) throws IOException {
        Files.writeString(directory.resolve(name + ".crt"), certificate.getCertificatePathPEM());
        Files.writeString(directory.resolve(name + ".key"), certificate.getPrivateKeyPEM());
        return TransportFixture.options()
                .tlsCert(directory.resolve(name + ".crt"))
                .tlsKey(directory.resolve(name + ".key"))
                .tlsCa(ca());
    }

    /** Returns the options of a node with a valid certificate. */
    public Options.Builder node(String name) throws Exception {
        return files(name, forLocalhost(name));
    }

    /** Opens a TLS connection that trusts this authority. */
    SSLSocket connect(String address, @Nullable X509Bundle own) throws Exception {
        int port = Integer.parseInt(address.replaceFirst(".*:", ""));
        SSLSocket socket = (SSLSocket) context(own).getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    SSLContext context(@Nullable X509Bundle own) throws Exception {
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        authorities.setCertificateEntry("ca", authority.getCertificate());
        trusted.init(authorities);
        KeyManagerFactory keys = own == null ? null : own.toKeyManagerFactory();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys == null ? null : keys.getKeyManagers(), trusted.getTrustManagers(), new SecureRandom());
        return context;
    }
}
