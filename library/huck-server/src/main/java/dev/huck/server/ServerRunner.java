package dev.huck.server;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import java.io.PrintStream;
import java.lang.module.ModuleDescriptor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a {@link HuckServer}: parses the arguments, opens a node and waits until the node stops. */
final class ServerRunner {
    private static final Logger LOG = LoggerFactory.getLogger(ServerRunner.class);

    private static final String NO_VERSION = "0.0.0";

    static final int STOPPED = 0;
    static final int CANNOT_START = 1;
    static final int USAGE_ERROR = 2;
    static final int FAILED = 3;
    /** Not an exit code: the node stopped to be reopened, so that it joins a cluster or restores a backup. */
    private static final int REOPEN = -1;
    /**
     * How long a node may take to stop, in addition to a leadership transfer. A node may wait 40 seconds for the
     * snapshots of its groups, 40 for that of the default group, and 20 for a backup store. The systemd unit and the chart
     * must allow more than this timeout.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    private static final long START_LINES_WAIT_MILLIS = 200;

    private final HuckServer server;
    private final Map<String, String> environment;
    private final PrintStream out;
    private final PrintStream err;
    private final BiFunction<Options, Supplier<? extends Machine>, Node> opener;
    private final AtomicBoolean ending = new AtomicBoolean();
    /** The out-of-memory message, allocated in advance because allocation may fail when the message is needed. */
    private final byte[] outOfMemoryMessage;

    private boolean hasOpened;

    ServerRunner(
            HuckServer server,
            Map<String, String> environment,
            PrintStream out,
            PrintStream err,
            BiFunction<Options, Supplier<? extends Machine>, Node> opener) {
        this.server = server;
        this.environment = environment;
        this.out = out;
        this.err = err;
        this.opener = opener;
        this.outOfMemoryMessage = (server.name + ": stopped: out of memory; start it with a larger heap (-Xmx)"
                        + System.lineSeparator())
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Runs the program and returns its exit code. */
    int run(String[] line) {
        try {
            ServerSettings arguments = new ServerSettings(server, line, environment);
            if (arguments.isHelp()) {
                out.print(new CommandLineSyntax(server).usage(backends()));
                return STOPPED;
            }
            if (arguments.isCompletion()) {
                out.print(new CommandLineSyntax(server).completion(backends()));
                return STOPPED;
            }
            if (arguments.isVersion()) {
                out.println(version());
                return STOPPED;
            }
            Options options = options(arguments);
            if (arguments.isPrint()) {
                out.print(new SettingsPrinter(server, arguments, options));
                return STOPPED;
            }
            RedisConfiguration redis = arguments.redis();
            redis.check(options, arguments.given(Setting.DIR) != null);
            if (!redis.ignored().isEmpty()) {
                LOG.warn("these Redis directives are ignored: {}", String.join(", ", redis.ignored()));
            }
            if (arguments.isCheck()) {
                ConfigChecker.check(arguments, options);
                out.println("the settings are valid");
                return STOPPED;
            }
            return serve(options, redis, arguments.isInitOnly());
        } catch (UsageException e) {
            String.valueOf(e.getMessage()).lines().forEach(this::printError);
            return USAGE_ERROR;
        }
    }

    /** Builds the node's options, collecting as many usage errors as possible before reporting them. */
    private static Options options(ServerSettings arguments) {
        Logging.configure(LogLevel.NOTICE);
        arguments.attempt(() -> Logging.configure(arguments.logLevel()));
        arguments.warnOfVisibleSecrets();
        arguments.attempt(arguments::applyCustomOptions);
        return arguments.options(ServerRunner::backends);
    }

    /** Returns the text for {@code --version}. Programs that ship with Huck show only Huck's version. */
    private String version() {
        String huck = versionOf(ServerRunner.class);
        return server.version.equals(huck)
                ? "huck " + server.name + " " + huck + " on Java " + Runtime.version()
                : server.name + " " + server.version + " on Huck " + huck + ", Java " + Runtime.version();
    }

    private int serve(Options options, RedisConfiguration redis, boolean initOnly) {
        try (SystemdNotifier systemd = SystemdNotifier.of(environment)) {
            int end;
            do {
                ending.set(false);
                end = serve(options, redis, initOnly, systemd);
            } while (end == REOPEN);
            return end;
        } catch (Error e) {
            if (!hasOpened) {
                throw e;
            }
            // If the error ended only this thread, the node's threads could keep the process alive.
            ending.set(true);
            printFatalError(e);
            return FAILED;
        }
    }

    /** Prints a fatal error, even if the heap is exhausted. */
    private void printFatalError(Error error) {
        try {
            printError(
                    "stopped: " + (error instanceof OutOfMemoryError ? "out of memory: " + error.getMessage() : error));
        } catch (Error again) {
            err.write(outOfMemoryMessage, 0, outOfMemoryMessage.length);
        }
    }

    private int serve(Options options, RedisConfiguration redis, boolean initOnly, SystemdNotifier systemd) {
        boolean isNewNode = !redis.replicated().isEmpty() && !hasData(options);
        Node node;
        try {
            node = opener.apply(options, server.machine);
        } catch (HuckException e) {
            printError("can't start: " + withoutErrorCode(e));
            return CANNOT_START;
        } catch (OutOfMemoryError e) {
            printError("can't start: out of memory: " + e.getMessage());
            return CANNOT_START;
        } catch (RuntimeException e) {
            LOG.debug("internal error", e);
            printError("can't start: internal error (-l debug shows where): " + e);
            return CANNOT_START;
        }
        hasOpened = true;
        boolean hasData = hasData(options);
        Thread stopper = new Thread(() -> stop(node, systemd, options), "huck-stop");
        Runtime.getRuntime().addShutdownHook(stopper);
        StartupConfigSetter config = StartupConfigSetter.start(redis, node, options, isNewNode);
        // A node that needs no other node to create its cluster has its settings before it is announced as ready.
        if (options.join().isEmpty() && options.discover().isEmpty()) {
            config.awaitApplied();
        }
        systemd.onListening(node);
        // Whoever waits for the next line expects the warnings of the start to be in the log already.
        StandardStreams.awaitWritten(START_LINES_WAIT_MILLIS);
        out.println("listening on " + node.address());
        out.flush();
        try (node) {
            if (initOnly && !awaitMembership(node, options)) {
                printError("this node is not a member of a cluster with a leader after "
                        + options.joinTimeout().toSeconds() + " s");
                ending.set(true);
                return FAILED;
            }
            if (initOnly) {
                config.awaitApplied();
                node.close();
            } else {
                server.leaderTasks.forEach(node::whileLeader);
            }
            node.awaitClose();
            return STOPPED;
        } catch (HuckException.StartFailed e) {
            printError("can't start: " + withoutErrorCode(e)); // the node was listening, but could not join
            return e.getCause() instanceof TimeoutException ? FAILED : CANNOT_START;
        } catch (HuckException e) {
            String message = String.valueOf(e.getMessage());
            if ((message.startsWith("INVITED ") || message.startsWith("RESTORING ")) && removeShutdownHook(stopper)) {
                return REOPEN;
            }
            if (!ending.get()) {
                printError("stopped: " + withoutErrorCode(e));
            }
            // If the directory is gone, a restart would create and serve a new, empty cluster, so do not ask for one.
            return hasData && !hasData(options) ? CANNOT_START : FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAILED;
        } finally {
            ending.set(true);
        }
    }

    /** Removes a shutdown hook; returns false if the process is already ending. */
    private static boolean removeShutdownHook(Thread hook) {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private static boolean hasData(Options options) {
        return Node.Engine.anyExistsIn(options.directory());
    }

    /**
     * Waits until the node is a voter or a learner, or has stopped. Returns false after the join timeout.
     */
    private static boolean awaitMembership(Node node, Options options) throws InterruptedException {
        long began = System.nanoTime();
        do {
            NodeStatus status = node.status();
            boolean member = status.leader().isPresent()
                    && status.members().stream()
                            .anyMatch(each -> each.storeId() == status.storeId()
                                    && (each.voter() || each.voting() == Voting.LEARNER));
            if (member || status.role() == Role.SHUTDOWN) {
                return true;
            }
            Thread.sleep(10);
        } while (System.nanoTime() - began < options.joinTimeout().toNanos());
        return false;
    }

    private void printError(String message) {
        err.println(server.name + ": " + message);
    }

    /** Shutdown hook: closes the node, unless it has already stopped by itself. */
    private void stop(Node node, SystemdNotifier systemd, Options options) {
        if (ending.compareAndSet(false, true)) {
            int code = FAILED;
            try {
                systemd.stopping();
                code = close(
                        node, STOP_TIMEOUT.plus(options.electionTimeoutMax().multipliedBy(2)));
                StandardStreams.flushBeforeExit();
            } finally {
                // Otherwise the JVM's exit code would be that of the signal.
                Runtime.getRuntime().halt(code);
            }
        }
    }

    /** Closes a node, waiting at most the given timeout. Returns the exit code. */
    int close(Node node, Duration timeout) {
        AtomicInteger code = new AtomicInteger(FAILED);
        Thread closer = new Thread(
                () -> {
                    node.close();
                    code.set(awaitExitCode(node));
                },
                "huck-close");
        closer.start();
        try {
            closer.join(timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (closer.isAlive()) {
            printError("the node did not stop within " + timeout.toSeconds() + " s; exiting without a clean shutdown");
            return FAILED;
        }
        return code.get();
    }

    private int awaitExitCode(Node node) {
        try {
            node.awaitClose();
            return STOPPED;
        } catch (HuckException e) {
            printError("did not stop cleanly: " + withoutErrorCode(e));
            return FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAILED;
        }
    }

    /** An exception's message without the error code, which is meant for clients. */
    static String withoutErrorCode(HuckException e) {
        String message = String.valueOf(e.getMessage());
        return message.startsWith("ERR ") ? message.substring(4) : message;
    }

    private static List<String> backends() {
        return Providers.all(LogStoreProvider.class).stream()
                .map(LogStoreProvider::name)
                .sorted()
                .toList();
    }

    /** The version of the module or jar that a class is in. */
    static String versionOf(Class<?> type) {
        ModuleDescriptor module = type.getModule().getDescriptor();
        String jar = type.getPackage().getImplementationVersion();
        return module == null
                ? jar == null ? NO_VERSION : jar
                : module.rawVersion().orElse(NO_VERSION);
    }
}
