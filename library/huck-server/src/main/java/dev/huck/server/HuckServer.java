package dev.huck.server;

import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Turns a state machine into a server program, with command-line options, environment variables, a configuration file,
 * help, logging and exit codes:
 *
 * <pre>{@code
 * public static void main(String[] arguments) {
 *     HuckServer.of("ticket", TicketServer::new).run(arguments);
 * }
 * }</pre>
 *
 * <p>{@code --help} lists the options. A setting called {@code --election-timeout-min} can also be given as the
 * environment variable {@code HUCK_ELECTION_TIMEOUT_MIN}, or as a line {@code election-timeout-min 600ms} in the file
 * that {@code --config} names. The command line takes precedence over the environment, and the environment over the
 * file.
 */
public final class HuckServer {
    /**
     * Names that custom options must not use. The last three would collide with environment variables of the launcher
     * scripts.
     */
    private static final Set<String> RESERVED = Set.of(
            "help",
            "version",
            CommandLineSyntax.CHECK,
            CommandLineSyntax.PRINT,
            CommandLineSyntax.COMPLETION,
            "jvm",
            "build",
            "jars");

    /** These settings are newer than custom options, so a program may already have an option of the same name. */
    private static final Set<Setting> NEWER_SETTINGS = Set.of(
            Setting.STANDALONE,
            Setting.SHARDS,
            Setting.RELAXED_SHARDS,
            Setting.CLUSTER_PORT,
            Setting.CLUSTER_ANNOUNCE_PORT);

    final String name;
    final Supplier<? extends Machine> machine;
    final List<CustomOption> options = new ArrayList<>();
    final List<LeaderTask> leaderTasks = new ArrayList<>();
    final List<Consumer<Options.Builder>> groupTasks = new ArrayList<>();
    String version;
    String description = "A server that survives the loss of a minority of its machines.";
    int port = 7481;
    String directory = "";
    Consumer<Options.Builder> defaults = nothing -> {};
    Runnable check = () -> {};
    final Map<String, Supplier<? extends Machine>> kinds = new LinkedHashMap<>();

    /** An option that the application declares in addition to Huck's options. */
    record CustomOption(String name, String label, String help, Consumer<String> value) {}

    private HuckServer(String name, Supplier<? extends Machine> machine) {
        this.name = name;
        this.machine = machine;
        this.version = ServerRunner.versionOf(machine.getClass());
    }

    /**
     * Defines a server program for a state machine.
     *
     * @param name the program's name in help and error messages, such as {@code ticket}
     * @param machine creates an empty state machine; called again whenever a snapshot is restored
     * @return the program; call {@link #run}
     */
    public static HuckServer of(String name, Supplier<? extends Machine> machine) {
        return new HuckServer(name, machine);
    }

    /**
     * Sets the version that {@code --version} and the command {@code VERSION} show. Default: the version of the module
     * or jar that contains the state machine's supplier, or 0.0.0 if that module or jar has no version.
     *
     * @param text the version
     * @return this
     */
    public HuckServer version(String text) {
        version = text;
        return this;
    }

    /**
     * Sets the text at the top of the help.
     *
     * @param text one or two sentences
     * @return this
     */
    public HuckServer description(String text) {
        description = text;
        return this;
    }

    /**
     * Sets the default port.
     *
     * @param number the port; 7481 if this method is not called
     * @return this
     */
    public HuckServer port(int number) {
        port = number;
        return this;
    }

    /**
     * Sets the default data directory. If this is not called, it is {@code NAME-data} or, with the option {@code --id},
     * {@code NAME-data-ID}, so that several nodes can be started in one folder.
     *
     * @param path the directory
     * @return this
     */
    public HuckServer directory(String path) {
        directory = path;
        return this;
    }

    /**
     * Changes the defaults of the node's options. The user's settings take precedence over these defaults.
     *
     * @param change sets the defaults, except for address and directory
     * @return this
     */
    public HuckServer defaults(Consumer<Options.Builder> change) {
        defaults = change;
        return this;
    }

    /**
     * Sets a check that validates the custom options as a whole, for example that a required option was given.
     *
     * @param all called after all options have their values. It throws an {@link IllegalArgumentException} to reject
     *     the values; the message is shown to the user
     * @return this
     */
    public HuckServer check(Runnable all) {
        check = all;
        return this;
    }

    /**
     * Adds a task that runs whenever this program's node is the leader; see {@link LeaderTask}. A node that only
     * initializes its directory runs no task.
     *
     * @param task the task
     * @return this
     */
    public HuckServer whileLeader(LeaderTask task) {
        leaderTasks.add(Objects.requireNonNull(task, "task"));
        return this;
    }

    /**
     * Adds a task that runs for each group of a kind, on the node that leads the group; see
     * {@link Options.Builder#whileLeader}. A node that only initializes its directory runs no task.
     *
     * @param kind a {@linkplain #kind registered kind}, or {@code default}
     * @param tasks gets the name of a group, and returns its task
     * @return this
     */
    public HuckServer whileLeader(String kind, Function<String, LeaderTask> tasks) {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(tasks, "tasks");
        groupTasks.add(builder -> builder.whileLeader(kind, tasks));
        return this;
    }

    /**
     * Registers a kind of state machine for groups; see {@link Options.Builder#kind}.
     *
     * @param kind the name for {@code RAFT GROUP CREATE}
     * @param supplier creates an empty state machine
     * @return this
     * @throws IllegalArgumentException if the name is invalid or already registered
     */
    public HuckServer kind(String kind, Supplier<? extends Machine> supplier) {
        Options.Builder registered = Options.builder();
        kinds.forEach(registered::kind);
        registered.kind(kind, supplier);
        kinds.put(kind, supplier);
        return this;
    }

    /**
     * Adds a custom option. Like Huck's options, it can also be set in the environment and in the configuration file.
     *
     * <p>Nodes may be started with different values, so the state machine's results must not depend on the option.
     *
     * @param option the long name without dashes, such as {@code max-tickets}
     * @param label the placeholder for the value in the help; empty for a flag, whose value is {@code true} or
     *     {@code false}. A value with the label {@code password} or {@code secret} is never shown
     * @param help the option's description in the help, one sentence
     * @param value called with the option's value, if one was given, before the node starts. It throws an
     *     {@link IllegalArgumentException} to reject the value; the message is shown to the user
     * @return this
     */
    public HuckServer option(String option, String label, String help, Consumer<String> value) {
        Setting own = Setting.named(option);
        boolean taken = (own != null && !NEWER_SETTINGS.contains(own))
                || FlagAlias.isAlias(option)
                || RESERVED.contains(option)
                || options.stream().anyMatch(custom -> custom.name().equals(option));
        if (taken || !option.matches("[a-z][a-z0-9-]+")) {
            throw new IllegalArgumentException("'" + option + "' can't be an option's name: use at least two lower-case"
                    + " letters, digits or dashes, and a name that no other option has");
        }
        options.add(new CustomOption(option, label, help, value));
        return this;
    }

    /** Returns Huck's settings, except those whose name a custom option has. */
    List<Setting> settings() {
        return Stream.of(Setting.values())
                .filter(setting -> options.stream().noneMatch(own -> own.name().equals(setting.longName())))
                .toList();
    }

    /**
     * Runs a node until the process is asked to stop, and then exits the process. The exit code is 0 if the node
     * stopped as requested; 1 if it can't start, or its directory was deleted or moved while it ran; 2 for invalid
     * arguments; 3 if it failed while running or could not join in time. A supervisor should restart the process after
     * exit code 3.
     *
     * @param arguments the command line
     */
    public void run(String... arguments) {
        Runtime runtime = Runtime.getRuntime();
        // A runtime image may lack the module.
        if (ModuleLayer.boot().findModule("jdk.management").isPresent()) {
            G1CollectionPacer.install();
        }
        StandardStreams.install();
        int code = new ServerRunner(this, ProcessEnvironment.variables(), System.out, System.err, Node::open)
                .run(arguments);
        try {
            StandardStreams.flushBeforeExit();
            runtime.exit(code);
        } catch (OutOfMemoryError e) {
            runtime.halt(code);
        }
    }
}
