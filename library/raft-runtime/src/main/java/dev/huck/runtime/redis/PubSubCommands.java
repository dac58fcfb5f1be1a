package dev.huck.runtime.redis;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.command.KeySpec;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.pubsub.ClientSubscriptions;
import dev.huck.runtime.pubsub.state.SubscriptionType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Redis's publish/subscribe commands, and {@code MONITOR}. If the state machine has commands of the same names, those
 * take precedence, because the built-in commands were added after the first release.
 */
public final class PubSubCommands {
    private static final String[] SUBSCRIBING = {"pubsub", "noscript", "loading", "stale", "while_subscribed"};
    private static final String[] PUBLISHING = {"pubsub", "loading", "stale", "fast", "may_replicate", "channel_first"};
    private static final KeySpec SHARDS = KeySpec.range(1, -1, 1).access("not_key");

    private PubSubCommands() {}

    public static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        subscribe(table, SubscriptionType.CHANNEL, "", "channel", "messages of channels");
        subscribe(table, SubscriptionType.PATTERN, "p", "pattern", "messages of all channels that match patterns");
        subscribe(table, SubscriptionType.SHARD, "s", "shardchannel", "messages of shard channels");
        table.add(
                CommandSpec.of("publish", Arity.arity(2), PUBLISHING)
                        .help(
                                "Sends a message to all subscribers of a channel, on every node. Returns their number.",
                                "channel",
                                "message"),
                (client, command) -> publish(client, command, false));
        table.add(
                CommandSpec.of("spublish", Arity.arity(2), PUBLISHING)
                        .keys(KeySpec.range(1, 1, 1).access("not_key"))
                        .help("Sends a message to the subscribers of a shard channel.", "shardchannel", "message"),
                (client, command) -> publish(client, command, true));
        table.container("pubsub", "Tells about subscriptions in the cluster.");
        query(table, "channels", Arity.arity(1, 2), "Returns the channels that have subscribers.", "[pattern]");
        query(
                table,
                "shardchannels",
                Arity.arity(1, 2),
                "Returns the shard channels that have subscribers.",
                "[pattern]");
        query(
                table,
                "numsub",
                Arity.atLeast(1),
                "Returns how many subscribers each channel has, without patterns.",
                "[channel ...]");
        query(
                table,
                "shardnumsub",
                Arity.atLeast(1),
                "Returns how many subscribers each shard channel has.",
                "[channel ...]");
        query(table, "numpat", Arity.arity(1), "Returns how many patterns clients subscribe to.");
        table.add(
                CommandSpec.of("monitor", Arity.arity(0), "admin", "noscript", "loading", "stale")
                        .help("Shows every command that this node's clients send."),
                (client, command) -> client.changeSubscriptions(ClientSubscriptions::monitor, command));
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
                    requireNoRefusal(client);
                    List<ByteBuffer> wanted = names(command);
                    client.changeSubscriptions(own -> own.subscribe(kind, wanted), command);
                });
        table.add(
                CommandSpec.of(prefix + "unsubscribe", Arity.atLeast(0), SUBSCRIBING)
                        .keys(names)
                        .help("No longer receives " + help + ".", "[" + what + " ...]"),
                (client, command) -> {
                    List<ByteBuffer> wanted = names(command);
                    client.changeSubscriptions(own -> own.unsubscribe(kind, wanted), command);
                });
    }

    private static List<ByteBuffer> names(Command command) {
        List<ByteBuffer> names = new ArrayList<>();
        for (int i = 0; i < command.count(); i++) {
            names.add(ByteBuffer.wrap(command.bytes(i)));
        }
        return names;
    }

    private static void publish(GroupChannel client, Command command, boolean sharded) {
        requireNoRefusal(client);
        client.write(InternalLogCommands.publish(command.bytes(0), command.bytes(1), sharded));
    }

    private static void requireNoRefusal(GroupChannel client) {
        String refusal = client.context().pubSub().machineRefusal();
        if (refusal != null) {
            throw new CommandException(refusal);
        }
    }

    private static void query(
            CommandRegistry.Builder<BuiltInCommandHandler> table,
            String name,
            Arity arity,
            String help,
            String... arguments) {
        table.add(
                CommandSpec.of("pubsub|" + name, arity, "pubsub", "loading", "stale")
                        .help(help, arguments),
                PubSubCommands::answerQuery);
    }

    private static void answerQuery(GroupChannel client, Command command) {
        RedisClusterNode node = client.clusterNode();
        if (node != null) {
            client.answerOnMachineThread(
                    reply -> client.context().pubSub().subscriptions().at(node).answerPubSub(command, reply), command);
            return;
        }
        client.answerLater(
                () -> client.runner()
                        .subscriberReporter()
                        .latestCounts(client.runner().readBarrier()::passWithin)
                        .thenApply(counts -> reply -> counts.get().answerPubSub(command, reply)),
                command);
    }
}
