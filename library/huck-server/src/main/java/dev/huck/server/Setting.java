package dev.huck.server;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The settings, as command-line options and environment variables: {@code --election-timeout-min} is
 * {@code HUCK_ELECTION_TIMEOUT_MIN}.
 */
enum Setting {
    PORT("p", "port", "port for clients and peers; 0 chooses a free port (default: " + Setting.DEFAULT_PORT + ")"),
    ADDR("a", "[host][:port]", "address to listen on (default: 127.0.0.1:" + Setting.DEFAULT_PORT + ")"),
    ADVERTISE("host:port", "address at which clients and peers reach this node (default: the listen address)"),
    ID("n", "id", "the node's permanent id (default: the advertised address at the first start)"),
    DIR("d", "directory", "the node's own data directory (default: " + Setting.DEFAULT_DIRECTORY + ")"),
    JOIN(
            "j",
            "[host][:port]",
            "members of the cluster to join, separated by commas; a port alone means localhost,"
                    + " and a host alone means port " + Setting.DEFAULT_PORT),
    EXPECT(
            "number",
            "with an empty directory, bootstrap one cluster of this many nodes, which all start"
                    + " with this option and find each other by --join or --discover"),
    DISCOVER("name", "use multicast DNS to find the nodes that are started with the same name"),
    ZONE("name", "this node's availability zone; a group's replicas are put into different zones"),
    LEADER_PRIORITY(
            "number", "the voter with the highest priority leads; with 0, this node leads only if no other can"),
    LEARNER("", "join as a learner, which does not vote until RAFT PROMOTE"),
    READMIT("", "with an empty directory, replace the unreachable member that has this node's id or address"),
    RESTORE("path", "with an empty directory, create a new cluster from this backup file or folder of backups"),
    RESTORE_BEFORE("point", "restore only the commands before this time or position (see huck-log commands)"),
    RESTORE_NODES("count", "spread the restored groups over this many nodes, which all read the backups"),
    RESTORE_RELEASE("", "let the restored cluster run leader tasks and write backups without RAFT RELEASE"),
    BACKUP_DIR("path", "write backups and the log to this folder or s3://bucket/prefix; nodes may share it"),
    BACKUP_INTERVAL("time", "time between full backups (default: 6h)"),
    BACKUP_RETENTION("time", "how far back the backups must reach; older files are deleted (default: 7d)"),
    INIT_RUN_QUIT("", "exit as soon as the node has created or joined a cluster"),
    CONFIG("file", "read settings from this file, one per line, as in 'durability medium'; a redis.conf works too"),
    ENGINE("name", "consensus engine (default: the engine of the existing directory, else raft, Huck's own engine)"),
    BACKEND("name", "log store: " + Setting.BACKENDS + " (default: the store of the existing directory, else segment)"),
    TABLE_STORE(
            "name",
            "where this node keeps the tables of a typed service: heap, or a store on disk such as rocksdb"
                    + " (default: where they are, else heap)"),
    TABLE_STORE_MEMORY("size", "memory outside the heap for the table store's caches and buffers (default: 256mb)"),
    TRANSPORT(
            "name",
            "transport for clients and peers, the same on all nodes: " + Setting.TRANSPORTS + " (default: redcon)"),
    DURABILITY(
            "level",
            "when nodes sync a write to disk: low (every ten seconds), medium (every second),"
                    + " high (before they acknowledge it) (default: high)"),
    CONSISTENCY(
            "level",
            "how up to date reads are: low (may be stale), medium (leader lease), high"
                    + " (confirmed by a quorum) (default: high)"),
    COMPRESSION("", "as leader, compress long log entries; takes effect once all nodes can read them"),
    FOLLOWER_READS("", "let followers and learners serve linearizable reads, after asking the leader for a read index"),
    REDIRECT(
            "mode",
            "how followers and learners handle commands for the leader: forward them, or answer"
                    + " with a redirect of the kind moved, try or sentinel (default: forward)"),
    FORWARD("", "the same as --redirect forward; --forward=false is the same as --redirect try"),
    STANDALONE("", "look like a single Redis master to clients, on every node; refuse CLUSTER and SENTINEL"),
    SHARDS("number", "divide the keys of a new cluster among this many shards, for good; for programs that support it"),
    RELAXED_SHARDS("", "split MSET among shards, and run a pipeline's commands for different shards out of order"),
    CLUSTER_PORT("port", "for Redis Cluster clients: a range such as 8100-8111 with a port for each shard"),
    CLUSTER_ANNOUNCE_PORT("port", "the port at which clients reach the first cluster port, behind NAT"),
    LEADER_PATIENCE("time", "how long commands wait for a leader before they are refused (default: 3s)"),
    AUTH("password", "password of the user 'default'; prefer HUCK_AUTH or --auth-file"),
    AUTH_FILE("file", "file that contains the password of the user 'default'"),
    PEER_SECRET(
            "secret",
            "shared secret with which nodes authenticate each other; prefer HUCK_PEER_SECRET or --peer-secret-file"),
    PEER_SECRET_FILE("file", "file that contains the peer secret"),
    PEER_SECRET_BEFORE(
            "secret",
            "previous peer secret, also accepted while the secret is being changed; 'none'"
                    + " accepts nodes without a secret"),
    PEER_SECRET_BEFORE_FILE("file", "file that contains the previous peer secret"),
    TLS_CERT("file", "use TLS with this certificate chain (PEM); the file is reloaded when it changes"),
    TLS_KEY("file", "private key of the TLS certificate (PEM)"),
    TLS_CA(
            "file",
            "certificate authorities for the certificates of nodes and clients, in PEM (default:"
                    + " Java's trusted authorities)"),
    TLS_KEYSTORE("file", "use TLS with the only key of this keystore (PKCS12 or JKS), instead of PEM files"),
    TLS_KEYSTORE_PASSWORD("password", "password of the keystore; prefer its environment variable or its file"),
    TLS_KEYSTORE_PASSWORD_FILE("file", "file that contains the password of the keystore"),
    TLS_TRUSTSTORE("file", "certificate authorities in a truststore (PKCS12 or JKS), instead of --tls-ca"),
    TLS_TRUSTSTORE_PASSWORD("password", "password of the truststore; prefer its environment variable or its file"),
    TLS_TRUSTSTORE_PASSWORD_FILE("file", "file that contains the password of the truststore"),
    CHECK_INVARIANTS("", "check Raft's invariants at run time, and stop the node if one is violated"),
    LOGLEVEL("l", "level", "log level: quiet, warning, notice, verbose, debug (default: notice)"),
    INSECURE("", "allow listening on a non-loopback address without authentication"),
    HEARTBEAT("time", "interval between the leader's heartbeats (default: 100ms)"),
    ELECTION_TIMEOUT_MIN("time", "minimum election timeout, at least three heartbeats (default: 600ms)"),
    ELECTION_TIMEOUT_MAX("time", "maximum election timeout (default: 1200ms)"),
    REQUEST_TIMEOUT("time", "how long a command may take before it fails (default: 10s)"),
    JOIN_TIMEOUT("time", "how long the node tries to join a cluster (default: 30s)"),
    HOLD_VERSION("", "after an upgrade, keep the version in use until RAFT VERSION RAISE, so that nodes can go back"),
    PROTOCOL_MAX(
            "version",
            "newest version of the peer protocol to use, so that a rolling upgrade can be rolled"
                    + " back (default: the newest supported version)"),
    SNAPSHOT_EVERY("size", "log growth after which a snapshot is taken (default: 64mb, or half a snapshot if more)"),
    SNAPSHOTS_KEPT("number", "number of snapshots to keep (default: 2)"),
    SNAPSHOTS_FROM_MEMBERS("", "as leader, delegate the sending of snapshots to learners or followers"),
    SNAPSHOT_RATE("size", "maximum bytes of snapshots that this node sends per second (default: unlimited)"),
    COMPARE_INTERVAL(
            "time",
            "least time between two comparisons of the replicas' states; 0 compares them only on command (default: 1m)"),
    DISK_WARNING(
            "size",
            "warn when the data directory is larger than this (default: warn only when the disk is nearly full)"),
    LOG_TAIL("size", "amount of log kept before a snapshot, so that slow nodes can catch up (default: 16mb)"),
    MEMORY_BUDGET("size", "memory limit for pending commands (default: 256mb)"),
    SESSION_EXPIRY("time", "how long an idle exactly-once session lasts; applies to a new cluster (default: 1h)"),
    MAX_SESSIONS("number", "maximum number of exactly-once sessions; applies to a new cluster (default: 10000)"),
    SESSION_REPLY_BYTES(
            "size", "maximum size of a session's unacknowledged replies; applies to a new cluster (default: 256kb)"),
    SESSION_TOTAL_BYTES("size", "memory limit for all exactly-once sessions; applies to a new cluster (default: 64mb)"),
    MAX_COMMAND("size", "maximum length of a command (default: 64mb)"),
    MAX_ARGUMENTS("number", "maximum number of arguments of a command (default: 1048576)"),
    MAX_CONNECTIONS("number", "maximum number of client connections (default: 10000)"),
    MAX_OUTPUT("size", "disconnect a client whose unread replies exceed this size (default: 64mb)"),
    IDLE_TIMEOUT("time", "disconnect a client that is idle for this long; 0 means never (default: 0)"),
    PARTIAL_COMMAND_TIMEOUT("time", "how long a client may take to send a complete command (default: 60s)");

    /** Placeholder in the help for the names of the available log stores. */
    static final String BACKENDS = "{backends}";
    /** Placeholder in the help for the names of the available transports. */
    static final String TRANSPORTS = "{transports}";
    /** Placeholder in the help for the program's default port. */
    static final String DEFAULT_PORT = "{port}";
    /** Placeholder in the help for the program's default directory. */
    static final String DEFAULT_DIRECTORY = "{directory}";

    private final String letter;
    private final String label;
    private final String help;

    Setting(String label, String help) {
        this("", label, help);
    }

    Setting(String letter, String label, String help) {
        this.letter = letter;
        this.label = label;
        this.help = help;
    }

    /** The option's long name. */
    String option() {
        return "--" + longName();
    }

    /** The environment variable. */
    String variable() {
        return "HUCK_" + name();
    }

    /** The name of the corresponding property in {@code Options}. */
    String property() {
        StringBuilder property = new StringBuilder();
        for (String word : longName().split("-")) {
            property.append(
                    property.isEmpty() ? word : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1));
        }
        return property.toString();
    }

    /** The placeholder for the value in the help; empty for a flag. */
    String label() {
        return label;
    }

    /** Whether the setting with this long name is a file or a folder. */
    static boolean isPath(String longName) {
        Setting setting = named(longName);
        return setting != null && setting.label.matches("path|file|directory");
    }

    /** Whether the setting is a secret or a TLS file, or names a file that may hold one. */
    static boolean isProtection(String longName) {
        return named(longName) != null && longName.matches("config|(auth|peer-secret|tls)(-.*)?");
    }

    String help() {
        return help;
    }

    /** The short option's letter; may be empty. */
    String letter() {
        return letter;
    }

    /** The setting with this long name; null if there is none. */
    static @Nullable Setting named(String longName) {
        return Arrays.stream(values())
                .filter(setting -> setting.longName().equals(longName))
                .findFirst()
                .orElse(null);
    }

    /** The name without leading dashes, as in a configuration file. */
    String longName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
