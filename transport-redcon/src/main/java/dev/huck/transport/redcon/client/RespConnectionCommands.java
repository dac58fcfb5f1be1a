package dev.huck.transport.redcon.client;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.ReplySink;
import java.util.Collection;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The commands that concern the connection rather than data, such as {@code HELLO} and {@code AUTH}. The transport
 * answers them itself, in order with the other replies.
 */
public final class RespConnectionCommands {
    private static final String HELLO_NEEDS_LOGIN =
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option"
                    + " can be used to authenticate the client and select the RESP protocol version at the same time";

    /**
     * The flags of most connection commands: allowed before authentication, while data is being loaded, and beyond the
     * connection limit.
     */
    private static final String[] CONNECTION_FLAGS = {
        "noscript", "loading", "stale", "fast", "no_auth", "allow_busy", "while_full"
    };

    private static final String[] ALWAYS_ALLOWED_FLAGS = Stream.concat(
                    Stream.of(CONNECTION_FLAGS), Stream.of("while_subscribed", "never_queued"))
            .toArray(String[]::new);

    private final CommandRegistry<TransportCommandHandler> commands;
    private final HttpRequestGuard http = new HttpRequestGuard();
    private final IntPredicate isMasterAt;
    private final ClientSubcommands clientSubcommands;

    /** Handles a command that the transport answers itself. */
    @FunctionalInterface
    interface TransportCommandHandler {
        void run(RespDispatcher dispatcher, Command command);
    }

    /**
     * Declares the transport's commands.
     *
     * @param isMasterAt see {@link dev.huck.raft.api.spi.Gateway#isMasterAt}
     * @param killNonResp closes a user's connections that do not carry RESP commands, and returns their number
     */
    public RespConnectionCommands(
            ClientRegistry clients, Options options, IntPredicate isMasterAt, ToIntFunction<String> killNonResp) {
        this.isMasterAt = options.standalone() ? isMasterAt.or(clusterPortIndex -> clusterPortIndex < 0) : isMasterAt;
        CommandRegistry.Builder<TransportCommandHandler> table =
                CommandRegistry.builder(respond -> (dispatcher, command) -> dispatcher.reply(respond::accept));
        table.group("connection", "@connection");
        declare(table);
        this.clientSubcommands = new ClientSubcommands(clients, new StandaloneHint(options), killNonResp);
        clientSubcommands.declare(table);
        this.commands = table.build();
    }

    /** Runs another node's {@code CLIENT LIST} or {@code CLIENT KILL} for this node's clients. Thread-safe. */
    public String answerPeer(Command command) {
        return clientSubcommands.answerPeer(command);
    }

    private void declare(CommandRegistry.Builder<TransportCommandHandler> table) {
        table.add(
                CommandSpec.of("hello", atLeast(0), CONNECTION_FLAGS)
                        .help(
                                "Starts a connection and selects the protocol version.",
                                "[protover]",
                                "[AUTH username password]",
                                "[SETNAME clientname]"),
                this::hello);
        table.add(
                CommandSpec.of("auth", atLeast(1), CONNECTION_FLAGS)
                        .help("Authenticates the client.", "[username]", "password"),
                RespConnectionCommands::auth);
        table.add(
                CommandSpec.of("select", arity(1), "loading", "stale", "fast").help("Selects a database.", "index"),
                RespConnectionCommands::select);
        table.add(
                CommandSpec.of("reset", arity(0), ALWAYS_ALLOWED_FLAGS)
                        .help("Resets the connection to its initial state."),
                (dispatcher, command) -> dispatcher.reset());
        table.add(
                CommandSpec.of("quit", atLeast(0), ALWAYS_ALLOWED_FLAGS).help("Closes the connection."),
                (dispatcher, command) -> dispatcher.quit());
    }

    /** Returns the descriptions of the transport's commands, for {@code COMMAND}. */
    public Collection<CommandSpec> specs() {
        return commands.specs();
    }

    /** Whether this is a transport command that a client beyond the connection limit may use. */
    boolean servesWhileFull(Command command) {
        return commands.hasFlag(command.name(), "while_full");
    }

    /** Whether this is a valid transport command that runs at once inside a transaction. */
    private boolean isNeverQueued(Command command) {
        CommandSpec spec = commands.spec(command);
        return spec != null
                && spec.flags().contains("never_queued")
                && spec.arity().accepts(command.count());
    }

    /**
     * Handles a command if it is a transport command, an HTTP request, or part of a refused transaction.
     *
     * @param isInline whether the command was a line of text; an array is never a line of an HTTP request
     * @return false if the command must be submitted to the engine
     */
    boolean tryHandle(RespDispatcher dispatcher, Command command, boolean isInline) {
        if (isInline && http.isRequest(command)) {
            http.logRefusal(dispatcher.connection().remote());
            dispatcher.abort();
            return true;
        }
        RefusedTransaction refused = dispatcher.transaction();
        if (!(refused.isOpen() && isNeverQueued(command)) && refused.answer(dispatcher, command)) {
            return true;
        }
        long nanos = 0;
        String error = null;
        try {
            TransportCommandHandler handler = commands.find(command);
            if (handler == null || dispatcher.isQueuedInTransaction(command)) {
                return false;
            }
            dispatcher.checkPermission(command);
            dispatcher
                    .info()
                    .command(Objects.requireNonNull(commands.spec(command)).name());
            long start = System.nanoTime();
            handler.run(dispatcher, command);
            nanos = System.nanoTime() - start;
        } catch (CommandException e) {
            if (dispatcher.isQueuedInTransaction(command)) {
                return false; // Submit the invalid command to the engine, so that the transaction fails too.
            }
            error = String.valueOf(e.getMessage());
            dispatcher.error(error);
        }
        dispatcher.handled(command, nanos, error);
        return true;
    }

    private void hello(RespDispatcher dispatcher, Command command) {
        int protocol = command.count() == 0 ? dispatcher.info().protocol() : protocol(command);
        String name = null;
        int auth = -1;
        for (int i = 1; i < command.count(); i++) {
            int more = command.count() - 1 - i;
            if (command.is(i, "auth") && more >= 2) {
                auth = i + 1;
                i += 2;
            } else if (command.is(i, "setname") && more >= 1) {
                i++;
                name = ClientSubcommands.printable(command, i, "Client names");
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + command.string(i) + "'");
            }
        }
        if (auth >= 0) {
            dispatcher.login(command.string(auth), command.bytes(auth + 1));
        } else if (!dispatcher.isLoggedIn()) {
            throw new CommandException(HELLO_NEEDS_LOGIN);
        }
        if (name != null) {
            dispatcher.info().name(name);
        }
        dispatcher.info().protocol(protocol);
        dispatcher.reply(sink -> {
            dispatcher.connection().buffer().resp3(protocol == 3);
            writeHelloReply(sink, dispatcher.redisVersion(), protocol, dispatcher.connection());
        });
    }

    private static int protocol(Command command) {
        long version;
        try {
            version = command.integer(0);
        } catch (CommandException e) {
            throw new CommandException("ERR Protocol version is not an integer or out of range");
        }
        if (version < 2 || version > 3) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        return (int) version;
    }

    private void writeHelloReply(ReplySink sink, String version, int protocol, RespConnection client) {
        boolean isMaster = isMasterAt.test(client.clusterPortIndex());
        sink.map(7);
        sink.text("server");
        sink.text("redis");
        sink.text("version");
        sink.text(version);
        sink.text("proto");
        sink.integer(protocol);
        sink.text("id");
        sink.integer(client.id());
        sink.text("mode");
        sink.text(client.isOnClusterPort() ? "cluster" : "standalone");
        sink.text("role");
        sink.text(isMaster ? "master" : "replica"); // Redis says "replica" in HELLO, but "slave" in INFO
        sink.text("modules");
        sink.array(0);
    }

    private static void auth(RespDispatcher dispatcher, Command command) {
        if (command.count() > 2) {
            throw CommandException.syntax();
        }
        dispatcher.login(command.count() == 1 ? null : command.string(0), command.bytes(command.count() - 1));
        dispatcher.reply(ReplySink::ok);
    }

    private static void select(RespDispatcher dispatcher, Command command) {
        long index = command.integer(0);
        if (index < Integer.MIN_VALUE || index > Integer.MAX_VALUE) {
            throw new CommandException("ERR value is out of range, value must between -2147483648 and 2147483647");
        }
        if (!dispatcher.select((int) index)) {
            throw new CommandException("ERR DB index is out of range");
        }
        dispatcher.reply(ReplySink::ok);
    }
}
