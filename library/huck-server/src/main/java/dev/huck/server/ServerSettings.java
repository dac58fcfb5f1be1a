package dev.huck.server;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.TableStoreProvider;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.server.HuckServer.CustomOption;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Combines and validates the settings from the command line, the environment and the configuration file. */
final class ServerSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ServerSettings.class);
    private static final String LOOPBACK = "127.0.0.1";

    private final HuckServer server;
    private final UsageErrors errors = new UsageErrors();
    private final ResolvedSettings resolved;
    /** The values of the settings, by long option name. */
    private final Map<String, SettingValue> given;

    /**
     * Reads all settings. Syntax errors in the configuration file are reported later by {@link #options}, together with
     * invalid values.
     *
     * @throws UsageException if the command line is invalid or the configuration file can't be read
     */
    ServerSettings(HuckServer server, String[] line, Map<String, String> environment) {
        this.server = server;
        resolved = ResolvedSettings.from(new CommandLineSyntax(server), line, environment, errors);
        given = resolved.settings();
    }

    boolean isHelp() {
        return resolved.hasAction(CommandLineSyntax.HELP);
    }

    boolean isVersion() {
        return resolved.hasAction(CommandLineSyntax.VERSION);
    }

    /** Whether the program should only print a shell completion script. */
    boolean isCompletion() {
        return resolved.hasAction(CommandLineSyntax.COMPLETION);
    }

    /** Whether the program should only check the settings ({@code --check-config}). */
    boolean isCheck() {
        return resolved.hasAction(CommandLineSyntax.CHECK);
    }

    /** Whether the program should only print the settings ({@code --print-config}). */
    boolean isPrint() {
        return resolved.hasAction(CommandLineSyntax.PRINT);
    }

    RedisConfiguration redis() {
        return resolved.redis();
    }

    /** Warns about secrets that other users of this host can read. */
    void warnOfVisibleSecrets() {
        new SecretExposureCheck(resolved.visibleSecrets(), given).warn();
    }

    /** Runs a validation step. Its usage errors are collected, and reported by {@link #options} with all others. */
    void attempt(Runnable step) {
        errors.collect(step);
    }

    /** Whether the program should stop once the node has created or joined its cluster. */
    boolean isInitOnly() {
        SettingValue only = given(Setting.INIT_RUN_QUIT);
        return only != null && only.asBoolean();
    }

    LogLevel logLevel() {
        SettingValue level = given(Setting.LOGLEVEL);
        return level == null ? LogLevel.NOTICE : LogLevel.of(level);
    }

    /**
     * Passes the values of the custom options, which the application declared, to their callbacks.
     *
     * @throws UsageException if the application rejects a value
     */
    void applyCustomOptions() {
        UsageErrors own = new UsageErrors();
        for (CustomOption option : server.options) {
            SettingValue value = given.get(option.name());
            if (value != null) {
                own.collect(() -> applyCustomOptions(option, value));
            }
        }
        own.throwIfAny();
        try {
            server.check.run();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static void applyCustomOptions(CustomOption option, SettingValue value) {
        try {
            option.value().accept(option.label().isEmpty() ? Boolean.toString(value.asBoolean()) : value.value());
        } catch (IllegalArgumentException e) {
            throw value.invalid(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Builds the node's options from the settings.
     *
     * @param backends returns the available log stores; called only if the option is given
     * @throws UsageException for invalid or contradictory values, and for invalid lines in the configuration file
     */
    Options options(Supplier<List<String>> backends) {
        Options.Builder options = Options.builder();
        server.kinds.forEach(options::kind);
        errors.collect(() -> {
            if (!isInitOnly()) {
                server.groupTasks.forEach(task -> task.accept(options));
            }
        });
        server.defaults.accept(options);
        options.programName(server.name);
        options.directory(defaultDirectory()).programVersion(server.version).joinsIfInvited(true);
        errors.collect(() -> options.address(address()));
        ifSet(Setting.ADVERTISE, value -> options.advertise(value.asCompleteAddress()));
        ifSet(Setting.ID, value -> options.id(value.value()));
        ifSet(Setting.DIR, value -> options.directory(value.asPath()));
        ifSet(Setting.JOIN, value -> options.join(join(value)));
        ifSet(Setting.EXPECT, value -> options.expect(value.asInt(0, 99)));
        ifSet(Setting.DISCOVER, value -> options.discover(value.value()));
        ifSet(Setting.ZONE, value -> options.zone(value.value()));
        ifSet(Setting.LEADER_PRIORITY, value -> options.leaderPriority(value.asInt(0, 1000)));
        ifSet(Setting.LEARNER, value -> options.learner(value.asBoolean()));
        ifSet(Setting.READMIT, value -> options.readmit(value.asBoolean()));
        ifSet(Setting.RESTORE, value -> options.restore(value.asBackupPath()));
        ifSet(Setting.RESTORE_BEFORE, value -> options.restoreBefore(restorePoint(value)));
        ifSet(Setting.RESTORE_NODES, value -> options.restoreNodes(value.asInt(1, 10_000)));
        ifSet(Setting.RESTORE_RELEASE, value -> options.restoreRelease(value.asBoolean()));
        ifSet(Setting.BACKUP_DIR, value -> options.backupDirectory(value.asBackupPath()));
        ifSet(Setting.BACKUP_INTERVAL, value -> options.backupInterval(value.asDuration()));
        // A number of seconds that is taken for milliseconds would delete the backups early.
        ifSet(Setting.BACKUP_RETENTION, value -> options.backupRetention(value.asRetention()));
        ifSet(Setting.HOLD_VERSION, value -> options.holdVersion(value.asBoolean()));
        ifSet(Setting.PROTOCOL_MAX, value -> options.protocolMax(value.asInt(1, Integer.MAX_VALUE)));
        ifSet(Setting.ENGINE, value -> options.engine(value.value()));
        ifSet(Setting.BACKEND, value -> options.backend(provider(value, LogStoreProvider.class, backends.get())));
        ifSet(
                Setting.TABLE_STORE,
                value -> options.tableStore(provider(value, TableStoreProvider.class, tableStores())));
        ifSet(
                Setting.TRANSPORT,
                value -> options.transport(provider(value, TransportProvider.class, CommandLineSyntax.transports())));
        ifSet(Setting.DURABILITY, value -> options.durability(value.asEnum(Durability.class)));
        ifSet(Setting.CONSISTENCY, value -> options.consistency(value.asEnum(Consistency.class)));
        ifSet(Setting.COMPRESSION, value -> options.compression(value.asBoolean()));
        ifSet(Setting.FOLLOWER_READS, value -> options.followerReads(value.asBoolean()));
        errors.collect(() -> redirect(options));
        if (server.settings().contains(Setting.STANDALONE)) {
            ifSet(Setting.STANDALONE, value -> options.standalone(value.asBoolean()));
        }
        if (server.settings().contains(Setting.SHARDS)) {
            ifSet(Setting.SHARDS, value -> options.shards(value.asInt(0, Integer.MAX_VALUE)));
            ifSet(Setting.RELAXED_SHARDS, value -> options.relaxedShards(value.asBoolean()));
        }
        if (server.settings().contains(Setting.CLUSTER_PORT)) {
            ifSet(Setting.CLUSTER_PORT, value -> {
                int[] range = value.asPortRange();
                options.clusterPorts(range[0], range[1]);
            });
        }
        if (server.settings().contains(Setting.CLUSTER_ANNOUNCE_PORT)) {
            ifSet(Setting.CLUSTER_ANNOUNCE_PORT, value -> options.clusterAnnouncePort(value.asInt(0, 65535)));
        }
        ifSet(Setting.CHECK_INVARIANTS, value -> options.checkInvariants(value.asBoolean()));
        ifSet(Setting.INSECURE, value -> options.insecure(value.asBoolean()));
        applyDurations(options);
        applyLimits(options);
        ifSet(Setting.TLS_CERT, value -> options.tlsCert(value.asPath()));
        ifSet(Setting.TLS_KEY, value -> options.tlsKey(value.asPath()));
        ifSet(Setting.TLS_CA, value -> options.tlsCa(value.asPath()));
        ifSet(Setting.TLS_KEYSTORE, value -> options.tlsKeystore(value.asPath()));
        ifSet(Setting.TLS_TRUSTSTORE, value -> options.tlsTruststore(value.asPath()));
        secret(Setting.TLS_KEYSTORE_PASSWORD, Setting.TLS_KEYSTORE_PASSWORD_FILE, options::tlsKeystorePassword);
        secret(Setting.TLS_TRUSTSTORE_PASSWORD, Setting.TLS_TRUSTSTORE_PASSWORD_FILE, options::tlsTruststorePassword);
        secret(Setting.AUTH, Setting.AUTH_FILE, options::password);
        secret(Setting.PEER_SECRET, Setting.PEER_SECRET_FILE, options::peerSecret);
        secret(Setting.PEER_SECRET_BEFORE, Setting.PEER_SECRET_BEFORE_FILE, options::peerSecretBefore);
        redis().assignRemaining(server.machine);
        errors.warnings().forEach(warning -> LOG.warn("{}", warning));
        errors.throwIfAny();
        try {
            return options.build();
        } catch (HuckException.StartFailed e) {
            throw new UsageException(withOptionNames(ServerRunner.withoutErrorCode(e)));
        }
    }

    /**
     * Replaces the Java property names in an error message by option names: {@code electionTimeoutMin} by
     * {@code --election-timeout-min}, or by the environment variable or configuration file line that sets it.
     */
    private String withOptionNames(String message) {
        String text = message;
        for (Setting setting : Setting.values()) {
            SettingValue set = given(setting);
            String name = Matcher.quoteReplacement(
                    set == null || set.source() == SettingSource.COMMAND_LINE ? setting.option() : set.name());
            text = text.replaceAll(
                    "(^" + setting.property() + "|\\b" + setting.property() + "Bytes) must", name + " must");
            if (!setting.property().equals(setting.property().toLowerCase(Locale.ROOT))) {
                text = text.replaceAll("\\b" + setting.property() + "\\b", name);
            }
        }
        return text;
    }

    private void applyDurations(Options.Builder options) {
        time(Setting.HEARTBEAT, options::heartbeat);
        time(Setting.ELECTION_TIMEOUT_MIN, options::electionTimeoutMin);
        time(Setting.ELECTION_TIMEOUT_MAX, options::electionTimeoutMax);
        time(Setting.REQUEST_TIMEOUT, options::requestTimeout);
        time(Setting.LEADER_PATIENCE, options::leaderPatience);
        time(Setting.JOIN_TIMEOUT, options::joinTimeout);
        ifSet(Setting.SESSION_EXPIRY, value -> options.sessionExpiry(value.asDuration()));
        time(Setting.IDLE_TIMEOUT, options::idleTimeout);
        time(Setting.PARTIAL_COMMAND_TIMEOUT, options::partialCommandTimeout);
    }

    private void applyLimits(Options.Builder options) {
        ifSet(Setting.SNAPSHOT_EVERY, value -> options.snapshotEveryBytes(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.LOG_TAIL, value -> options.logTailBytes(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.MEMORY_BUDGET, value -> options.memoryBudgetBytes(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.TABLE_STORE_MEMORY, value -> options.tableStoreMemoryBytes(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.MAX_SESSIONS, value -> options.maxSessions(value.asInt(1, Integer.MAX_VALUE)));
        ifSet(Setting.SESSION_REPLY_BYTES, value -> options.sessionReplyBytes((int) value.asSize(Integer.MAX_VALUE)));
        ifSet(Setting.SESSION_TOTAL_BYTES, value -> options.sessionTotalBytes(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.MAX_OUTPUT, value -> options.maxOutputBytes(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.MAX_COMMAND, value -> options.maxCommandBytes((int) value.asSize(Integer.MAX_VALUE)));
        ifSet(Setting.SNAPSHOTS_FROM_MEMBERS, value -> options.snapshotsFromMembers(value.asBoolean()));
        ifSet(Setting.SNAPSHOT_RATE, value -> options.snapshotBytesPerSecond(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.DISK_WARNING, value -> options.diskWarningBytes(value.asSize(Long.MAX_VALUE)));
        ifSet(Setting.SNAPSHOTS_KEPT, value -> options.snapshotsKept(value.asInt(1, 1_000)));
        ifSet(Setting.COMPARE_INTERVAL, value -> options.compareInterval(value.asDuration()));
        ifSet(Setting.MAX_ARGUMENTS, value -> options.maxArguments(value.asInt(1, Integer.MAX_VALUE)));
        ifSet(Setting.MAX_CONNECTIONS, value -> options.maxConnections(value.asInt(1, 1_000_000)));
    }

    /**
     * Combines {@code --redirect} with its older form {@code --forward}; the source with the higher precedence wins.
     */
    private void redirect(Options.Builder options) {
        SettingValue redirect = given(Setting.REDIRECT);
        SettingValue forward = given(Setting.FORWARD);
        if (redirect != null && (forward == null || redirect.source().compareTo(forward.source()) >= 0)) {
            Redirect mode = redirect.asEnum(Redirect.class);
            if (forward != null
                    && redirect.source() == forward.source()
                    && forward.asBoolean() != (mode == Redirect.FORWARD)) {
                throw redirect.invalid("contradicts " + forward.name() + "; leave that out");
            }
            options.redirect(mode);
        } else if (forward != null) {
            options.forward(forward.asBoolean());
        }
    }

    private void secret(Setting itself, Setting inFile, Consumer<String> set) {
        errors.collect(() -> {
            SettingValue secret = secret(itself, inFile);
            if (secret != null) {
                set.accept(secret.secret() ? secret.value() : TextFileReader.firstLine(secret));
            }
        });
    }

    /**
     * Returns the setting for a secret or the setting for the secret's file, whichever comes from the source with the
     * higher precedence.
     */
    @Nullable
    SettingValue secret(Setting itself, Setting inFile) {
        SettingValue secret = given(itself);
        SettingValue file = given(inFile);
        if (secret == null || file == null) {
            return secret == null ? file : secret;
        }
        if (secret.source() == file.source()) {
            throw file.invalid("contradicts " + secret.name() + "; give one of them");
        }
        return file.source().compareTo(secret.source()) > 0 ? file : secret;
    }

    /** Combines {@code --addr} and {@code --port}. If both give a port, the source with the higher precedence wins. */
    private String address() {
        SettingValue addr = given(Setting.ADDR);
        SettingValue port = given(Setting.PORT);
        HostPort address = addr == null ? new HostPort(LOOPBACK, -1) : addr.asHostOrPort();
        String host = address.host().isEmpty() ? LOOPBACK : address.host();
        if (addr == null || port == null || address.port() < 0) {
            int wanted = port != null ? port.asInt(0, 65535) : address.port() < 0 ? server.port : address.port();
            return new HostPort(host, wanted).toString();
        }
        int wanted = port.asInt(0, 65535);
        if (addr.source() == port.source() && address.port() != wanted) {
            throw addr.invalid("contradicts " + port.name() + " " + port.value() + "; give the port once");
        }
        return new HostPort(host, addr.source().compareTo(port.source()) > 0 ? address.port() : wanted).toString();
    }

    private String join(SettingValue given) {
        return Arrays.stream(given.value().split(",", -1))
                .map(one -> joinAddress(given.withValue(one.strip())))
                .collect(Collectors.joining(","));
    }

    /**
     * Completes a {@code --join} address. A port alone, with or without a colon, means localhost; a host alone gets the
     * default port.
     */
    private String joinAddress(SettingValue given) {
        String value = given.value().startsWith(":") ? given.value().substring(1) : given.value();
        if (value.matches("\\d+")) {
            return LOOPBACK + ":" + given.withValue(value).asInt(1, 65535);
        }
        return HostPort.parse(given.value())
                .filter(address -> address.port() < 0)
                .map(address -> new HostPort(address.host(), server.port).toString())
                .orElseGet(given::asCompleteAddress);
    }

    /**
     * Returns the default data directory, whose name contains the node id, so that several nodes can be started in one
     * folder.
     */
    private Path defaultDirectory() {
        if (!server.directory.isEmpty()) {
            return Path.of(server.directory);
        }
        SettingValue id = given(Setting.ID);
        String name = server.name + "-data";
        if (id == null && given(Setting.DIR) == null) {
            errors.collect(() -> requireNoNodeWithId(Path.of(name)));
        }
        return Path.of(id == null ? name : name + "-" + URLEncoder.encode(id.value(), StandardCharsets.UTF_8));
    }

    /** Refuses a new directory beside that of a node with an id, whose clients would otherwise get an empty cluster. */
    private static void requireNoNodeWithId(Path directory) {
        if (Files.exists(directory)) {
            return;
        }
        try (DirectoryStream<Path> others =
                Files.newDirectoryStream(directory.resolveSibling(""), directory.getFileName() + "-*")) {
            for (Path other : others) {
                if (RedisConfiguration.hasNodeData(other)) {
                    throw new UsageException(
                            "a node has its data in " + other + ": to start that node, pass its id (-n);"
                                    + " to start a new node, pass another id, or -d " + directory);
                }
            }
        } catch (IOException e) {
            LOG.debug("can't list the current folder", e);
        }
    }

    private static RestorePoint restorePoint(SettingValue given) {
        try {
            return RestorePoint.parse(given.value());
        } catch (IllegalArgumentException e) {
            throw given.invalid(String.valueOf(e.getMessage()));
        }
    }

    private static String provider(SettingValue given, Class<?> service, List<String> there) {
        String wanted = given.value().toLowerCase(Locale.ROOT);
        if (!there.contains(wanted)) {
            throw given.invalid(
                    "allowed are " + String.join(", ", there) + Providers.missingArtifactHint(service, wanted));
        }
        return wanted;
    }

    private static List<String> tableStores() {
        List<String> names = new ArrayList<>(List.of("heap"));
        Providers.all(TableStoreProvider.class).forEach(provider -> names.add(provider.name()));
        return names;
    }

    private void ifSet(Setting setting, Consumer<SettingValue> set) {
        SettingValue value = given(setting);
        if (value != null) {
            errors.collect(() -> set.accept(value));
        }
    }

    private void time(Setting setting, Consumer<Duration> set) {
        ifSet(setting, value -> set.accept(value.asDuration()));
    }

    @Nullable
    SettingValue given(Setting setting) {
        return given(setting.longName());
    }

    @Nullable
    SettingValue given(String longName) {
        return given.get(longName);
    }
}
