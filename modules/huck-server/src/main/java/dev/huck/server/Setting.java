package dev.huck.server;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The settings, as command-line options and environment variables: {@code --election-timeout-min} is
 * {@code HUCK_ELECTION_TIMEOUT_MIN}.
 */
enum Setting {
    PORT("p", "port", "port for clients and peers; 0 chooses a free one (" + Setting.DEFAULT_PORT + ")"),
    ADDR("a", "[host][:port]", "address to listen on (127.0.0.1:" + Setting.DEFAULT_PORT + ")"),
    ADVERTISE("host:port", "address at which clients and peers reach this node (the address)"),
    ID("n", "id", "the node's id (the advertised address at the first start)"),
    DIR("d", "directory", "the node's own directory (" + Setting.DEFAULT_DIRECTORY + ")"),
    JOIN(
            "j",
            "[host][:port]",
            "one or more members of the cluster to join; a port alone means this machine, a host alone port "
                    + Setting.DEFAULT_PORT),
    EXPECT(
            "number",
            "with an empty directory, form one cluster of this number of nodes, all started in the same way and found"
                    + " by --join or --discover"),
    DISCOVER("name", "find the nodes that are started with the same name, by multicast DNS"),
    LEARNER("", "join as a learner, which does not vote, until RAFT PROMOTE"),
    READMIT("", "with an empty directory, replace the silent member that has this id or address"),
    RESTORE("file", "with an empty directory, create a new cluster with the data of this backup"),
    INIT_RUN_QUIT("", "create the cluster, or join it, and stop"),
    CONFIG("file", "read settings from this file: one per line, as in 'durability medium'"),
    ENGINE("name", "what replicates: the engine of that name (what is on disk, else raft, Huck's own)"),
    BACKEND("name", "log store: " + Setting.BACKENDS + " (what is on disk, else segment)"),
    DURABILITY("level", "when nodes acknowledge a write: low, medium, high (high)"),
    CONSISTENCY("level", "how up to date reads are: low, medium, high (high)"),
    COMPRESSION("", "as leader, compress long entries of the log; all nodes need this version or a newer one"),
    FOLLOWER_READS("", "followers and learners serve linearizable reads, after asking the leader for a read index"),
    REDIRECT(
            "mode",
            "what followers and learners do with commands for the leader: forward them, or answer moved, try, or"
                    + " sentinel (forward)"),
    FORWARD("", "the same as --redirect forward; =false is --redirect try"),
    LEADER_PATIENCE("time", "how long commands wait while no node leads, before they are refused (3s)"),
    AUTH("password", "password of the user default; better in HUCK_AUTH or --auth-file"),
    AUTH_FILE("file", "file with that password in its first line"),
    PEER_SECRET("secret", "secret that nodes prove to each other; better in HUCK_PEER_SECRET or --peer-secret-file"),
    PEER_SECRET_FILE("file", "file with that secret in its first line"),
    PEER_SECRET_BEFORE("secret", "secret that nodes may still prove while it is being changed, or none"),
    PEER_SECRET_BEFORE_FILE("file", "file with that secret in its first line"),
    TLS_CERT("file", "speak TLS with this certificate and those that issued it (PEM); read again when it changes"),
    TLS_KEY("file", "private key of that certificate (PEM, PKCS #8)"),
    TLS_CA("file", "authorities that issue the certificates of nodes and clients (PEM; those that Java trusts)"),
    CHECK_INVARIANTS("", "check Raft's invariants at run time and stop if one is violated"),
    LOGLEVEL("l", "level", "quiet, warning, notice, verbose, debug (notice)"),
    INSECURE("", "allow non-loopback addresses although there is no authentication"),
    HEARTBEAT("time", "interval between the leader's heartbeats (100ms)"),
    ELECTION_TIMEOUT_MIN("time", "minimum election timeout, at least three heartbeats (600ms)"),
    ELECTION_TIMEOUT_MAX("time", "maximum election timeout (1200ms)"),
    REQUEST_TIMEOUT("time", "how long a command may take before it fails (10s)"),
    JOIN_TIMEOUT("time", "how long to try to join (30s)"),
    PROTOCOL_MAX("version", "newest version of the peer protocol to use, for rolling upgrades (the newest supported)"),
    SNAPSHOT_EVERY("size", "log growth after which a snapshot is taken (64mb)"),
    SNAPSHOTS_KEPT("number", "number of snapshots to keep (2)"),
    SNAPSHOTS_FROM_MEMBERS("", "as leader, let learners or followers send snapshots to nodes that need one"),
    SNAPSHOT_RATE("size", "maximum bytes of snapshots that this node sends per second (unlimited)"),
    DISK_WARNING("size", "warn when the node's directory is larger than this (only when the disk is nearly full)"),
    LOG_TAIL("size", "log kept before a snapshot for slow nodes (16mb)"),
    MEMORY_BUDGET("size", "memory for pending commands (256mb)"),
    SESSION_EXPIRY("time", "how long an exactly-once session lasts without a command; for a new cluster (1h)"),
    MAX_SESSIONS("number", "maximum number of exactly-once sessions; for a new cluster (10000)"),
    SESSION_REPLY_BYTES("size", "maximum size of a session's unacknowledged replies; for a new cluster (256kb)"),
    SESSION_TOTAL_BYTES("size", "memory for all exactly-once sessions; for a new cluster (64mb)"),
    MAX_COMMAND("size", "maximum length of a command (64mb)"),
    MAX_ARGUMENTS("number", "maximum number of arguments of a command (1048576)"),
    MAX_CONNECTIONS("number", "maximum number of client connections (10000)"),
    MAX_OUTPUT("size", "maximum size of replies waiting for a client (64mb)"),
    IDLE_TIMEOUT("time", "how long a client may be idle; 0 is unlimited (0)"),
    PARTIAL_COMMAND_TIMEOUT("time", "how long a client may take to send a complete command (60s)");

    /** Placeholder in the help for the names of the available log stores. */
    static final String BACKENDS = "{backends}";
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
