package dev.huck.transport.redcon.tls;

import dev.huck.raft.api.internal.Pem;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * This node's private key and certificate chain, and the certificate authorities that the node trusts.
 *
 * @param chain the node's certificate, followed by the certificates of its issuers
 * @param authorities the trusted certificate authorities; empty for the JDK's default authorities
 */
record TlsIdentity(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm'Z'").withZone(ZoneOffset.UTC);

    static TlsIdentity of(TlsFiles files) throws GeneralSecurityException {
        Pem ca = files.ca();
        return new TlsIdentity(
                files.key().keyOf(files.cert()),
                files.cert().certificates(),
                ca == null ? List.of() : ca.certificates());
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
