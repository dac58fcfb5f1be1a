package dev.huck.transport.redcon.tls;

import dev.huck.raft.api.internal.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * This node's private key and certificate chain, and the certificate authorities that the node trusts.
 *
 * @param chain the node's certificate, followed by the certificates of its issuers
 * @param authorities the trusted certificate authorities; empty for the JDK's default authorities
 */
record TlsIdentity(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm'Z'").withZone(ZoneOffset.UTC);

    private static final String CLIENT_AUTH_OID = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE_OID = "2.5.29.37.0";

    static TlsIdentity of(TlsFiles files) throws GeneralSecurityException {
        Pem ca = files.ca();
        return new TlsIdentity(
                files.key().keyOf(files.cert()),
                files.cert().certificates(),
                ca == null ? List.of() : ca.certificates());
    }

    /** Returns the JDK's trust manager for the authorities. */
    X509ExtendedTrustManager trustManager() throws GeneralSecurityException, IOException {
        KeyStore store = null;
        if (!authorities.isEmpty()) {
            store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("authority" + store.size(), authority);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** Whether a certificate has an extended key usage that does not allow it to authenticate a TLS client. */
    static boolean lacksClientAuth(X509Certificate certificate) throws CertificateParsingException {
        List<String> usages = certificate.getExtendedKeyUsage();
        return usages != null && !usages.contains(CLIENT_AUTH_OID) && !usages.contains(ANY_USAGE_OID);
    }

    /** Describes the certificate for logs. */
    @Override
    public String toString() {
        X509Certificate own = chain.get(0);
        return "certificate of " + own.getSubjectX500Principal() + " for " + names(own) + ", issued by "
                + own.getIssuerX500Principal() + ", valid from "
                + TIME_FORMAT.format(own.getNotBefore().toInstant()) + " to "
                + TIME_FORMAT.format(own.getNotAfter().toInstant());
    }

    private static String names(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? "no name"
                    : names.stream().map(name -> String.valueOf(name.get(1))).collect(Collectors.joining(", "));
        } catch (CertificateParsingException e) {
            return "names that can't be read";
        }
    }
}
