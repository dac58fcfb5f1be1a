package dev.huck.common;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A keystore or truststore in PKCS #12 or JKS. Error messages name the file, and never the password. */
public final class KeyStoreFile {
    private final Path file;
    private final char @Nullable [] password;
    private final KeyStore store;

    KeyStoreFile(Path file, byte[] content, @Nullable String password) throws GeneralSecurityException {
        this.file = file;
        this.password = password == null ? null : password.toCharArray();
        boolean isJks = content.length > 1 && content[0] == (byte) 0xfe && content[1] == (byte) 0xed;
        this.store = KeyStore.getInstance(isJks ? "JKS" : "PKCS12");
        try {
            // Without a password, the JDK would silently skip the encrypted certificates of PKCS #12.
            store.load(new ByteArrayInputStream(content), isJks ? this.password : passwordOrEmpty());
        } catch (IOException | GeneralSecurityException e) {
            throw new KeyStoreException(describe(e, content), e);
        }
    }

    /** Opens a store; the password is null if there is none. */
    public static KeyStoreFile read(Path file, @Nullable String password) throws IOException, GeneralSecurityException {
        return new KeyStoreFile(file, Pem.read(file).content(), password);
    }

    private String describe(Exception failure, byte[] content) {
        if (failure.getCause() instanceof UnrecoverableKeyException) {
            if (password != null && !StandardCharsets.US_ASCII.newEncoder().canEncode(new String(password))) {
                return "the password of " + file + " is wrong, or this Java takes only ASCII passwords for PKCS #12";
            }
            return password == null
                    ? file + " needs a password"
                    : "the password of " + file + " is wrong, or the file is damaged";
        }
        return new String(content, StandardCharsets.ISO_8859_1).contains("-----BEGIN ")
                ? file + " is in PEM, not in PKCS #12 or JKS; a node takes PEM with --tls-cert, --tls-key and --tls-ca"
                : file + " is damaged, or is neither in PKCS #12 nor in JKS (" + failure + ")";
    }

    private char[] passwordOrEmpty() {
        return password == null ? new char[0] : password;
    }

    /** Returns the only private key, with its certificate chain. */
    public PrivateKeyEntry key() throws GeneralSecurityException {
        String alias = keyAlias();
        PrivateKey key;
        try {
            key = (PrivateKey) store.getKey(alias, passwordOrEmpty());
        } catch (UnrecoverableKeyException e) {
            throw new KeyStoreException(
                    password == null
                            ? file + " needs a password"
                            : "the key '" + alias + "' in " + file + " has another password than the store; give both"
                                    + " the same one, with keytool -keypasswd",
                    e);
        }
        Certificate[] chain = store.getCertificateChain(alias);
        if (chain == null || chain.length == 0 || !Pem.matchesPublicKey(key, chain[0].getPublicKey())) {
            throw new KeyStoreException(file + " has no certificate that belongs to the key '" + alias + "'");
        }
        return new PrivateKeyEntry(key, chain);
    }

    private String keyAlias() throws KeyStoreException {
        List<String> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, PrivateKeyEntry.class)) {
                keys.add(alias);
            }
        }
        Collections.sort(keys);
        if (keys.isEmpty()) {
            throw new KeyStoreException(file + " contains no private key; it may be a truststore");
        }
        if (keys.size() > 1) {
            throw new KeyStoreException(file + " contains several private keys (" + String.join(", ", keys)
                    + "); copy one into a store of its own, with keytool -importkeystore -srcalias");
        }
        return keys.get(0);
    }

    /** Returns what the JDK would trust: the trusted certificates, and the certificate of each key. Never empty. */
    public List<X509Certificate> authorities() throws KeyStoreException {
        List<X509Certificate> found = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                found.add(certificate);
            }
        }
        if (found.isEmpty()) {
            throw new KeyStoreException(
                    file + " contains no certificate that is marked as trusted; add one with keytool -importcert");
        }
        return found;
    }
}
