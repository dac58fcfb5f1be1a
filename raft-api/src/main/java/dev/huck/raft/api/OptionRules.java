package dev.huck.raft.api;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Refuses {@link Options} that are out of range, or contradict each other. */
final class OptionRules {
    private static final int MAX_ID_LENGTH = 255;
    private static final int MAX_EXPECTED_NODES = 99;
    private static final int MAX_SHARDS = 1024;
    private static final int MAX_PORT = 65535;
    /** The maximum length of a DNS label. */
    private static final int MAX_DISCOVERY_NAME_BYTES = 63;

    private final OptionValues values;

    OptionRules(OptionValues values) {
        this.values = values;
    }

    /** @throws HuckException.StartFailed at the first broken rule */
    void check() {
        check(values.heartbeat.toNanos() > 0, "heartbeat must be positive");
        check(
                values.electionTimeoutMin.compareTo(values.heartbeat.multipliedBy(3)) >= 0,
                "electionTimeoutMin must be at least three heartbeats");
        check(
                values.electionTimeoutMax.compareTo(values.electionTimeoutMin) > 0,
                "electionTimeoutMax must be longer than electionTimeoutMin");
        check(
                values.shards >= 0 && values.shards <= MAX_SHARDS,
                "shards must be 1 to " + MAX_SHARDS + ", or 0 for none");
        check(
                values.shards == 0 || values.redirect == Redirect.FORWARD,
                "redirect must be forward in a cluster with shards: give cluster clients a clusterPort");
        checkClusterPorts();
        for (String kind : values.leaderTasks.keySet()) {
            check(
                    kind.equals(Groups.DEFAULT) || values.kinds.containsKey(kind),
                    "whileLeader names the unknown kind '" + kind + "': register it with kind(name, machine)");
        }
        check(
                values.compareInterval.isZero()
                        || (values.compareInterval.toSeconds() >= 1 && values.compareInterval.toDays() <= 365),
                "compareInterval must be zero, or between a second and a year");
        check(values.snapshotsKept >= 1, "snapshotsKept must be at least 1");
        check(
                values.maxCommandBytes >= 1024 && values.maxCommandBytes <= 512 << 20,
                "maxCommandBytes must be 1 KiB to 512 MiB");
        check(values.memoryBudgetBytes >= 1 << 20, "memoryBudgetBytes must be at least 1 MiB");
        check(values.tableStoreMemoryBytes >= 16 << 20, "tableStoreMemoryBytes must be at least 16 MiB");
        check(values.maxConnections >= 1, "maxConnections must be at least 1");
        check(
                values.sessionExpiry.compareTo(Duration.ZERO) > 0 && values.sessionExpiry.toDays() <= 3652,
                "sessionExpiry must be positive and at most 10 years");
        check(values.maxSessions >= 1, "maxSessions must be at least 1");
        check(values.sessionReplyBytes >= 0, "sessionReplyBytes must not be negative");
        check(values.sessionTotalBytes >= 0, "sessionTotalBytes must not be negative");
        check(
                values.protocolMax == 0 || values.protocolMax >= 6,
                "protocolMax must be 6, the protocol of Huck 1.0, or higher; a cluster with an older protocol must stop"
                        + " all its nodes before the upgrade, or upgrade to 1.0.0 first");
        check(
                values.restore == null
                        || values.expect > 0
                        || (values.join == null && !values.learner && values.discover == null),
                "restore creates a new cluster, so it can't be combined with join, discover or learner, unless all"
                        + " nodes have the same options and expect");
        check(
                values.restoreBefore == null || values.restore != null,
                "restoreBefore needs restore, which names the backups");
        check(
                values.zone == null || values.zone.matches("[\\w.-]{1,63}"),
                "zone must have 1 to 63 ASCII letters, digits, dots, dashes and underscores");
        check(values.leaderPriority >= 0 && values.leaderPriority <= 1000, "leaderPriority must be between 0 and 1000");
        check(
                !values.restoreRelease || values.restore != null,
                "restoreRelease needs restore, which names the backups");
        check(values.restoreNodes >= 0, "restoreNodes must not be negative");
        check(
                values.restoreNodes == 0 || values.restore != null,
                "restoreNodes needs restore, which names the backups");
        check(
                values.backupInterval.toSeconds() >= 1 && values.backupInterval.toDays() <= 3652,
                "backupInterval must be between a second and 10 years");
        check(
                values.backupRetention.toSeconds() >= 1 && values.backupRetention.toDays() <= 36525,
                "backupRetention must be between a second and 100 years");
        check(
                values.backupDirectory == null
                        || !values.backupDirectory
                                .toAbsolutePath()
                                .normalize()
                                .startsWith(values.directory.toAbsolutePath().normalize()),
                "backupDirectory must be outside the node's directory, and preferably on another disk");
        check(
                values.expect == 0 || (values.expect >= 2 && values.expect <= MAX_EXPECTED_NODES),
                "expect must be 2 to " + MAX_EXPECTED_NODES + ": a cluster of one node is created without it");
        check(
                values.expect == 0 || values.join != null || values.discover != null,
                "expect needs join or discover as well, to find the other nodes");
        check(
                values.expect == 0 || !values.learner,
                "a learner does not help to form a cluster, so expect can't be combined with learner");
        check(
                values.discover == null
                        || (isName(values.discover)
                                && values.discover.getBytes(StandardCharsets.UTF_8).length <= MAX_DISCOVERY_NAME_BYTES),
                "discover must be a name of 1 to " + MAX_DISCOVERY_NAME_BYTES + " bytes without white space");
        check(
                !values.standalone || values.redirect == Redirect.FORWARD,
                "standalone must be off unless redirect is forward: a single Redis master never redirects");
        check(!values.leaderPatience.isNegative(), "leaderPatience must not be negative");
        checkTls();
        check(values.password == null || !values.password.isBlank(), "password must not be empty");
        check(values.peerSecret == null || !values.peerSecret.isBlank(), "peerSecret must not be empty");
        check(
                values.peerSecretBefore == null || !values.peerSecretBefore.isBlank(),
                "peerSecretBefore must not be empty");
        check(
                values.peerSecretBefore == null || values.peerSecret != null,
                "peerSecretBefore needs peerSecret as well");
        check(
                values.join == null
                        || values.expect != 0
                        || !values.join.equals(values.advertise == null ? values.address : values.advertise),
                "a node can't join itself");
        check(
                values.id == null || isName(values.id),
                "id must have 1 to " + MAX_ID_LENGTH + " characters, none of them white space");
    }

    private static boolean isName(String id) {
        return !id.isEmpty()
                && id.length() <= MAX_ID_LENGTH
                && id.chars().noneMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c));
    }

    private void checkClusterPorts() {
        int further = values.lastClusterPort - values.clusterPort;
        check(
                further >= 0 && further < MAX_SHARDS,
                "clusterPort must be one port, or a rising range of at most " + MAX_SHARDS + " ports");
        check(
                (values.clusterPort > 0 || values.lastClusterPort == 0)
                        && values.clusterPort >= 0
                        && values.lastClusterPort <= MAX_PORT
                        && (values.clusterPort == 0
                                || IntStream.rangeClosed(values.clusterPort, values.lastClusterPort)
                                        .noneMatch(port -> values.address.endsWith(":" + port))),
                "clusterPort must be a port other than the node's own, or 0 for none");
        check(
                values.clusterPort == 0 || further + 1 >= values.shards,
                "clusterPort needs a port for each of the " + values.shards + " shards: " + values.clusterPort + "-"
                        + (values.clusterPort + values.shards - 1));
        check(
                values.clusterAnnouncePort == 0
                        || (values.clusterPort > 0
                                && values.clusterAnnouncePort > 0
                                && values.clusterAnnouncePort <= MAX_PORT - further),
                "clusterAnnouncePort needs a clusterPort, and must leave room for its range");
    }

    private void checkTls() {
        check(
                values.tlsContext == null
                        || Stream.of(
                                        values.tlsCert,
                                        values.tlsKey,
                                        values.tlsCa,
                                        values.tlsKeystore,
                                        values.tlsTruststore)
                                .allMatch(Objects::isNull),
                "tlsContext has its own key and authorities, so it can't be combined with TLS files");
        check(
                values.tlsKeystore == null || (values.tlsCert == null && values.tlsKey == null),
                "set either tlsKeystore, or tlsCert and tlsKey");
        check(values.tlsTruststore == null || values.tlsCa == null, "set either tlsTruststore or tlsCa");
        check(
                (values.tlsCert == null) == (values.tlsKey == null),
                "tlsCert and tlsKey must be set together: a certificate and its private key");
        boolean hasKey = values.tlsCert != null || values.tlsKeystore != null;
        check(values.tlsCa == null || hasKey, "tlsCa needs tlsCert and tlsKey as well");
        check(values.tlsTruststore == null || hasKey, "tlsTruststore needs tlsKeystore as well");
        check(
                values.tlsKeystorePassword == null || values.tlsKeystore != null,
                "tlsKeystorePassword needs tlsKeystore as well");
        check(
                values.tlsTruststorePassword == null || values.tlsTruststore != null,
                "tlsTruststorePassword needs tlsTruststore as well");
    }

    private static void check(boolean holds, String message) {
        if (!holds) {
            throw new HuckException.StartFailed("ERR " + message, null);
        }
    }
}
