package dev.huck.raft.core.server.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.internal.Glob;
import dev.huck.raft.core.server.connection.ClientHandler;
import dev.huck.raft.core.server.machine.InternalLogCommands;
import dev.huck.raft.core.server.pubsub.SubscriptionRegistry;
import dev.huck.raft.core.server.pubsub.SubscriptionRegistry.SubscriptionType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Redis's publish/subscribe commands, and {@code MONITOR}. If the state machine has commands of the same names, those
 * take precedence, because the built-in commands were added after the first release.
 */
final class PubSubCommands {
    private static final String[] SUBSCRIBING = {"pubsub", "noscript", "loading", "stale", "while_subscribed"};
    private static final String[] PUBLISHING = {"pubsub", "loading", "stale", "fast", "may_replicate", "channel_first"};
    private static final KeySpec SHARDS = KeySpec.range(1, -1, 1).access("not_key");

    private PubSubCommands() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        subscribe(table, SubscriptionType.CHANNEL, "", "channel", "messages of channels");
        subscribe(table, SubscriptionType.PATTERN, "p", "pattern", "messages of all channels that match patterns");
        subscribe(table, SubscriptionType.SHARD, "s", "shardchannel", "messages of shard channels");
        table.add(
                CommandSpec.of("publish", Arity.arity(2), PUBLISHING)
                        .help(
                                "Sends a message to all subscribers of a channel, on every node. Returns how many of"
                                        + " them are connected to this node.",
                                "channel",
                                "message"),
                (client, command) -> publish(client, command, false));
        table.add(
                CommandSpec.of("spublish", Arity.arity(2), PUBLISHING)
                        .keys(KeySpec.range(1, 1, 1).access("not_key"))
                        .help("Sends a message to the subscribers of a shard channel.", "shardchannel", "message"),
                (client, command) -> publish(client, command, true));
        table.container("pubsub", "Tells about subscriptions on this node.");
        names(table, "channels", SubscriptionType.CHANNEL, "Returns the channels that have subscribers.");
        names(table, "shardchannels", SubscriptionType.SHARD, "Returns the shard channels that have subscribers.");
        count(
                table,
                "numsub",
                SubscriptionType.CHANNEL,
                "Returns how many subscribers each channel has, without patterns.");
        count(table, "shardnumsub", SubscriptionType.SHARD, "Returns how many subscribers each shard channel has.");
        table.add(
                CommandSpec.of("pubsub|numpat", Arity.arity(1), "pubsub", "loading", "stale")
                        .help("Returns how many patterns clients subscribe to."),
                (client, command) -> client.answerOnMachineThread(
                        reply -> reply.integer(subscriptions(client)
                                .names(SubscriptionType.PATTERN)
                                .size()),
                        command));
        table.add(
                CommandSpec.of("monitor", Arity.arity(0), "admin", "noscript", "loading", "stale")
                        .help("Shows every command that this node's clients send."),
                (client, command) -> client.changeSubscriptions(
                        (pushed, to) -> {
                            to.ok();
                            pushed.monitor();
                        },
                        command));
    }

    private static void subscribe(
            CommandRegistry.Builder<BuiltInCommandHandler> table,
            SubscriptionType kind,
            String prefix,
            String what,
            String help) {
        KeySpec[] names = kind == SubscriptionType.SHARD ? new KeySpec[] {SHARDS} : new KeySpec[0];
        table.add(
                CommandSpec.of(prefix + "subscribe", Arity.atLeast(1), SUBSCRIBING)
                        .flags(kind == SubscriptionType.PATTERN ? "patterns_only" : "channels_only")
                        .keys(names)
                        .help("Receives " + help + " from now on.", what + " ..."),
                (client, command) -> {
                    List<ByteBuffer> wanted = names(command, 0);
                    client.changeSubscriptions((pushed, to) -> pushed.subscribe(kind, wanted, to), command);
                });
        table.add(
                CommandSpec.of(prefix + "unsubscribe", Arity.atLeast(0), SUBSCRIBING)
                        .keys(names)
                        .help("No longer receives " + help + ".", "[" + what + " ...]"),
                (client, command) -> {
                    List<ByteBuffer> wanted = names(command, 0);
                    client.changeSubscriptions((pushed, to) -> pushed.unsubscribe(kind, wanted, to), command);
                });
    }

    private static List<ByteBuffer> names(Command command, int from) {
        List<ByteBuffer> names = new ArrayList<>();
        for (int i = from; i < command.count(); i++) {
            names.add(ByteBuffer.wrap(command.bytes(i)));
        }
        return names;
    }

    private static void publish(ClientHandler client, Command command, boolean sharded) {
        if (!client.runner().allSupportBlocking()) {
            throw new CommandException(
                    "ERR messages need all members to run a newer version of Huck: update them first");
        }
        client.write(InternalLogCommands.publish(command.bytes(0), command.bytes(1), sharded));
    }

    private static SubscriptionRegistry subscriptions(ClientHandler client) {
        return client.context().pubSub().subscriptions();
    }

    private static void names(
            CommandRegistry.Builder<BuiltInCommandHandler> table, String name, SubscriptionType kind, String help) {
        table.add(
                CommandSpec.of("pubsub|" + name, Arity.arity(1, 2), "pubsub", "loading", "stale")
                        .help(help, "[pattern]"),
                (client, command) -> client.answerOnMachineThread(
                        reply -> {
                            Glob wanted = new Glob(command.count() > 1 ? command.bytes(1) : new byte[] {'*'});
                            List<ByteBuffer> found = subscriptions(client).names(kind).stream()
                                    .filter(each -> wanted.matches(SubscriptionRegistry.bytes(each)))
                                    .toList();
                            reply.array(found.size());
                            found.forEach(each -> reply.bulk(SubscriptionRegistry.bytes(each)));
                        },
                        command));
    }

    private static void count(
            CommandRegistry.Builder<BuiltInCommandHandler> table, String name, SubscriptionType kind, String help) {
        table.add(
                CommandSpec.of("pubsub|" + name, Arity.atLeast(1), "pubsub", "loading", "stale")
                        .help(help, "[channel ...]"),
                (client, command) -> client.answerOnMachineThread(
                        reply -> count(subscriptions(client), kind, names(command, 1), reply), command));
    }

    private static void count(
            SubscriptionRegistry subscriptions, SubscriptionType kind, List<ByteBuffer> names, Reply reply) {
        reply.array(2 * names.size());
        for (ByteBuffer name : names) {
            reply.bulk(SubscriptionRegistry.bytes(name));
            reply.integer(subscriptions.subscribers(kind, name));
        }
    }
}
