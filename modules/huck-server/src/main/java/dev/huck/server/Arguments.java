package dev.huck.server;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.internal.HostPort;
import dev.huck.server.HuckServer.OwnOption;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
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
final class Arguments {
    private static final Logger LOG = LoggerFactory.getLogger(Arguments.class);
    private static final String LOOPBACK = "127.0.0.1";

    private final HuckServer server;
    private final Mistakes mistakes = new Mistakes();
    private final Gathered gathered;
    /** The values of the settings, by long option name. */
    private final Map<String, Given> given;

    /**
     * Reads all settings. Syntax errors in the configuration file are reported later by {@link #options}, together with
     * invalid values.
     *
     * @throws UsageException if the command line is invalid or the configuration file can't be read
     */
    Arguments(HuckServer server, String[] line, Map<String, String> environment) {
        this.server = server;
        gathered = Gathered.from(new CommandLineSyntax(server), line, environment, mistakes);
        given = gathered.settings();
    }

    boolean isHelp() {
        return gathered.asksFor(CommandLineSyntax.HELP);
    }

    boolean isVersion() {
        return gathered.asksFor(CommandLineSyntax.VERSION);
    }

    /** Whether the program should only print a shell completion script. */
    boolean isCompletion() {
        return gathered.asksFor(CommandLineSyntax.COMPLETION);
    }

    /** Whether the program should only check the settings ({@code --check-config}). */
    boolean isCheck() {
        return gathered.asksFor(CommandLineSyntax.CHECK);
    }

    /** Whether the program should only print the settings ({@code --print-config}). */
    boolean isPrint() {
        return gathered.asksFor(CommandLineSyntax.PRINT);
    }

    /** Warns about secrets that other users of this host can read. */
    void warnOfVisibleSecrets() {
        new VisibleSecrets(gathered.visible(), given).warn();
    }

    /** Runs a validation step. Its usage errors are collected, and reported by {@link #options} with all others. */
    void attempt(Runnable step) {
        mistakes.in(step);
    }

    /** Whether the program should stop once the node has created or joined its cluster. */
    boolean isInitOnly() {
        Given only = given(Setting.INIT_RUN_QUIT);
        return only != null && only.yes();
    }

    LogLevel logLevel() {
        Given level = given(Setting.LOGLEVEL);
        return level == null ? LogLevel.NOTICE : LogLevel.of(level);
    }

    /**
     * Passes the values of the custom options, which the application declared, to their callbacks.
     *
     * @throws UsageException if the application rejects a value
     */
    void setOwn() {
        Mistakes own = new Mistakes();
        for (OwnOption option : server.options) {
            Given value = given.get(option.name());
            if (value != null) {
                own.in(() -> setOwn(option, value));
            }
        }
        own.report();
        try {
            server.check.run();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static void setOwn(OwnOption option, Given value) {
        try {
            option.value().accept(option.label().isEmpty() ? Boolean.toString(value.yes()) : value.value());
        } catch (IllegalArgumentException e) {
            throw value.refused(String.valueOf(e.getMessage()));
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
        options.refusesHiddenCommands(true);
        server.defaults.accept(options);
        options.directory(defaultDirectory()).programVersion(server.version).joinsIfInvited(true);
        mistakes.in(() -> options.address(address()));
        with(Setting.ADVERTISE, value -> options.advertise(value.reachable()));
        with(Setting.ID, value -> options.id(value.value()));
        with(Setting.DIR, value -> options.directory(path(value)));
        with(Setting.JOIN, value -> options.join(join(value)));
        with(Setting.EXPECT, value -> options.expect(value.number(0, 99)));
        with(Setting.DISCOVER, value -> options.discover(value.value()));
        with(Setting.LEARNER, value -> options.learner(value.yes()));
        with(Setting.READMIT, value -> options.readmit(value.yes()));
        with(Setting.RESTORE, value -> options.restore(path(value)));
        with(Setting.PROTOCOL_MAX, value -> options.protocolMax(value.number(1, Integer.MAX_VALUE)));
        with(Setting.ENGINE, value -> options.engine(value.value()));
        with(Setting.BACKEND, value -> options.backend(backend(value, backends)));
        with(Setting.DURABILITY, value -> options.durability(value.oneOf(Durability.class)));
        with(Setting.CONSISTENCY, value -> options.consistency(value.oneOf(Consistency.class)));
        with(Setting.COMPRESSION, value -> options.compression(value.yes()));
        with(Setting.FOLLOWER_READS, value -> options.followerReads(value.yes()));
        mistakes.in(() -> redirect(options));
        with(Setting.CHECK_INVARIANTS, value -> options.checkInvariants(value.yes()));
        with(Setting.INSECURE, value -> options.insecure(value.yes()));
        times(options);
        sizes(options);
        with(Setting.TLS_CERT, value -> options.tlsCert(path(value)));
        with(Setting.TLS_KEY, value -> options.tlsKey(path(value)));
        with(Setting.TLS_CA, value -> options.tlsCa(path(value)));
        secret(Setting.AUTH, Setting.AUTH_FILE, options::password);
        secret(Setting.PEER_SECRET, Setting.PEER_SECRET_FILE, options::peerSecret);
        secret(Setting.PEER_SECRET_BEFORE, Setting.PEER_SECRET_BEFORE_FILE, options::peerSecretBefore);
        mistakes.report();
        try {
            return options.build();
        } catch (HuckException.StartFailed e) {
            throw new UsageException(asOptions(Program.plain(e)));
        }
    }

    /**
     * Replaces the Java property names in an error message by option names: {@code electionTimeoutMin} by
     * {@code --election-timeout-min}, or by the environment variable or configuration file line that sets it.
     */
    private String asOptions(String message) {
        String text = message;
        for (Setting setting : Setting.values()) {
            Given set = given(setting);
            String name = Matcher.quoteReplacement(
                    set == null || set.source() == Source.COMMAND_LINE ? setting.option() : set.name());
            text = text.replaceAll(
                    "(^" + setting.property() + "|\\b" + setting.property() + "Bytes) must", name + " must");
            if (!setting.property().equals(setting.property().toLowerCase(Locale.ROOT))) {
                text = text.replaceAll("\\b" + setting.property() + "\\b", name);
            }
        }
        return text;
    }

    private void times(Options.Builder options) {
        time(Setting.HEARTBEAT, options::heartbeat);
        time(Setting.ELECTION_TIMEOUT_MIN, options::electionTimeoutMin);
        time(Setting.ELECTION_TIMEOUT_MAX, options::electionTimeoutMax);
        time(Setting.REQUEST_TIMEOUT, options::requestTimeout);
        time(Setting.LEADER_PATIENCE, options::leaderPatience);
        time(Setting.JOIN_TIMEOUT, options::joinTimeout);
        time(Setting.SESSION_EXPIRY, options::sessionExpiry);
        time(Setting.IDLE_TIMEOUT, options::idleTimeout);
        time(Setting.PARTIAL_COMMAND_TIMEOUT, options::partialCommandTimeout);
    }

    private void sizes(Options.Builder options) {
        with(Setting.SNAPSHOT_EVERY, value -> options.snapshotEveryBytes(value.size(Long.MAX_VALUE)));
        with(Setting.LOG_TAIL, value -> options.logTailBytes(value.size(Long.MAX_VALUE)));
        with(Setting.MEMORY_BUDGET, value -> options.memoryBudgetBytes(value.size(Long.MAX_VALUE)));
        with(Setting.MAX_SESSIONS, value -> options.maxSessions(value.number(1, Integer.MAX_VALUE)));
        with(Setting.SESSION_REPLY_BYTES, value -> options.sessionReplyBytes((int) value.size(Integer.MAX_VALUE)));
        with(Setting.SESSION_TOTAL_BYTES, value -> options.sessionTotalBytes(value.size(Long.MAX_VALUE)));
        with(Setting.MAX_OUTPUT, value -> options.maxOutputBytes(value.size(Long.MAX_VALUE)));
        with(Setting.MAX_COMMAND, value -> options.maxCommandBytes((int) value.size(Integer.MAX_VALUE)));
        with(Setting.SNAPSHOTS_FROM_MEMBERS, value -> options.snapshotsFromMembers(value.yes()));
        with(Setting.SNAPSHOT_RATE, value -> options.snapshotBytesPerSecond(value.size(Long.MAX_VALUE)));
        with(Setting.DISK_WARNING, value -> options.diskWarningBytes(value.size(Long.MAX_VALUE)));
        with(Setting.SNAPSHOTS_KEPT, value -> options.snapshotsKept(value.number(1, 1_000)));
        with(Setting.MAX_ARGUMENTS, value -> options.maxArguments(value.number(1, Integer.MAX_VALUE)));
        with(Setting.MAX_CONNECTIONS, value -> options.maxConnections(value.number(1, 1_000_000)));
    }

    /**
     * Combines {@code --redirect} with its older form {@code --forward}; the source with the higher precedence wins.
     */
    private void redirect(Options.Builder options) {
        Given redirect = given(Setting.REDIRECT);
        Given forward = given(Setting.FORWARD);
        if (redirect != null && (forward == null || redirect.source().compareTo(forward.source()) >= 0)) {
            Redirect mode = redirect.oneOf(Redirect.class);
            if (forward != null
                    && redirect.source() == forward.source()
                    && forward.yes() != (mode == Redirect.FORWARD)) {
                throw redirect.refused("contradicts " + forward.name() + "; leave that out");
            }
            options.redirect(mode);
        } else if (forward != null) {
            options.forward(forward.yes());
        }
    }

    private void secret(Setting itself, Setting inFile, Consumer<String> set) {
        mistakes.in(() -> {
            Given secret = secret(itself, inFile);
            if (secret != null) {
                set.accept(secret.secret() ? secret.value() : TextFile.firstLine(secret));
            }
        });
    }

    /**
     * Returns the setting for a secret or the setting for the secret's file, whichever comes from the source with the
     * higher precedence.
     */
    @Nullable
    Given secret(Setting itself, Setting inFile) {
        Given secret = given(itself);
        Given file = given(inFile);
        if (secret == null || file == null) {
            return secret == null ? file : secret;
        }
        if (secret.source() == file.source()) {
            throw file.refused("contradicts " + secret.name() + "; give one of them");
        }
        return file.source().compareTo(secret.source()) > 0 ? file : secret;
    }

    /** Combines {@code --addr} and {@code --port}. If both give a port, the source with the higher precedence wins. */
    private String address() {
        Given addr = given(Setting.ADDR);
        Given port = given(Setting.PORT);
        HostPort address = addr == null ? new HostPort(LOOPBACK, -1) : addr.hostOrPort();
        String host = address.host().isEmpty() ? LOOPBACK : address.host();
        if (addr == null || port == null || address.port() < 0) {
            int wanted = port != null ? port.number(0, 65535) : address.port() < 0 ? server.port : address.port();
            return new HostPort(host, wanted).toString();
        }
        int wanted = port.number(0, 65535);
        if (addr.source() == port.source() && address.port() != wanted) {
            throw addr.refused("contradicts " + port.name() + " " + port.value() + "; give the port once");
        }
        return new HostPort(host, addr.source().compareTo(port.source()) > 0 ? address.port() : wanted).toString();
    }

    private String join(Given given) {
        return Arrays.stream(given.value().split(",", -1))
                .map(one -> member(given.with(one.strip())))
                .collect(Collectors.joining(","));
    }

    /**
     * Completes a {@code --join} address. A port alone, with or without a colon, means localhost; a host alone gets the
     * default port.
     */
    private String member(Given given) {
        String value = given.value().startsWith(":") ? given.value().substring(1) : given.value();
        if (value.matches("\\d+")) {
            return LOOPBACK + ":" + given.with(value).number(1, 65535);
        }
        return HostPort.parse(given.value())
                .filter(address -> address.port() < 0)
                .map(address -> new HostPort(address.host(), server.port).toString())
                .orElseGet(given::reachable);
    }

    /**
     * Returns the default data directory, whose name contains the node id, so that several nodes can be started in one
     * folder.
     */
    private Path defaultDirectory() {
        if (!server.directory.isEmpty()) {
            return Path.of(server.directory);
        }
        Given id = given(Setting.ID);
        String name = server.name + "-data";
        if (id == null && given(Setting.DIR) == null) {
            warnOfOthers(Path.of(name));
        }
        return Path.of(id == null ? name : name + "-" + URLEncoder.encode(id.value(), StandardCharsets.UTF_8));
    }

    /**
     * Warns if the directory of a node with an id exists here: a node restarted without its id would start as a new,
     * empty node.
     */
    private static void warnOfOthers(Path directory) {
        if (Files.exists(directory)) {
            return;
        }
        try (DirectoryStream<Path> others = Files.newDirectoryStream(Path.of(""), directory + "-*")) {
            for (Path other : others) {
                LOG.warn(
                        "starting a new node in {}, although {} exists: to start that node, pass its id (-n)",
                        directory,
                        other);
                return;
            }
        } catch (IOException e) {
            LOG.debug("can't list the current folder", e);
        }
    }

    private static Path path(Given given) {
        if (given.value().isBlank()) {
            throw given.refused("a path is needed");
        }
        try {
            return Path.of(given.value());
        } catch (InvalidPathException e) {
            throw given.refused("not a path: " + e.getReason());
        }
    }

    private static String backend(Given given, Supplier<List<String>> backends) {
        String wanted = given.value().toLowerCase(Locale.ROOT);
        List<String> there = backends.get();
        if (!there.contains(wanted)) {
            throw given.refused("allowed are " + String.join(", ", there));
        }
        return wanted;
    }

    private void with(Setting setting, Consumer<Given> set) {
        Given value = given(setting);
        if (value != null) {
            mistakes.in(() -> set.accept(value));
        }
    }

    private void time(Setting setting, Consumer<Duration> set) {
        with(setting, value -> set.accept(value.time()));
    }

    @Nullable
    Given given(Setting setting) {
        return given(setting.longName());
    }

    @Nullable
    Given given(String longName) {
        return given.get(longName);
    }
}
