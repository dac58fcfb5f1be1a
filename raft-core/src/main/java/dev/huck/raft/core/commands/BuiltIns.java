package dev.huck.raft.core.commands;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.LiveSetting;
import dev.huck.raft.core.catalog.Catalog;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.host.ClientCounters;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.machine.RecordingApplier;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.reply.ResultReply;
import dev.huck.raft.core.service.ClientCommands;
import dev.huck.raft.core.service.CommandLookup;
import dev.huck.raft.core.service.NodeCommands;
import dev.huck.raft.core.storage.SnapshotFiles;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands that every node answers itself, whichever state machine it runs. They are looked up before the state
 * machine's commands; names are case-insensitive.
 */
public final class BuiltIns implements NodeCommands {
    private static final Logger LOG = LoggerFactory.getLogger(BuiltIns.class);
    private static final String NO_SUCH_COMMAND = "no-such-command";
    private static final Set<String> TAKEN = Set.of("WRITE", "READ", "REPLY");

    /** A state machine that declares no commands is probed with up to this many arguments. */
    private static final int MOST_TRIED = 3;

    private final CommandRegistry<Handler> commands;
    /**
     * The built-in commands that a state machine's command of the same name overrides, since the state machine may be
     * older than they are. Only the commands of the first release can't be overridden: they have the flag
     * {@code reserved}, or start with {@code raft}.
     */
    private final Set<String> yielding;

    /**
     * The built-in commands that the state machine overrides. If both versions of a command have subcommands, each
     * subcommand is overridden separately, and listed here by its full name, such as {@code memory|usage}.
     */
    private volatile Set<String> yielded = Set.of();

    private final List<CommandSpec> transportCommands;
    private final Catalog transports;
    /** The names of the built-in commands and the transport's commands. Filled by the constructor. */
    private final Set<String> knownNames = new HashSet<>();

    private final boolean refusesHidden;

    /**
     * Builds the table of built-in commands.
     *
     * @param host the resources shared by the whole process
     * @param cluster gives access to the node's status and its cluster
     * @param counters the statistics of client connections
     * @param snapshots the state machine's snapshot files
     * @param clients opens a client of this node
     * @param shutdown starts the node's shutdown without waiting for it
     * @param transportCommands commands that the transport answers itself
     * @param transportSettings the transport's settings that {@code CONFIG SET} can change
     */
    public BuiltIns(
            Host host,
            Cluster cluster,
            ClientCounters counters,
            SnapshotFiles snapshots,
            Supplier<Client> clients,
            Runnable shutdown,
            Collection<CommandSpec> transportCommands,
            Collection<LiveSetting> transportSettings) {
        Environment env = host.environment();
        Options options = host.options();
        this.transportCommands = List.copyOf(transportCommands);
        this.refusesHidden = options.refusesHiddenCommands();
        this.transports = new Catalog();
        transports.add(transportCommands);
        CommandRegistry.Builder<Handler> table =
                CommandRegistry.builder(respond -> Handler.answer((command, reply) -> respond.accept(reply)));
        table.group("connection", "@connection");
        table.add(
                CommandSpec.of("ping", Arity.arity(0, 1), "fast", "while_subscribed", "reserved")
                        .help("Checks that the node responds.", "[message]"),
                BuiltIns::ping);
        table.add(
                CommandSpec.of("echo", Arity.arity(1), "loading", "stale", "fast", "reserved")
                        .help("Returns the message.", "message"),
                Handler.answer((command, reply) -> reply.bulk(command.bytes(0))));
        new CommandCommand(this::catalog).declare(table);
        table.group("server");
        table.add(
                CommandSpec.of("time", Arity.arity(0), "loading", "stale", "fast", "reserved")
                        .help("Returns the node's clock."),
                Handler.answer((command, reply) -> time(env, reply)));
        Topology topology = new Topology(options, cluster, env::nanoTime);
        CommandStats stats = new CommandStats(host.metrics().commands());
        ConfigCommands config = new ConfigCommands(options, transportSettings, counters, stats, clients);
        Info info = new Info(env, options, cluster, topology, counters, stats, host.budget(), config::maxClients);
        table.add(
                CommandSpec.of("info", Arity.atLeast(0), "loading", "stale", "while_full", "reserved")
                        .categories("@dangerous")
                        .help("Returns information and statistics about the node.", "[section ...]"),
                (client, command) ->
                        client.answerOnMachine(reply -> reply.verbatim(info.text(command, client)), command));
        config.declare(table);
        new DiagnosisCommands(counters.slowLog, snapshots, host.budget(), env.wallNanos()).declare(table);
        table.group("server");
        new ProgramCommands(env, options.programVersion().orElseGet(BuiltIns::version), clients, shutdown)
                .declare(table);
        new AclCommands(this::catalog, new AclFile(env)).declare(table);
        table.group("pubsub");
        MessageCommands.declare(table);
        table.group("generic", "@connection");
        new WaitCommand(topology, env).declare(table);
        new ClusterCommands(topology, clients).declare(table);
        new SentinelCommands(topology, options).declare(table);
        table.group("raft", "@raft");
        new RaftCommands(cluster).declare(table);
        new RaftContainer(cluster).declare(table);
        Readiness.declare(cluster, table);
        new ServerCommands(cluster).declare(table);
        SnapshotCommands saving = new SnapshotCommands(
                cluster, snapshots, env, options.directory(), host.budget().limit() / 4);
        saving.declare(table);
        table.group("server");
        saving.declareSave(table);
        this.commands = table.build();
        commands.specs().forEach(spec -> knownNames.add(spec.name()));
        transportCommands.forEach(spec -> knownNames.add(spec.name()));
        this.yielding = commands.specs().stream()
                .map(BuiltIns::firstWord)
                .filter(name -> !commands.hasFlag(name, "reserved") && !name.startsWith("raft"))
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public boolean submit(ClientCommands client, Command command) {
        try {
            Handler handler = commands.find(command);
            if (handler == null) {
                return false;
            }
            handler.submit(client, command);
        } catch (CommandException e) {
            client.error(Faults.message(e));
        }
        return true;
    }

    @Override
    public boolean servesWhileFull(Command command) {
        return commands.hasFlag(command.name(), "while_full");
    }

    @Override
    public CommandLookup lookUp(Command command) {
        if (!knownNames.contains(command.name())) {
            return CommandLookup.NOT_FOUND; // The state machine's commands cost one hash lookup and no allocation.
        }
        boolean isBuiltIn = commands.contains(command.name()) && !isYielded(command);
        return new CommandLookup(isBuiltIn, isBuiltIn ? commands.spec(command) : transports.of(command));
    }

    private boolean isYielded(Command command) {
        Set<String> names = yielded;
        return !names.isEmpty()
                && (names.contains(command.name())
                        || (command.count() > 0
                                && yielding.contains(command.name())
                                && names.contains(
                                        command.name() + "|" + command.string(0).toLowerCase(Locale.ROOT))));
    }

    private static String version() {
        String version = BuiltIns.class.getPackage().getImplementationVersion();
        return version == null ? "unknown" : version;
    }

    /**
     * Checks that no command of a state machine is shadowed by a command of the node or its transport. A state machine
     * that declares such a command is refused. A state machine that handles such a command without declaring it is
     * refused if {@link Options#refusesHiddenCommands} is set, and otherwise causes a warning, as does a state machine
     * that accepts every command.
     *
     * @param machine a newly created state machine
     * @throws HuckException.StartFailed if the state machine is refused
     */
    public void check(Machine machine) {
        Collection<CommandSpec> declared = machine.commands().specs();
        yielded = yielding.stream()
                .flatMap(name -> declared.isEmpty()
                        ? Stream.of(name).filter(any -> isHandled(machine, name))
                        : both(name, declared))
                .collect(Collectors.toUnmodifiableSet());
        refuseClashes(declared);
        List<String> hidden = declared.isEmpty() ? hidden(machine) : List.of();
        if (!hidden.isEmpty()) {
            String problem = "the machine has commands that never reach it, because the node answers them itself: "
                    + String.join(", ", hidden) + ". Rename them";
            if (refusesHidden && hidden.stream().anyMatch(name -> isSurelyHandled(machine, name))) {
                throw new HuckException.StartFailed("ERR " + problem, null);
            }
            LOG.warn("{}", problem);
        }
        if (declared.isEmpty() && takesAny(machine)) {
            LOG.warn(
                    "the machine accepts every command, including some of the node's: {}. To use the node's, make it"
                            + " reject commands that it does not know",
                    yielded.stream().sorted().collect(Collectors.joining(", ")));
        }
    }

    /**
     * Returns the names under which a state machine's declared commands override a built-in command or its subcommands.
     */
    private Stream<String> both(String name, Collection<CommandSpec> declared) {
        List<String> own = subcommands(name, commands.specs());
        List<String> machines = subcommands(name, declared);
        return own.isEmpty() || machines.isEmpty()
                ? declared.stream().map(CommandSpec::name).filter(name::equals)
                : machines.stream().filter(each -> !each.equals(name + "|help"));
    }

    private static List<String> subcommands(String name, Collection<CommandSpec> all) {
        return all.stream()
                .map(CommandSpec::name)
                .filter(each -> each.startsWith(name + "|"))
                .toList();
    }

    /**
     * Checks that no declared command is shadowed by a command of the node or its transport.
     *
     * @param declared the commands that the state machine declares
     * @throws HuckException.StartFailed if a declared command has the name of a command of the node or its transport
     */
    public void refuseClashes(Collection<CommandSpec> declared) {
        for (CommandSpec spec : declared) {
            boolean transports =
                    transportCommands.stream().anyMatch(t -> t.name().equals(spec.name()));
            boolean nodes = commands.contains(spec.name()) && !yielding.contains(spec.name());
            if (transports || nodes) {
                throw new HuckException.StartFailed(
                        "ERR the machine declares the command '" + spec.name() + "', which the "
                                + (transports ? "transport" : "node") + " answers itself: give it another name",
                        null);
            }
        }
    }

    /**
     * Finds the commands of a state machine that never reach it, because the node or its transport answers them. This
     * is for a state machine that declares no commands, so it is probed: a name counts if the state machine treats it
     * differently from an unknown command.
     *
     * @param machine a newly created state machine
     * @return the names of the shadowed commands
     */
    public List<String> hidden(Machine machine) {
        Catalog own = new Catalog();
        own.add(commands.specs());
        own.add(transportCommands);
        String unknown = route(machine, NO_SUCH_COMMAND);
        return own.commands().stream()
                .map(CommandSpec::name)
                .filter(name -> !yielding.contains(name))
                .filter(name -> !route(machine, name).equals(unknown))
                .toList();
    }

    /**
     * Whether a state machine that declares no commands handles a command, possibly because it accepts every command.
     */
    private static boolean isHandled(Machine machine, String name) {
        return takesAny(machine) || !route(machine, name).equals(route(machine, NO_SUCH_COMMAND));
    }

    /**
     * Whether a state machine accepts a command while rejecting an unknown command. Different error messages are not
     * enough evidence, since an error may mention the command's name in any form.
     */
    private static boolean isSurelyHandled(Machine machine, String name) {
        return IntStream.rangeClosed(0, MOST_TRIED)
                .mapToObj(count -> Collections.nCopies(count, "1").toArray())
                .anyMatch(arguments -> TAKEN.contains(route(machine, name, arguments))
                        && !TAKEN.contains(route(machine, NO_SUCH_COMMAND, arguments)));
    }

    private static boolean takesAny(Machine machine) {
        return TAKEN.contains(route(machine, NO_SUCH_COMMAND));
    }

    private static String route(Machine machine, String name, Object... arguments) {
        RecordingApplier applier = new RecordingApplier();
        Command command = Command.of(name, arguments);
        try {
            machine.command(applier, command);
            Consumer<Reply> respond = applier.reply();
            return respond == null ? applier.call().name() : replied(respond, command);
        } catch (RuntimeException | Error e) { // A state machine may reject unknown commands by throwing.
            return e.getClass() + without(name, String.valueOf(e.getMessage()));
        }
    }

    /** Classifies a probe's reply, as a state machine may also reject unknown commands with an error reply. */
    private static String replied(Consumer<Reply> respond, Command command) {
        ResultReply reply = new ResultReply();
        new ReplyGuard(() -> {}).run(reply, respond, command);
        return reply.take().get(0).result() instanceof Result.Error error
                ? without(command.name(), error.message())
                : RecordingApplier.Call.REPLY.name();
    }

    private static String without(String name, String message) {
        int named = message.lastIndexOf(name);
        return named < 0 ? message : message.substring(0, named) + message.substring(named + name.length());
    }

    private Catalog catalog(ClientCommands client) {
        Catalog all = new Catalog();
        all.add(client.context().machine().commands().specs());
        all.add(transportCommands);
        all.add(commands.specs().stream()
                .filter(spec -> !yielded.contains(spec.name()) && !yielded.contains(firstWord(spec)))
                .toList());
        return all;
    }

    private static String firstWord(CommandSpec spec) {
        return spec.name().split("\\|", 2)[0];
    }

    private static void ping(ClientCommands client, Command command) {
        boolean mayListen = client.mayListenInResp2();
        client.answer(
                reply -> {
                    if (mayListen && client.subscribes()) {
                        reply.array(2);
                        reply.text("pong");
                        reply.bulk(command.count() == 0 ? new byte[0] : command.bytes(0));
                    } else if (command.count() == 0) {
                        reply.simple("PONG");
                    } else {
                        reply.bulk(command.bytes(0));
                    }
                },
                command);
    }

    private static void time(Environment env, Reply reply) {
        long micros = Math.floorDiv(env.wallNanos(), 1_000L);
        reply.array(2);
        reply.text(Long.toString(Math.floorDiv(micros, 1_000_000L)));
        reply.text(Long.toString(Math.floorMod(micros, 1_000_000L)));
    }
}
