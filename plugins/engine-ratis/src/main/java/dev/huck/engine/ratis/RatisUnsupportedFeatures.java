package dev.huck.engine.ratis;

import dev.huck.common.Exposure;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import java.util.Optional;

/**
 * Refuses the options and commands that the Ratis engine does not support, so that no user relies on them.
 * docs/reference/ratis.md lists the same features.
 */
final class RatisUnsupportedFeatures {
    static final String ERROR_PREFIX = "ERR not with this engine: ";
    private static final String RATIS_OWNS_LOG = "Ratis has its own log, and sends snapshots itself";
    private static final String PEERS_AVOID_PASSWORDS =
            "Ratis asks peers for no password, so anyone who can reach its port could"
                    + " read and change everything; stop all nodes, and start them with --peer-secret-file, or use --insecure";

    private RatisUnsupportedFeatures() {}

    static void refuse(Options options) {
        refuse(options.expect() > 0, "--expect; start one node alone, and the others with --join");
        refuse(options.discover().isPresent(), "--discover; name the members with --join");
        refuse(options.readmit(), "--readmit; remove the lost member, then join");
        refuse(
                options.peerSecret().isPresent() && !Exposure.requiresSecret(options),
                "--peer-secret-before none; stop all nodes, and start them with --peer-secret");
        refuse(
                options.password().isPresent() && Exposure.reliesOnPasswords(options),
                "--auth without --peer-secret; " + PEERS_AVOID_PASSWORDS);
        refuse(options.holdVersion(), "--hold-version; hold the versions with --protocol-max");
        refuse(options.tlsCert().isPresent(), "--tls-cert; let a proxy speak TLS");
        refuse(options.tlsKeystore().isPresent(), "--tls-keystore; let a proxy speak TLS");
        refuse(options.tlsContext().isPresent(), "tlsContext; let a proxy speak TLS");
        refuse(options.backend().isPresent(), "--backend; " + RATIS_OWNS_LOG);
        refuse(options.logTailBytes() != Options.builder().build().logTailBytes(), "--log-tail; " + RATIS_OWNS_LOG);
        refuse(options.compression(), "--compression; " + RATIS_OWNS_LOG);
        refuse(options.snapshotBytesPerSecond() > 0, "--snapshot-rate; " + RATIS_OWNS_LOG);
        refuse(options.snapshotsFromMembers(), "--snapshots-from-members; " + RATIS_OWNS_LOG);
        refuse(options.checkInvariants(), "--check-invariants; they are those of Huck's own engine");
    }

    static Optional<String> objectionToUser(Options options, String user) {
        return Exposure.canRequireLogin(user) && Exposure.reliesOnPasswords(options)
                ? Optional.of(PEERS_AVOID_PASSWORDS)
                : Optional.empty();
    }

    static void refuse(boolean wanted, String what) {
        if (wanted) {
            throw new HuckException.StartFailed(ERROR_PREFIX + what, null);
        }
    }

    static HuckException command(String what) {
        return new HuckException.Rejected(ERROR_PREFIX + what);
    }
}
