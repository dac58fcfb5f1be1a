package dev.huck.transport.redcon.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * This node's certificate chain.
 *
 * @param chain the node's certificate, followed by the certificates of its issuers
 */
record TlsIdentity(List<X509Certificate> chain) {
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm'Z'").withZone(ZoneOffset.UTC);

    private static final String CLIENT_AUTH_OID = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE_OID = "2.5.29.37.0";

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
