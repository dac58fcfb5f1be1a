package dev.huck.server;

import java.util.List;
import java.util.regex.Pattern;

/** Knows the directives of Redis and Valkey, and which of their values Huck can't honour. */
final class RedisDirectiveTable {
    /**
     * Directives that Huck has no equivalent for.
     *
     * @param names a regular expression for the directives' names
     * @param harmless a regular expression for the values that ask for nothing
     * @param advice what to do instead
     */
    private record UnsupportedDirectives(String names, String harmless, String advice) {}

    /** A regular expression that matches no value. */
    private static final String NEVER = "(?!)";

    private static final List<UnsupportedDirectives> UNSUPPORTED = List.of(
            new UnsupportedDirectives(
                    "replicaof|slaveof",
                    "no one",
                    "use 'join' to add this node to a cluster, or 'bin/clone follow' to copy a Redis server"),
            new UnsupportedDirectives(
                    "cluster-enabled",
                    "no",
                    "remove this line, and use 'shards' and 'cluster-port', or 'redirect moved' for one shard"),
            new UnsupportedDirectives(
                    "sentinel", NEVER, "the nodes elect their leader, and answer SENTINEL themselves; run no Sentinel"),
            new UnsupportedDirectives(
                    "(replica|slave|cluster)-announce-(ip|port|tls-port|hostname)",
                    "0?",
                    "use 'advertise host:port' for the address at which others reach this node"),
            new UnsupportedDirectives(
                    "min-(replicas|slaves)-to-write",
                    "0",
                    "a write always needs a majority of the nodes; run at least three nodes, and remove this line"),
            new UnsupportedDirectives(
                    "aclfile",
                    "",
                    "users are part of the cluster's data: set 'requirepass', copy the file to users.acl in a node's"
                            + " directory, and send ACL LOAD to that node"),
            new UnsupportedDirectives(
                    "rename-command",
                    NEVER,
                    "commands keep their names; forbid a command to a user with ACL SETUSER name -command"),
            new UnsupportedDirectives("loadmodule", NEVER, "Huck has no modules; remove this line if you use none"),
            new UnsupportedDirectives("unixsocket", "", "Huck listens only on TCP; use 'bind 127.0.0.1' and 'port'"),
            new UnsupportedDirectives(
                    "bind-source-addr|socket-mark-id",
                    "0?",
                    "Huck does not bind or mark outgoing connections; use the host's routing rules"));

    /** Matches the other directives. {@link RedisConfiguration} applies some of them, and the rest is harmless. */
    private static final Pattern OTHER_NAMES = Pattern.compile(String.join(
            "|",
            "include|bind|requirepass|user|timeout|maxclients|databases|notify-keyspace-events",
            "maxmemory(-policy|-samples|-clients|-eviction-tenacity)?|proto-max-bulk-len",
            "client-(output|query)-buffer-limit|slowlog-(log-slower-than|max-len)|tracking-table-max-keys",
            "tls-(port|cluster|replication|auth-clients(-user)?|protocols|ciphers|ciphersuites|prefer-server-ciphers)",
            "tls-((client-)?(cert-file|key-file(-pass)?)|ca-cert-(file|dir)|dh-params-file|session-cach.+)",
            // Persistence and replication, which Huck's log replaces.
            "save|dbfilename|append(only|filename|dirname|fsync)|no-appendfsync-on-rewrite|rdb.+|(auto-)?aof-.+",
            "stop-writes-on-bgsave-error|(repl|replica|slave|cluster|dual-channel)-.+|(master|primary)(user|auth)",
            "min-(replicas|slaves)-max-lag|propagation-error-behavior|shutdown-(timeout|on-sigint|on-sigterm)",
            // Encodings and tuning.
            "(hash|list|set|zset)-max-.+|list-compress-depth|hll-sparse-max-bytes|stream-(node|idmp)-.+|array-.+",
            "lazyfree-.+|active(rehashing|defrag|-defrag-.+|-expire-effort)|lfu-.+|(dynamic-)?hz|jemalloc-bg-thread",
            "io-threads(-do-reads)?|events-per-io-thread|prefetch-batch-max-size|.+-cpulist|disable-thp",
            "tcp-(backlog|keepalive)|max-new-(tls-)?connections-per-cycle",
            "busy-reply-threshold|lua-time-limit|sanitize-dump-payload|locale-collate|oom-score-adj(-values)?",
            // The process and its log.
            "daemonize|supervised|pidfile|logfile|log-(timestamp-)?format|syslog-.+|crash-.+|always-show-logo",
            "set-proc-title|proc-title-template|ignore-warnings|hide-user-data-from-log|latency-.+|commandlog-.+",
            "acllog-max-len|availability-zone|extended-redis-compatibility|unixsocket(perm|group)",
            // Huck is at least as strict as these directives can ask.
            "protected-mode|acl-pubsub-default|enable-(protected-configs|debug-command|module-command)"));

    private RedisDirectiveTable() {}

    static boolean contains(String name) {
        return OTHER_NAMES.matcher(name).matches() || UNSUPPORTED.stream().anyMatch(row -> name.matches(row.names()));
    }

    /**
     * Refuses a directive that asks for something that Huck can't do.
     *
     * @throws UsageException with Huck's way to get the same effect
     */
    static void requireSupported(RedisDirective directive) {
        for (UnsupportedDirectives row : UNSUPPORTED) {
            if (directive.name().matches(row.names()) && !directive.matches(row.harmless())) {
                throw directive.invalid(row.advice());
            }
        }
    }
}
