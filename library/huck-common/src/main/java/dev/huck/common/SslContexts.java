package dev.huck.common;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates the JDK's TLS objects from keys and certificates. */
public final class SslContexts {
    private SslContexts() {}

    /**
     * Creates a context.
     *
     * @param key null to present no certificate
     * @param authorities empty for the JDK's default authorities
     */
    public static SSLContext of(@Nullable PrivateKeyEntry key, List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        char[] noPassword = {};
        KeyStore own = emptyStore();
        if (key != null) {
            own.setKeyEntry("own", key.getPrivateKey(), noPassword, key.getCertificateChain());
        }
        KeyManagerFactory identity = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        identity.init(own, noPassword);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity.getKeyManagers(), new TrustManager[] {trustManager(authorities)}, null);
        return context;
    }

    /** Returns a trust manager for the authorities, or for the JDK's default authorities if the list is empty. */
    public static X509ExtendedTrustManager trustManager(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("authority" + store.size(), authority);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(authorities.isEmpty() ? null : store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }
}
