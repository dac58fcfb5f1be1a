package dev.huck.transport.redcon.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The period in which a node's certificate is usable, which each of its issuers limits too.
 *
 * @param path the node's certificate, followed by its issuers up to the first trusted authority
 */
record CertificateValidity(List<X509Certificate> path) {
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(14);

    /** A short-lived certificate is warned of only in the last fifth of its life, when its renewal is overdue. */
    private static final int LIFETIME_TO_WARNING_PERIOD = 5;

    /**
     * Finds the issuers of a certificate. Other certificates in the files don't count: bundles often contain expired
     * authorities and cross-signatures that no verifier needs.
     */
    static CertificateValidity of(List<X509Certificate> chain, List<X509Certificate> authorities) {
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(chain.get(0));
        while (next.isPresent() && !path.contains(next.get())) {
            X509Certificate certificate = next.get();
            path.add(certificate);
            next = authorities.contains(certificate)
                    ? Optional.empty()
                    : issuer(certificate, authorities).or(() -> issuer(certificate, chain));
        }
        return new CertificateValidity(List.copyOf(path));
    }

    private static Optional<X509Certificate> issuer(X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(candidate -> isIssuedBy(certificate, candidate))
                .max(Comparator.comparing(CertificateValidity::notAfter));
    }

    private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false; // another authority of the same name
        }
    }

    /** When the first certificate of the path expires. */
    Instant expiry() {
        return path.stream()
                .map(CertificateValidity::notAfter)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Describes why the certificate is not valid at the given time; empty if it is valid. */
    Optional<String> problem(Instant now) {
        for (X509Certificate certificate : path) {
            if (now.isAfter(notAfter(certificate))) {
                return Optional.of(describe(certificate, "expired at", notAfter(certificate)));
            }
            if (now.isBefore(notBefore(certificate))) {
                return Optional.of(describe(certificate, "is not valid before", notBefore(certificate)));
            }
        }
        return Optional.empty();
    }

    /** Describes a certificate of the path that expires soon after the given time; empty if there is none. */
    Optional<String> upcomingExpiry(Instant now) {
        return path.stream()
                .filter(certificate -> now.plus(warningPeriod(certificate)).isAfter(notAfter(certificate)))
                .min(Comparator.comparing(CertificateValidity::notAfter))
                .map(certificate -> describe(certificate, "expires at", notAfter(certificate)));
    }

    private static Duration warningPeriod(X509Certificate certificate) {
        Duration share =
                Duration.between(notBefore(certificate), notAfter(certificate)).dividedBy(LIFETIME_TO_WARNING_PERIOD);
        return share.compareTo(MAX_WARNING_PERIOD) < 0 ? share : MAX_WARNING_PERIOD;
    }

    private static String describe(X509Certificate certificate, String event, Instant time) {
        return "the certificate of " + certificate.getSubjectX500Principal() + " " + event + " " + time;
    }

    private static Instant notBefore(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    private static Instant notAfter(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }
}
