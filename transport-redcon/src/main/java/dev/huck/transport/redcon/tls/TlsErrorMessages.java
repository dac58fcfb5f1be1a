package dev.huck.transport.redcon.tls;

import dev.huck.transport.redcon.io.SocketErrors;
import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Set;

/** Converts a TLS failure into a message that tells the operator what to fix. */
final class TlsErrorMessages {
    /** The numbers of the TLS alerts with which the other side rejects a certificate. */
    private static final Set<Integer> CERTIFICATE_ALERTS = Set.of(42, 43, 44, 45, 46, 48, 116);

    /** The names of the same alerts, as TLS implementations put them into exception messages. */
    private static final Set<String> CERTIFICATE_ALERT_NAMES = Set.of(
            "bad_certificate",
            "unsupported_certificate",
            "certificate_revoked",
            "certificate_expired",
            "certificate_unknown",
            "unknown_ca",
            "certificate_required");

    static final String NO_CLIENT_AUTH =
            "lacks the extended key usage clientAuth, which a node needs unless all nodes have --peer-secret";

    private TlsErrorMessages() {}

    /**
     * Describes a failure as a clause about the other side, such as "it does not speak TLS".
     *
     * @param alert the number of the alert that the other side sent; -1 for none
     * @param own this node's certificate
     */
    @SuppressWarnings("ReferenceEquality")
    static String describe(Throwable failure, int alert, TlsIdentity own) {
        Throwable cause = failure;
        while (cause.getCause() != null && cause.getCause() != cause) {
            cause = cause.getCause();
        }
        String message = String.valueOf(cause.getMessage());
        String lower = message.toLowerCase(Locale.ROOT);
        if (CERTIFICATE_ALERTS.contains(alert)
                || (lower.contains("alert") && CERTIFICATE_ALERT_NAMES.stream().anyMatch(lower::contains))) {
            return "it refuses this node's " + own;
        }
        if (cause instanceof NotSslRecordException) {
            return "it does not speak TLS";
        }
        if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
            return "its certificate is not valid now (" + message + ")";
        }
        if (cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException) {
            return "its certificate is of no authority that this node trusts (--tls-ca): " + message;
        }
        if (lower.startsWith("extended key usage") && lower.contains("client authentication")) {
            return "its certificate " + NO_CLIENT_AUTH;
        }
        if (lower.startsWith("no subject alternative") || lower.startsWith("no name matching")) {
            return "its certificate is for other names: " + message;
        }
        return SocketErrors.describe(cause);
    }
}
