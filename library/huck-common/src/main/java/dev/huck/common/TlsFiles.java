package dev.huck.common;

import dev.huck.raft.api.Options;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The contents of a node's PEM files, keystore and truststore, as read at one time. */
public final class TlsFiles {
    private final Options options;
    private final Map<Path, ByteBuffer> contents = new HashMap<>();

    private TlsFiles(Options options) {
        this.options = options;
    }

    /** Reads the files that the options name, if any, without parsing them yet. */
    public static TlsFiles read(Options options) throws IOException {
        TlsFiles files = new TlsFiles(options);
        for (Optional<Path> file : List.of(
                options.tlsCert(), options.tlsKey(), options.tlsCa(), options.tlsKeystore(), options.tlsTruststore())) {
            if (file.isPresent()) {
                files.contents.put(
                        file.get(), ByteBuffer.wrap(Pem.read(file.get()).content()));
            }
        }
        return files;
    }

    /** Whether the files' contents are the same; modification times and symbolic links are ignored. */
    public boolean hasSameContent(@Nullable TlsFiles other) {
        return other != null && contents.equals(other.contents);
    }

    /** Returns the node's key and certificate chain. The options must name a certificate or a keystore. */
    public PrivateKeyEntry key() throws GeneralSecurityException {
        if (options.tlsKeystore().isPresent()) {
            return store(options.tlsKeystore().get(), options.tlsKeystorePassword())
                    .key();
        }
        Pem certificate = pem(options.tlsCert().orElseThrow());
        return new PrivateKeyEntry(
                pem(options.tlsKey().orElseThrow()).keyOf(certificate),
                certificate.certificates().toArray(X509Certificate[]::new));
    }

    /** Returns the trusted authorities; empty for the JDK's default authorities. */
    public List<X509Certificate> authorities() throws IOException, GeneralSecurityException {
        if (options.tlsTruststore().isEmpty()) {
            return options.tlsCa().isPresent() ? pem(options.tlsCa().get()).certificates() : List.of();
        }
        Path file = options.tlsTruststore().get();
        List<X509Certificate> authorities =
                store(file, options.tlsTruststorePassword()).authorities();
        if (!Exposure.requiresSecret(options) && !options.insecure()) {
            refusePublicAuthorities(file, authorities);
        }
        return authorities;
    }

    /**
     * Many truststores begin as a copy of the JDK's. The comparison is with that file, and not with the default trust
     * manager, because {@code javax.net.ssl.trustStore} may well name the private truststore itself.
     */
    private static void refusePublicAuthorities(Path file, List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        Path cacerts = Path.of(System.getProperty("java.home", ""), "lib", "security", "cacerts");
        if (!Files.isReadable(cacerts)) {
            return;
        }
        KeyStore known = KeyStore.getInstance(cacerts.toFile(), (char[]) null);
        for (X509Certificate authority : authorities) {
            if (known.getCertificateAlias(authority) != null) {
                throw new KeyStoreException(file + " contains one of Java's default authorities ("
                        + authority.getSubjectX500Principal() + "), and anyone with its certificates could act as a"
                        + " node; keep only an authority of your own, or give all nodes a secret (--peer-secret-file)");
            }
        }
    }

    private KeyStoreFile store(Path file, Optional<String> password) throws GeneralSecurityException {
        return new KeyStoreFile(file, content(file), password.orElse(null));
    }

    private Pem pem(Path file) {
        return new Pem(file, content(file));
    }

    @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
    private byte[] content(Path file) {
        return Objects.requireNonNull(contents.get(file)).array();
    }
}
