package dev.huck.transport.redcon.client;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ReplySink;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Implements the {@code CLIENT} command and its subcommands. */
final class ClientSubcommands {
    private final ClientRegistry clients;
    private final StandaloneHint standaloneHint;
    private final ToIntFunction<String> killNonResp;

    ClientSubcommands(ClientRegistry clients, StandaloneHint standaloneHint, ToIntFunction<String> killNonResp) {
        this.clients = clients;
        this.standaloneHint = standaloneHint;
        this.killNonResp = killNonResp;
    }

    void declare(CommandRegistry.Builder<RespConnectionCommands.TransportCommandHandler> table) {
        table.container("client", "Shows and manages client connections.", "while_full");
        table.add(
                spec("caching", arity(2)).help("Says whether the keys of the next command are tracked.", "YES|NO"),
                (dispatcher, command) -> dispatcher.tracking().caching(command));
        table.add(
                spec("getredir", arity(1)).help("Returns the id of the connection that gets this one's invalidations."),
                (dispatcher, command) -> dispatcher.tracking().getRedir());
        table.add(
                spec("trackinginfo", arity(1)).help("Returns this connection's options for client-side caching."),
                (dispatcher, command) -> dispatcher.tracking().trackingInfo());
        table.add(spec("getname", arity(1)).help("Returns the name of this connection."), ClientSubcommands::getName);
        table.add(spec("id", arity(1)).help("Returns the id of this connection."), ClientSubcommands::id);
        table.add(spec("info", arity(1)).help("Returns details of this connection."), ClientSubcommands::info);
        table.add(
                spec("kill", atLeast(2))
                        .flags("admin")
                        .help(
                                "Closes the connection from an address, or all that match the options.",
                                "ip:port|[ID client-id] [TYPE NORMAL|MASTER|REPLICA|PUBSUB] [ADDR ip:port] [LADDR ip:port] [USER username] [SKIPME YES|NO] [MAXAGE seconds]"),
                this::kill);
        table.add(
                spec("list", atLeast(1))
                        .flags("admin")
                        .help(
                                "Returns details of the connections to all nodes.",
                                "[TYPE NORMAL|MASTER|REPLICA|PUBSUB]",
                                "[ID client-id ...]"),
                this::list);
        table.add(
                spec("pause", atLeast(2))
                        .flags("admin")
                        .help(
                                "Lets writes, or all commands, of this node's clients wait for a while.",
                                "timeout-milliseconds",
                                "[WRITE|ALL]"),
                this::pause);
        table.add(spec("unpause", arity(1)).flags("admin").help("Ends that while."), (dispatcher, command) -> {
            clients.unpause();
            dispatcher.replyAfterAskingPeers(command, (others, reply) -> reply.ok());
        });
        table.add(
                spec("unblock", atLeast(2))
                        .flags("admin")
                        .help(
                                "Ends the waiting of another client's command, as if its time had run out or with an error.",
                                "client-id",
                                "[TIMEOUT|ERROR]"),
                this::unblock);
        table.add(
                spec("reply", arity(2)).help("Turns replies to this connection on or off.", "ON|OFF|SKIP"),
                ClientSubcommands::reply);
        table.add(
                spec("setinfo", arity(3))
                        .help("Sets the name or version of the client's library.", "LIB-NAME name|LIB-VER version"),
                this::setInfo);
        table.add(spec("setname", arity(2)).help("Names this connection.", "name"), ClientSubcommands::setName);
        table.add(
                onOffSpec("tracking", atLeast(2))
                        .help(
                                "Turns the invalidation of the keys that this client caches on or off.",
                                "ON|OFF",
                                "[REDIRECT client-id]",
                                "[PREFIX prefix ...]",
                                "[BCAST]",
                                "[OPTIN]",
                                "[OPTOUT]",
                                "[NOLOOP]"),
                (dispatcher, command) -> dispatcher.tracking().tracking(command, clients));
        table.add(
                onOffSpec("maint_notifications", atLeast(2))
                        .help(
                                "Whether this connection is told to move to another node when this one stops (MOVING).",
                                "ON|OFF",
                                "[MOVING-ENDPOINT-TYPE INTERNAL-IP|INTERNAL-FQDN|EXTERNAL-IP|EXTERNAL-FQDN|NONE]"),
                ClientSubcommands::maintNotifications);
        // Some clients send NO-EVICT by default, and report an error if it is refused. Accepting it is harmless.
        table.add(
                onOffSpec("no-evict", arity(2))
                        .flags("admin")
                        .help("Accepted without effect: nothing is ever evicted.", "ON|OFF"),
                ClientSubcommands::ok);
        table.add(
                onOffSpec("no-touch", arity(2))
                        .help("Whether this connection's reads leave the access times of keys unchanged.", "ON|OFF"),
                (dispatcher, command) -> {
                    dispatcher.noTouch(command.is(1, "on"));
                    dispatcher.reply(ReplySink::ok);
                });
    }

    private static CommandSpec spec(String subcommand, Arity arity) {
        return CommandSpec.of("client|" + subcommand, arity, "noscript", "loading", "stale");
    }

    /** Declares a subcommand whose first argument must be ON or OFF. */
    private static CommandSpec onOffSpec(String subcommand, Arity arity) {
        return spec(subcommand, arity).check(command -> {
            if (!command.is(1, "on") && !command.is(1, "off")) {
                throw CommandException.syntax();
            }
        });
    }

    private void unblock(RespDispatcher dispatcher, Command command) {
        checkMaxArguments(3, command);
        boolean withError = command.count() == 3 && command.is(2, "error");
        if (command.count() == 3 && !withError && !command.is(2, "timeout")) {
            throw new CommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        }
        RespConnection client = clients.find(command.integer(1));
        RedisSession waiting = client == null ? null : client.info().session();
        if (waiting == null) {
            dispatcher.reply(sink -> sink.integer(0));
        } else {
            dispatcher.unblock(waiting, withError);
        }
    }

    private static void checkMaxArguments(int arguments, Command command) {
        if (command.count() > arguments) {
            throw new CommandException("ERR unknown subcommand or wrong number of arguments for '" + command.string(0)
                    + "'. Try CLIENT HELP.");
        }
    }

    private void pause(RespDispatcher dispatcher, Command command) {
        pauseOwnClients(command);
        dispatcher.replyAfterPausingPeers(command, clients::unpause);
    }

    private void pauseOwnClients(Command command) {
        checkMaxArguments(3, command);
        boolean writes = command.count() == 3 && command.is(2, "write");
        if (command.count() == 3 && !writes && !command.is(2, "all")) {
            throw new CommandException("ERR CLIENT PAUSE mode must be WRITE or ALL");
        }
        long millis;
        try {
            millis = command.integer(1);
        } catch (CommandException e) {
            throw new CommandException("ERR timeout is not an integer or out of range");
        }
        if (millis < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        clients.pause().begin(millis, !writes);
    }

    private static void ok(RespDispatcher dispatcher, Command command) {
        dispatcher.reply(ReplySink::ok);
    }

    /**
     * Handles {@code CLIENT MAINT_NOTIFICATIONS}. Unknown options are accepted, because clients that send this command
     * by default print a warning if it is refused.
     */
    private static void maintNotifications(RespDispatcher dispatcher, Command command) {
        MovingPushMessageSender.MovingEndpointType endpoint = command.is(1, "on")
                ? MovingPushMessageSender.MovingEndpointType.IP
                : MovingPushMessageSender.MovingEndpointType.UNWANTED;
        for (int i = 2; i + 1 < command.count() && command.is(1, "on"); i += 2) {
            if (command.is(i, "moving-endpoint-type")) {
                endpoint = MovingPushMessageSender.MovingEndpointType.of(
                        command.string(i + 1).toLowerCase(Locale.ROOT));
            }
        }
        dispatcher.info().endpoint(endpoint);
        dispatcher.reply(ReplySink::ok);
    }

    private static void id(RespDispatcher dispatcher, Command command) {
        long id = dispatcher.connection().id();
        dispatcher.reply(sink -> sink.integer(id));
    }

    private static void info(RespDispatcher dispatcher, Command command) {
        String line = line(dispatcher.connection());
        dispatcher.reply(sink -> sink.verbatim(line));
    }

    private static void setName(RespDispatcher dispatcher, Command command) {
        dispatcher.info().name(printable(command, 1, "Client names"));
        dispatcher.reply(ReplySink::ok);
    }

    private static void getName(RespDispatcher dispatcher, Command command) {
        String name = dispatcher.info().name();
        dispatcher.reply(sink -> {
            if (name.isEmpty()) {
                sink.nil();
            } else {
                sink.text(name);
            }
        });
    }

    private void setInfo(RespDispatcher dispatcher, Command command) {
        String value = printable(command, 2, command.string(1));
        if (command.is(1, "lib-name")) {
            dispatcher.info().library(value);
            standaloneHint.onLibraryConnected(value);
        } else if (command.is(1, "lib-ver")) {
            dispatcher.info().libraryVersion(value);
        } else {
            throw new CommandException("ERR Unrecognized option '" + command.string(1) + "'");
        }
        dispatcher.reply(ReplySink::ok);
    }

    private static void reply(RespDispatcher dispatcher, Command command) {
        if (command.is(1, "on")) {
            dispatcher.repliesOn();
        } else if (command.is(1, "off")) {
            dispatcher.repliesOff();
        } else if (command.is(1, "skip")) {
            dispatcher.skipNext();
        } else {
            throw CommandException.syntax();
        }
    }

    /** Runs another node's {@code CLIENT LIST}, {@code KILL}, {@code PAUSE} or {@code UNPAUSE} for this node's clients. */
    String answerPeer(Command command) {
        if (command.is(0, "list")) {
            return lines(clients.oldestFirst(), command);
        } else if (command.is(0, "pause")) {
            pauseOwnClients(command);
            return ClientPause.CONFIRMED;
        } else if (command.is(0, "unpause")) {
            clients.unpause();
            return ClientPause.CONFIRMED;
        } else if (!command.is(0, "kill")) {
            throw CommandException.unknownSubcommand(command);
        }
        List<RespConnection> toKill = toKill(null, command);
        toKill.forEach(RespConnection::kill);
        return Integer.toString(toKill.size() + killNonRespClients(command));
    }

    private void list(RespDispatcher dispatcher, Command command) {
        String own = lines(visibleTo(dispatcher.connection()), command);
        replyWithPeers(dispatcher, command, (others, reply) -> reply.verbatim(own + String.join("", others)));
    }

    /**
     * Returns this node's clients, the oldest first. Each cluster port appears as a Redis server of its own, whose clients see only each other.
     *
     * @param asking null if that client is connected to another node
     */
    private List<RespConnection> visibleTo(@Nullable RespConnection asking) {
        return clients.oldestFirst().stream()
                .filter(client -> asking == null
                        || !asking.isOnClusterPort()
                        || client.clusterPortIndex() == asking.clusterPortIndex())
                .toList();
    }

    private static void replyWithPeers(
            RespDispatcher dispatcher, Command command, BiConsumer<List<String>, Reply> respond) {
        if (dispatcher.connection().isOnClusterPort()) {
            dispatcher.reply(sink -> respond.accept(List.of(), sink));
        } else {
            dispatcher.replyAfterAskingPeers(command, respond);
        }
    }

    private static String lines(List<RespConnection> visible, Command command) {
        Predicate<RespConnection> wanted = client -> true;
        if (command.count() == 3 && command.is(1, "type")) {
            wanted = ofType(command.string(2));
        } else if (command.count() > 2 && command.is(1, "id")) {
            wanted = idIn(command);
        } else if (command.count() > 1) {
            throw CommandException.syntax();
        }
        StringBuilder lines = new StringBuilder();
        visible.stream().filter(wanted).forEach(client -> lines.append(line(client)));
        return lines.toString();
    }

    private static Predicate<RespConnection> ofType(String type) {
        return switch (type.toLowerCase(Locale.ROOT)) {
            case "normal" -> client -> !client.info().isSubscriber();
            case "pubsub" -> client -> client.info().isSubscriber();
            case "master", "replica", "slave" -> client -> false;
            default -> throw new CommandException("ERR Unknown client type '" + type + "'");
        };
    }

    private static Predicate<RespConnection> idIn(Command command) {
        long[] ids = new long[command.count() - 2];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = id(command, i + 2, "ERR Invalid client ID");
        }
        return client -> {
            for (long id : ids) {
                if (id == client.id()) {
                    return true;
                }
            }
            return false;
        };
    }

    private void kill(RespDispatcher dispatcher, Command command) {
        checkUsersExist(dispatcher, command);
        RespConnection self = dispatcher.connection();
        List<RespConnection> toKill = toKill(self, command);
        toKill.stream().filter(client -> client != self).forEach(RespConnection::kill);
        int killedHere = toKill.size() + (self.isOnClusterPort() ? 0 : killNonRespClients(command));
        BiConsumer<List<String>, Reply> respond = (others, reply) -> {
            long killed = killedHere
                    + others.stream()
                            .filter(count -> !count.isEmpty())
                            .mapToLong(Long::parseLong)
                            .sum();
            if (command.count() > 2) {
                reply.integer(killed);
            } else if (killed > 0) {
                reply.ok();
            } else {
                reply.error("ERR No such client");
            }
        };
        String address = self.isOnClusterPort() ? null : RemoteClientKill.addressIn(command);
        if (address == null) {
            replyWithPeers(dispatcher, command, respond);
        } else if (!toKill.isEmpty() || address.equals(self.remote())) {
            dispatcher.reply(sink -> respond.accept(List.of(), sink));
        } else {
            dispatcher.replyAfterAskingPeerOf(address, command, respond);
        }
        if (toKill.contains(self)) {
            dispatcher.end(sink -> {});
        }
    }

    /**
     * Closes the HTTP connections and streams that match a valid {@code CLIENT KILL}, and returns their number. Only
     * their user is known, so they match no other filter.
     */
    private int killNonRespClients(Command command) {
        String user = null;
        for (int i = 1; i + 1 < command.count(); i += 2) {
            if (command.is(i, "user") && user == null) {
                user = command.string(i + 1);
            } else if (!command.is(i, "skipme")) {
                return 0;
            }
        }
        return user == null ? 0 : killNonResp.applyAsInt(user);
    }

    /**
     * Returns this node's clients that match a {@code CLIENT KILL}.
     *
     * @param self the client that sent the command; null if that client is connected to another node
     */
    private List<RespConnection> toKill(@Nullable RespConnection self, Command command) {
        String address = command.string(1);
        Predicate<RespConnection> wanted =
                command.count() == 2 ? client -> client.remote().equals(address) : killFilter(self, command);
        return visibleTo(self).stream().filter(wanted).toList();
    }

    private static Predicate<RespConnection> killFilter(@Nullable RespConnection self, Command command) {
        boolean skipSelf = true;
        Predicate<RespConnection> wanted = client -> true;
        for (int i = 1; i < command.count(); i += 2) {
            if (i + 1 == command.count()) {
                throw CommandException.syntax();
            }
            String value = command.string(i + 1);
            if (command.is(i, "id")) {
                long id = id(command, i + 1, "ERR client-id should be greater than 0");
                wanted = wanted.and(client -> client.id() == id);
            } else if (command.is(i, "type")) {
                wanted = wanted.and(ofType(value));
            } else if (command.is(i, "user")) {
                wanted = wanted.and(client -> client.info().user().equals(value));
            } else if (command.is(i, "addr")) {
                wanted = wanted.and(client -> client.remote().equals(value));
            } else if (command.is(i, "laddr")) {
                wanted = wanted.and(client -> client.info().local().equals(value));
            } else if (command.is(i, "maxage")) {
                long seconds = maxAge(command, i + 1);
                wanted = wanted.and(client -> client.info().ageSeconds() >= seconds);
            } else if (command.is(i, "skipme") && (command.is(i + 1, "yes") || command.is(i + 1, "no"))) {
                skipSelf = command.is(i + 1, "yes");
            } else {
                throw CommandException.syntax();
            }
        }
        return skipSelf ? wanted.and(client -> client != self) : wanted;
    }

    private static long maxAge(Command command, int argument) {
        long seconds;
        try {
            seconds = command.integer(argument);
        } catch (CommandException e) {
            throw new CommandException("ERR maxage is not an integer or out of range");
        }
        if (seconds <= 0) {
            throw new CommandException("ERR maxage should be greater than 0");
        }
        return seconds;
    }

    private static void checkUsersExist(RespDispatcher dispatcher, Command kill) {
        for (int i = 1; i + 1 < kill.count(); i += 2) {
            if (kill.is(i, "user") && !dispatcher.hasUser(kill.string(i + 1))) {
                throw new CommandException("ERR No such user '" + kill.string(i + 1) + "'");
            }
        }
    }

    private static long id(Command command, int argument, String otherwise) {
        try {
            long id = command.integer(argument);
            if (id > 0) {
                return id;
            }
        } catch (CommandException e) {
            // the client gets the same error as for a number out of range
        }
        throw new CommandException(otherwise);
    }

    private static String line(RespConnection client) {
        return client.info().line();
    }

    /**
     * Returns an argument after checking that it has only printable characters and no spaces, so that it can appear in
     * {@code CLIENT LIST}.
     */
    static String printable(Command command, int argument, String what) {
        for (byte b : command.bytes(argument)) {
            if (b < '!' || b > '~') {
                throw new CommandException("ERR " + what + " cannot contain spaces, newlines or special characters.");
            }
        }
        return command.string(argument);
    }
}
