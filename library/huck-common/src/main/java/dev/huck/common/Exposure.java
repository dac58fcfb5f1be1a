package dev.huck.common;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import java.util.ArrayList;
import java.util.List;

/** Checks that authentication is configured before a node listens on an address that other hosts can reach. */
public final class Exposure {
    /**
     * The value of the previous peer secret which means that there was none, so that peers without a secret are
     * accepted.
     */
    private static final String NO_PREVIOUS_SECRET = "none";

    private Exposure() {}

    /**
     * Refuses to listen on a non-loopback address, unless both clients and peers must authenticate.
     *
     * @throws HuckException.StartFailed with a message that names the missing settings
     */
    public static void check(Options options, HostPort wanted) {
        String missing = missing(options);
        if (!missing.isEmpty()) {
            throw new HuckException.StartFailed(
                    "ERR refusing to listen on " + wanted
                            + " without authentication: anyone who can reach the port could"
                            + " read and change everything; " + missing
                            + "; or listen on loopback, or use --insecure",
                    null);
        }
    }

    /**
     * Returns instructions for configuring the missing authentication; empty if nothing is missing or {@code insecure}
     * is set.
     */
    public static String missing(Options options) {
        List<String> missing = new ArrayList<>();
        if (options.password().isEmpty()) {
            missing.add("set a password for clients (--auth-file)");
        }
        if (!requiresSecret(options) && options.tlsContext().isPresent()) {
            missing.add("give all nodes a secret (peerSecret), because an SSLContext may trust public authorities");
        } else if (!authenticatesPeers(options)) {
            missing.add("give all nodes a secret (--peer-secret-file) or certificates of an authority of your own"
                    + (options.tlsKeystore().isPresent()
                            ? " (--tls-truststore)"
                            : " (--tls-cert, --tls-key, --tls-ca)"));
        }
        return options.insecure() ? "" : String.join(", and ", missing);
    }

    /**
     * Whether peers need the peer secret or a certificate. TLS without a private authority does not count, because anybody can get a
     * certificate from a public one.
     */
    public static boolean authenticatesPeers(Options options) {
        return requiresSecret(options)
                || options.tlsCa().isPresent()
                || options.tlsTruststore().isPresent();
    }

    /**
     * Whether the options neither protect the links between nodes nor accept that they are open. Then only {@link PeerPasswords} can
     * keep a stranger from getting around the clients' passwords.
     */
    public static boolean reliesOnPasswords(Options options) {
        return !authenticatesPeers(options) && options.peerSecret().isEmpty() && !options.insecure();
    }

    /** Whether a change of this user can make clients log in. While {@code default} needs no password, other users protect nothing. */
    public static boolean canRequireLogin(String user) {
        return user.equals("default");
    }

    /** Whether peers must authenticate with the peer secret. */
    public static boolean requiresSecret(Options options) {
        return options.peerSecret().isPresent()
                && !NO_PREVIOUS_SECRET.equals(options.peerSecretBefore().orElse(null));
    }
}
