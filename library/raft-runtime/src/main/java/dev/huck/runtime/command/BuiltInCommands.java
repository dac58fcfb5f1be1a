package dev.huck.runtime.command;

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
import dev.huck.runtime.catalog.CommandCatalog;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.BuiltInCommandTable;
import dev.huck.runtime.connection.CommandLookup;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.health.ReadinessCheck;
import dev.huck.runtime.logging.AuditLog;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.RecordingApplier;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.process.HuckVersion;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.redis.AclCommands;
import dev.huck.runtime.redis.AclFileCommands;
import dev.huck.runtime.redis.AdmittedCommandsSetting;
import dev.huck.runtime.redis.CommandIntrospectionCommands;
import dev.huck.runtime.redis.ConfigCommands;
import dev.huck.runtime.redis.DiagnosticCommands;
import dev.huck.runtime.redis.InfoCommand;
import dev.huck.runtime.redis.PubSubCommands;
import dev.huck.runtime.redis.RedisClusterCommands;
import dev.huck.runtime.redis.RedisTopology;
import dev.huck.runtime.redis.SentinelCommands;
import dev.huck.runtime.redis.ServerLifecycleCommands;
import dev.huck.runtime.redis.SnapshotCommands;
import dev.huck.runtime.redis.WaitAofCommand;
import dev.huck.runtime.redis.WaitCommand;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.reply.ReplyResultCollector;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.user.UnsupportedRedisCommands;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The commands that every node answers itself, whichever state machine it runs. They are looked up before the state
 * machine's commands; names are case-insensitive.
 */
public final class BuiltInCommands implements BuiltInCommandTable {
    private static final Logger LOG = EngineLogger.of(BuiltInCommands.class);
    private static final String NO_SUCH_COMMAND = "no-such-command";
    private static final Set<String> ACCEPTED_ROUTES = Set.of("WRITE", "READ", "REPLY");

    /** A state machine that declares no commands is probed with up to this many arguments. */
    private static final int MAX_PROBE_ARGUMENTS = 3;

    private final CommandRegistry<BuiltInCommandHandler> commands;
    /**
     * The built-in commands that a state machine's command of the same name overrides, since the state machine may be
     * older than they are. Only the commands of the first release can't be overridden: they have the flag
     * {@code reserved}, or start with {@code raft}.
     */
    private final Set<String> overridable;

    /**
     * The built-in commands that the state machine overrides. If both versions of a command have subcommands, each
     * subcommand is overridden separately, and listed here by its full name, such as {@code memory|usage}.
     */
    private volatile Set<String> overridden = Set.of();

    private volatile Map<String, UnaryOperator<Command>> groupCommands = Map.of();

    private volatile Set<String> auditedNames = Set.of();

    private final List<CommandSpec> transportCommands;
    private final CommandCatalog transports;
    /** The names of the built-in commands and the transport's commands. */
    private final Set<String> ownNames = new HashSet<>();
    /** The names of all commands that are not ordinary commands of the state machine. */
    private volatile Set<String> specialNames = ownNames;

    private final boolean refusesHidden;
    private final boolean isStandalone;

    /**
     * Builds the table of built-in commands.
     *
     * @param clients opens a client of this node
     * @param shutdown starts the node's shutdown without waiting for it
     */
    public BuiltInCommands(
            ProcessResources host,
            ClusterAdmin cluster,
            ClientCounters counters,
            SnapshotStore snapshots,
            GroupBackupCommand.Writer backups,
            Supplier<Client> clients,
            Runnable shutdown) {
        NodeEnvironment env = host.environment();
        Options options = host.options();
        this.transportCommands = List.copyOf(host.transport().commands());
        this.refusesHidden = options.refusesHiddenCommands();
        this.isStandalone = options.standalone();
        this.transports = new CommandCatalog();
        transports.add(transportCommands);
        CommandRegistry.Builder<BuiltInCommandHandler> table = CommandRegistry.builder(
                respond -> BuiltInCommandHandler.answer((command, reply) -> respond.accept(reply)));
        table.group("connection", "@connection");
        table.add(
                CommandSpec.of("ping", Arity.arity(0, 1), "fast", "while_subscribed", "reserved")
                        .help("Checks that the node responds.", "[message]"),
                BuiltInCommands::ping);
        table.add(
                CommandSpec.of("echo", Arity.arity(1), "loading", "stale", "fast", "reserved")
                        .help("Returns the message.", "message"),
                BuiltInCommandHandler.answer((command, reply) -> reply.bulk(command.bytes(0))));
        new CommandIntrospectionCommands(this::catalog).declare(table);
        table.group("server");
        table.add(
                CommandSpec.of("time", Arity.arity(0), "loading", "stale", "fast", "reserved")
                        .help("Returns the node's clock."),
                BuiltInCommandHandler.answer(
                        (command, reply) -> time(host.clock().nanos(), reply)));
        RedisTopology topology = new RedisTopology(options, cluster);
        SnapshotCommands saving = new SnapshotCommands(
                cluster, snapshots, env, options.directory(), host.budget().limit() / 4);
        List<LiveSetting> settings = new ArrayList<>(host.transport().settings());
        if (host.heap() != null) {
            settings.add(new AdmittedCommandsSetting(host.heap()));
        }
        ConfigCommands config = new ConfigCommands(options, settings, counters, clients);
        InfoCommand info = new InfoCommand(host, cluster, topology, counters, saving, snapshots, config::maxClients);
        table.add(
                CommandSpec.of("info", Arity.atLeast(0), "loading", "stale", "while_full", "reserved")
                        .categories("@dangerous")
                        .help("Returns information and statistics about the node.", "[section ...]"),
                info::answer);
        config.declare(table);
        new DiagnosticCommands(counters.slowLog, host.budget(), host.heap()).declare(table);
        table.group("server");
        new ServerLifecycleCommands(env, options.programVersion().orElseGet(HuckVersion::get), clients, shutdown)
                .declare(table);
        new AclCommands(this::catalog, new AclFileCommands(env), env::objectionToUser).declare(table);
        table.group("pubsub");
        PubSubCommands.declare(table);
        table.group("generic", "@connection");
        new WaitCommand(topology, env).declare(table);
        new WaitAofCommand(cluster, options, env).declare(table);
        new RedisClusterCommands(topology, clients, isStandalone).declare(table);
        new SentinelCommands(topology, options).declare(table);
        table.group("raft", "@raft");
        new FinnClusterCommands(host, cluster).declare(table);
        new RaftSubcommands(cluster).declare(table);
        ReadinessCheck.declare(cluster, table);
        new UhahaClusterCommands(host, cluster).declare(table);
        saving.declare(table);
        GroupBackupCommand.declare(backups, table);
        table.group("server");
        saving.declareSave(table);
        this.commands = table.build();
        commands.specs().forEach(spec -> ownNames.add(spec.name()));
        transportCommands.forEach(spec -> ownNames.add(spec.name()));
        this.overridable = commands.specs().stream()
                .map(BuiltInCommands::firstWord)
                .filter(name -> !commands.hasFlag(name, "reserved") && !name.startsWith("raft"))
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public boolean submit(GroupChannel client, Command command) {
        try {
            if (isStandalone && !client.isOnClusterPort()) {
                RedisClusterCommands.refuseAsStandalone(command);
            }
            BuiltInCommandHandler handler = commands.find(command);
            if (handler == null) {
                return false;
            }
            handler.submit(client, command);
        } catch (CommandException e) {
            client.error(UnsupportedRedisCommands.explain(command, ApplicationErrors.message(e)));
        }
        return true;
    }

    @Override
    public boolean mayBeAudited(String name) {
        return auditedNames.contains(name);
    }

    @Override
    public boolean servesWhileFull(Command command) {
        return commands.hasFlag(command.name(), "while_full");
    }

    @Override
    public CommandLookup lookUp(Command command) {
        String name = command.name();
        if (!specialNames.contains(name)) {
            return CommandLookup.NOT_FOUND; // An ordinary command costs one hash lookup and no allocation.
        }
        boolean isBuiltIn = commands.contains(name) && !isOverridden(command);
        CommandSpec spec = isBuiltIn ? commands.spec(command) : transports.resolve(command);
        return CommandLookup.of(command, isBuiltIn, spec, mayBeAudited(name), groupCommands.get(name));
    }

    private boolean isOverridden(Command command) {
        Set<String> names = overridden;
        return !names.isEmpty()
                && (names.contains(command.name())
                        || (command.count() > 0
                                && overridable.contains(command.name())
                                && names.contains(
                                        command.name() + "|" + command.string(0).toLowerCase(Locale.ROOT))));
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
        overridden = overridable.stream()
                .flatMap(name -> declared.isEmpty()
                        ? Stream.of(name).filter(any -> isHandled(machine, name))
                        : overriddenNames(name, declared))
                .collect(Collectors.toUnmodifiableSet());
        refuseClashes(declared);
        auditedNames = Stream.concat(commands.specs().stream(), declared.stream())
                .filter(AuditLog::isAudited)
                .map(BuiltInCommands::firstWord)
                .collect(Collectors.toCollection(HashSet::new));
        groupCommands = Map.copyOf(machine.groupCommands());
        specialNames = Stream.of(ownNames, auditedNames, groupCommands.keySet())
                .flatMap(Set::stream)
                .collect(Collectors.toCollection(HashSet::new));
        List<String> shadowedCommands = declared.isEmpty() ? shadowedCommands(machine) : List.of();
        if (!shadowedCommands.isEmpty()) {
            String problem = "the machine has commands that never reach it, because the node answers them itself: "
                    + String.join(", ", shadowedCommands) + ". Rename them";
            if (refusesHidden && shadowedCommands.stream().anyMatch(name -> isSurelyHandled(machine, name))) {
                throw new HuckException.StartFailed("ERR " + problem, null);
            }
            LOG.warn("{}", problem);
        }
        if (declared.isEmpty() && acceptsAnyCommand(machine)) {
            LOG.warn(
                    "the machine accepts every command, including some of the node's: {}. To use the node's, make it"
                            + " reject commands that it does not know",
                    overridden.stream().sorted().collect(Collectors.joining(", ")));
        }
    }

    /**
     * Returns the names under which a state machine's declared commands override a built-in command or its subcommands.
     */
    private Stream<String> overriddenNames(String name, Collection<CommandSpec> declared) {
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
            boolean nodes = commands.contains(spec.name()) && !overridable.contains(spec.name());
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
     */
    public List<String> shadowedCommands(Machine machine) {
        CommandCatalog own = new CommandCatalog();
        own.add(commands.specs());
        own.add(transportCommands);
        String unknown = probe(machine, NO_SUCH_COMMAND);
        return own.commands().stream()
                .map(CommandSpec::name)
                .filter(name -> !overridable.contains(name))
                .filter(name -> !probe(machine, name).equals(unknown))
                .toList();
    }

    /**
     * Whether a state machine that declares no commands handles a command, possibly because it accepts every command.
     */
    private static boolean isHandled(Machine machine, String name) {
        return acceptsAnyCommand(machine) || !probe(machine, name).equals(probe(machine, NO_SUCH_COMMAND));
    }

    /**
     * Whether a state machine accepts a command while rejecting an unknown command. Different error messages are not
     * enough evidence, since an error may mention the command's name in any form.
     */
    private static boolean isSurelyHandled(Machine machine, String name) {
        return IntStream.rangeClosed(0, MAX_PROBE_ARGUMENTS)
                .mapToObj(count -> Collections.nCopies(count, "1").toArray())
                .anyMatch(arguments -> ACCEPTED_ROUTES.contains(probe(machine, name, arguments))
                        && !ACCEPTED_ROUTES.contains(probe(machine, NO_SUCH_COMMAND, arguments)));
    }

    private static boolean acceptsAnyCommand(Machine machine) {
        return ACCEPTED_ROUTES.contains(probe(machine, NO_SUCH_COMMAND));
    }

    private static String probe(Machine machine, String name, Object... arguments) {
        RecordingApplier applier = new RecordingApplier();
        Command command = Command.of(name, arguments);
        try {
            machine.command(applier, command);
            Consumer<Reply> respond = applier.reply();
            return respond == null ? applier.call().name() : probeReply(respond, command);
        } catch (RuntimeException | Error e) { // A state machine may reject unknown commands by throwing.
            return e.getClass() + withoutName(name, String.valueOf(e.getMessage()));
        }
    }

    /** Classifies a probe's reply, as a state machine may also reject unknown commands with an error reply. */
    private static String probeReply(Consumer<Reply> respond, Command command) {
        ReplyResultCollector reply = new ReplyResultCollector();
        new ExactlyOneReplyGuard(() -> {}).run(reply, respond, command);
        return reply.take().get(0).result() instanceof Result.Error error
                ? withoutName(command.name(), error.message())
                : RecordingApplier.ApplierMethod.REPLY.name();
    }

    private static String withoutName(String name, String message) {
        int named = message.lastIndexOf(name);
        return named < 0 ? message : message.substring(0, named) + message.substring(named + name.length());
    }

    private CommandCatalog catalog(GroupChannel client) {
        CommandCatalog all = new CommandCatalog();
        all.add(client.context().machine().commands().specs());
        all.add(transportCommands);
        all.add(commands.specs().stream()
                .filter(spec -> !overridden.contains(spec.name()) && !overridden.contains(firstWord(spec)))
                .toList());
        return all;
    }

    private static String firstWord(CommandSpec spec) {
        return spec.name().split("\\|", 2)[0];
    }

    private static void ping(GroupChannel client, Command command) {
        boolean mayListen = client.mayBeSubscribedInResp2();
        client.answer(
                reply -> {
                    if (mayListen && client.isSubscribed()) {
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

    private static void time(long nanos, Reply reply) {
        long micros = Math.floorDiv(nanos, 1_000L);
        reply.array(2);
        reply.text(Long.toString(Math.floorDiv(micros, 1_000_000L)));
        reply.text(Long.toString(Math.floorMod(micros, 1_000_000L)));
    }
}
