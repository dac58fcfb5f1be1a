package dev.huck.server;

import dev.huck.common.Exposure;
import dev.huck.common.HostPort;
import dev.huck.common.PathNames;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.LocalPaths;
import dev.huck.raft.api.redis.RedisHooks;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Redis directives of a configuration file. Each directive becomes one of Huck's settings, is left for
 * {@link StartupConfigSetter}, is listed as ignored, or is an error.
 */
final class RedisConfiguration {
    private static final String OUTPUT_LIMIT = "client-output-buffer-limit";
    /** The directives of which every line counts. Of other directives, only the last line counts. */
    private static final Set<String> CUMULATIVE = Set.of("user", OUTPUT_LIMIT);

    /** The directives that have not been handled yet, by name; if cumulative, by name and first value. */
    private final Map<String, RedisDirective> pending = new LinkedHashMap<>();

    private final Map<String, SettingValue> settings;
    private final UsageErrors errors;
    private final Set<String> ignored = new TreeSet<>();
    private final List<RedisDirective> replicated = new ArrayList<>();
    private final List<RedisDirective> local = new ArrayList<>();
    private @Nullable RedisDirective tlsPort;
    private @Nullable RedisDirective tlsAuthority;
    private boolean isUsed;

    /**
     * @param settings Huck's settings in the same file, to which the equivalents of directives are added
     * @param errors collects the errors in directives
     */
    RedisConfiguration(Map<String, SettingValue> settings, UsageErrors errors) {
        this.settings = settings;
        this.errors = errors;
    }

    void add(RedisDirective directive) {
        isUsed = true;
        String name = directive.name();
        pending.put(CUMULATIVE.contains(name) ? name + " " + directive.values().get(0) : name, directive);
    }

    /** Converts the directives that have an equivalent among Huck's settings. Called after the last line. */
    void translate() {
        for (RedisDirective directive : List.copyOf(pending.values())) {
            errors.collect(() -> RedisDirectiveTable.requireSupported(directive));
        }
        take("bind", this::bind);
        take("requirepass", line -> set(Setting.AUTH, line, line.value()));
        take("user default", this::defaultUser);
        take("timeout", line -> set(Setting.IDLE_TIMEOUT, line, number(line) + "s"));
        take("maxclients", line -> set(Setting.MAX_CONNECTIONS, line, line.value()));
        take("proto-max-bulk-len", line -> set(Setting.MAX_COMMAND, line, size(line, line.value())));
        take(OUTPUT_LIMIT + " normal", this::outputLimit);
        take("tls-port", this::tls);
        take("availability-zone", line -> setIfUnset(Setting.ZONE, line, "[\\w.-]{1,63}"));
        // Only 0 means the same: of the other priorities, Redis prefers the lowest.
        take("replica-priority", line -> setIfUnset(Setting.LEADER_PRIORITY, line, "0"));
        take("slave-priority", line -> setIfUnset(Setting.LEADER_PRIORITY, line, "0"));
        take("slowlog-max-len", line -> setLocally(line, "\\d{1,18}"));
        take("tracking-table-max-keys", line -> setLocally(line, "\\d{1,18}"));
        take("slowlog-log-slower-than", line -> setLocally(line, "-1|\\d{1,18}"));
        for (String key : List.copyOf(pending.keySet())) {
            if (key.startsWith("user ")) {
                take(key, line -> {
                    throw line.invalid("users are part of the cluster's data: create this user once with ACL SETUSER");
                });
            }
        }
        // Redis's stock file names the current folder, which has other files, but a node needs a directory of its own.
        SettingValue dir = settings.get(Setting.DIR.longName());
        if (isUsed && dir != null && dir.value().matches("\\./?") && !hasNodeData(Path.of("."))) {
            settings.remove(Setting.DIR.longName());
        }
    }

    static boolean hasNodeData(Path directory) {
        return Node.Engine.anyExistsIn(directory);
    }

    private void take(String key, Consumer<RedisDirective> handler) {
        RedisDirective directive = pending.remove(key);
        if (directive != null) {
            errors.collect(() -> handler.accept(directive));
        }
    }

    private void set(Setting setting, RedisDirective line, String value) {
        SettingValue other = settings.putIfAbsent(setting.longName(), line.asSetting(value, setting == Setting.AUTH));
        if (other != null && !other.value().equals(value)) {
            throw line.invalid("contradicts " + other.name() + "; give one of them");
        }
    }

    /** Ignores a directive that has no equivalent value, or whose setting the file also has under Huck's name. */
    private void setIfUnset(Setting setting, RedisDirective line, String equivalent) {
        if (line.matches(equivalent) && !settings.containsKey(setting.longName())) {
            set(setting, line, line.value());
        } else {
            ignored.add(line.name());
        }
    }

    private void setLocally(RedisDirective line, String allowed) {
        if (!line.matches(allowed)) {
            throw line.invalid("a number is needed");
        }
        local.add(line);
    }

    private static int number(RedisDirective line) {
        return line.asSetting(line.value(), false).asInt(0, Integer.MAX_VALUE);
    }

    private static String size(RedisDirective line, String text) {
        return Long.toString(
                RedisDirective.size(text).orElseThrow(() -> line.invalid("a size such as 256mb is needed")));
    }

    /** A node listens on one address. Others may be dropped if they are optional, or of the same kind in IPv6. */
    private void bind(RedisDirective line) {
        List<String> required =
                line.values().stream().filter(each -> !each.startsWith("-")).toList();
        if (required.size() > 1
                && !required.stream().allMatch(Set.of("127.0.0.1", "::1", "localhost")::contains)
                && !required.stream().allMatch(Set.of("*", "0.0.0.0", "::*", "::")::contains)) {
            throw line.invalid("a node listens on one address; name that address, or * for all addresses");
        }
        String chosen = required.isEmpty() ? line.values().get(0) : required.get(0);
        line.values().stream().filter(each -> !each.equals(chosen)).forEach(each -> ignored.add("bind " + each));
        String host = chosen.replaceFirst("^-", "").replaceFirst("^\\*$", "0.0.0.0");
        if (host.isEmpty()) {
            throw line.invalid("an address is needed");
        }
        set(Setting.ADDR, line, new HostPort(host.equals("::*") ? "::" : host, 0).writtenHost());
    }

    /** Accepts the line that {@code CONFIG REWRITE} writes: all rights, and at most one password. */
    private void defaultUser(RedisDirective line) {
        String password = "(nopass|[>#]\\S+)";
        String rest =
                "(skip-)?sanitize-payload|resetchannels(?= .*&\\*)|on|~\\*|&\\*|\\+@all|all(keys|channels|commands)";
        List<String> logins =
                line.values().stream().filter(rule -> rule.matches(password)).toList();
        boolean hasAllRights = Stream.of("on", "~\\*|allkeys", "&\\*|allchannels", "\\+@all|allcommands")
                .allMatch(right -> line.values().stream().anyMatch(rule -> rule.matches(right)));
        if (logins.size() != 1 || !hasAllRights || !line.matches("default( (" + password + "|" + rest + "))+")) {
            throw line.invalid("the user 'default' has all rights and one password: set 'requirepass', and create"
                    + " restricted users with ACL SETUSER");
        }
        String login = logins.get(0);
        SettingValue given = settings.get(Setting.AUTH.longName());
        if (login.startsWith(">")) {
            set(Setting.AUTH, line, login.substring(1));
        } else if (login.startsWith("#") && (given == null || !login.equals("#" + sha256(given.value())))) {
            throw line.invalid("a node needs the password, not its hash: replace this line by 'requirepass'");
        }
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Applies the hard limit for normal clients. Huck has one limit for all clients, which can't be turned off. */
    private void outputLimit(RedisDirective line) {
        if (line.values().size() != 4) {
            throw line.invalid("a class, two sizes and a number of seconds are needed");
        }
        String hard = size(line, line.values().get(1));
        if (hard.equals("0")) {
            ignored.add(OUTPUT_LIMIT + " normal");
        } else {
            set(Setting.MAX_OUTPUT, line, hard);
        }
    }

    /** As in Redis, the other TLS directives have no effect without a TLS port. */
    private void tls(RedisDirective port) {
        if (number(port) == 0) {
            return;
        }
        tlsPort = port;
        take("tls-cert-file", line -> set(Setting.TLS_CERT, line, path(line)));
        take("tls-key-file", line -> set(Setting.TLS_KEY, line, path(line)));
        take("tls-ca-cert-file", line -> {
            set(Setting.TLS_CA, line, path(line));
            tlsAuthority = line;
        });
        require("tls-cluster", "yes|no", "allowed are yes, no");
        require("tls-replication", "yes|no", "allowed are yes, no");
        require("tls-key-file-pass", "", "the key must have no password; remove it with 'openssl pkey'");
        require("tls-ca-cert-dir", "", "put the authorities into one file, and name it in 'tls-ca-cert-file'");
        require("tls-auth-clients-user", "off", "a certificate logs nobody in; give the user a password");
        for (String name : List.of("tls-ciphers", "tls-ciphersuites")) {
            require(name, "", "Huck chooses the ciphers, all with authenticated encryption; remove this line");
        }
        require(
                "tls-protocols",
                "|(?=.*tlsv1\\.2)(?=.*tlsv1\\.3).*",
                "Huck always accepts TLS 1.2 and 1.3, and nothing older; remove this line");
        RedisDirective clients = pending.remove("tls-auth-clients");
        if (clients == null || !clients.matches("no|optional")) {
            errors.add((clients == null ? port : clients)
                    .invalid("Redis would require certificates of clients, and Huck can't: set 'tls-auth-clients"
                            + " optional', and protect the node with 'requirepass'"));
        }
        SettingValue plain = settings.put(Setting.PORT.longName(), port.asSetting(port.value(), false));
        if (plain != null && !plain.value().equals("0")) {
            throw port.invalid("a node has one port, with or without TLS; set 'port 0' to use only TLS");
        }
    }

    private void require(String name, String allowed, String advice) {
        take(name, line -> {
            if (!line.matches(allowed)) {
                throw line.invalid(advice);
            }
        });
    }

    /** Returns the path in a directive. As in Redis, a relative path begins at the file's {@code dir}. */
    String path(RedisDirective line) {
        SettingValue dir = settings.get(Setting.DIR.longName());
        String path = dir == null || line.value().startsWith("/") ? line.value() : dir.value() + "/" + line.value();
        // After the directory, a URL or a ~ would look like an ordinary name.
        String refusal = PathNames.refusal(line.value());
        if (refusal != null && !LocalPaths.hasData(path)) {
            throw line.invalid(refusal);
        }
        return path;
    }

    /**
     * Handles the remaining directives, which depend on the state machine.
     *
     * @param machines creates a state machine; not called if the file has no Redis directives
     */
    void assignRemaining(Supplier<? extends Machine> machines) {
        if (pending.isEmpty()) {
            return;
        }
        Machine machine = machines.get();
        take("databases", line -> {
            if (number(line) > RedisHooks.of(machine).databases()) {
                throw line.invalid("this server has " + RedisHooks.of(machine).databases()
                        + "; use prefixes in the keys for more");
            }
            ignored.add(line.name());
        });
        for (String key : List.copyOf(pending.keySet())) {
            if (RedisHooks.of(machine).settings().containsKey(key)) {
                take(key, line -> replicated.add(validated(line, machine)));
            }
        }
        require("maxmemory", "0", "this server evicts nothing; limit its heap with -Xmx");
        require("notify-keyspace-events", "", "this server has no keyspace notifications");
        if (tlsPort == null) {
            require("tls-cluster", "no", "nodes use TLS only if clients do too; set 'tls-port'");
            require("tls-replication", "no", "nodes use TLS only if clients do too; set 'tls-port'");
        }
    }

    private static RedisDirective validated(RedisDirective line, Machine machine) {
        Command change = Command.of("config-set", line.name(), line.value());
        CommandSpec spec = machine.commands().spec(change);
        try {
            if (spec != null) {
                spec.accept(change);
            }
        } catch (CommandException e) {
            throw line.invalid(String.valueOf(e.getMessage()).replaceFirst("^ERR (CONFIG SET .*?\\) - )?", ""));
        }
        return line;
    }

    /**
     * Refuses options with which the node would be less safe than a Redis server with this file.
     *
     * @param isDirGiven whether the directory was set; otherwise Redis would use the current folder
     */
    void check(Options options, boolean isDirGiven) {
        if (tlsPort != null && !options.usesTls()) {
            throw tlsPort.invalid("'tls-cert-file' and 'tls-key-file' are needed as well");
        }
        if (tlsAuthority != null && !Exposure.requiresSecret(options)) {
            throw tlsAuthority.invalid("a client with a certificate of this authority could act as a node: give all"
                    + " nodes a secret with 'peer-secret-file'");
        }
        if (isUsed && !hasNodeData(options.directory())) {
            Path directory = isDirGiven ? options.directory() : Path.of(".");
            refuseRedisData(directory, "dbfilename", "dump.rdb");
            refuseRedisData(directory, "appenddirname", "appendonlydir");
            refuseRedisData(directory, "appendfilename", "appendonly.aof");
        }
    }

    /** Redis would load such a file, and a node would start empty beside it. */
    private void refuseRedisData(Path directory, String directive, String defaultName) {
        RedisDirective line = pending.get(directive);
        String name = line == null ? defaultName : line.value();
        if (!name.isEmpty() && name.indexOf('\0') < 0 && Files.exists(directory.resolve(name))) {
            throw new UsageException("a node does not load Redis's " + directory.resolve(name) + ": give the node"
                    + " another 'dir', start it, and copy the data with 'bin/clone import'");
        }
    }

    /** The names of the directives that have no effect. */
    Set<String> ignored() {
        Set<String> all = new TreeSet<>(ignored);
        all.addAll(pending.keySet());
        return all;
    }

    /** The directives that change settings of the state machine, which all nodes share. */
    List<RedisDirective> replicated() {
        return replicated;
    }

    /** The directives that change settings which this node has only in {@code CONFIG SET}. */
    List<RedisDirective> local() {
        return local;
    }
}
