package dev.huck.runtime.redis;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTips.RequestPolicy;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.redis.RedisTopology.TopologyNode;
import dev.huck.runtime.redis.RedisTopology.TopologyView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code CLUSTER}, with which Redis Cluster clients find the leader: the leader owns all hash slots, and the other
 * members appear as its replicas.
 */
public final class RedisClusterCommands {
    /**
     * ioredis sends no command to any shard until {@code cluster_state} is {@code ok}. So it gets the answer of a Redis Cluster with
     * {@code cluster-require-full-coverage no}, while monitoring gets {@code fail} as soon as one shard is unavailable.
     */
    private static final String IOREDIS = " lib-name=ioredis";

    private final RedisTopology topology;
    private final Supplier<Client> clients;
    private final boolean isStandalone;

    public RedisClusterCommands(RedisTopology topology, Supplier<Client> clients, boolean isStandalone) {
        this.topology = topology;
        this.clients = clients;
        this.isStandalone = isStandalone;
    }

    /**
     * Refuses the commands of Redis Cluster and Sentinel with the errors of a single Redis server. They stay declared
     * on a standalone node, because ACL rules must mean the same on all nodes.
     */
    public static void refuseAsStandalone(Command command) {
        switch (command.name()) {
            case "sentinel" -> throw CommandException.unknown(command);
            case "cluster", "readonly", "readwrite", "asking" -> {
                // Only CLUSTER takes arguments. A call with the wrong number gets the usual error.
                boolean hasArguments = command.count() > 0;
                if (hasArguments == command.name().equals("cluster")) {
                    throw new CommandException("ERR This instance has cluster support disabled");
                }
            }
            default -> {}
        }
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.group("cluster");
        table.container("cluster", "Tells clients of Redis Cluster which node leads.");
        table.add(
                spec("info", "Returns whether all slots are served, and how many nodes there are."),
                (client, command) -> {
                    boolean needsOk =
                            client.isOnClusterPort() && client.description().contains(IOREDIS);
                    answer(
                            client,
                            command,
                            view -> !view.hasLeader(),
                            RedisClusterCommands::info,
                            (shards, reply) -> shards.info(!needsOk, reply));
                });
        table.add(
                spec("links", "Returns nothing: RAFT CONFIG and INFO raft show the members."),
                BuiltInCommandHandler.answer((command, reply) -> reply.array(0)));
        addTopology(
                table,
                "myid",
                "Returns this node's id.",
                null,
                (view, reply) -> reply.text(view.self().id()),
                ShardTopology::myId);
        for (String name : List.of("replicas", "slaves")) {
            table.add(
                    CommandSpec.of("cluster|" + name, Arity.arity(2), "loading", "stale", "admin")
                            .help("Returns the replicas of a master.", "node-id"),
                    (client, command) -> answer(
                            client,
                            command,
                            view -> !view.leads(),
                            (view, reply) -> replicas(view, command.string(1), reply),
                            (shards, reply) -> shards.replicas(command.string(1), reply)));
        }
        addTopology(
                table,
                "myshardid",
                "Returns the id that a master shares with its replicas.",
                null,
                (view, reply) -> reply.text(RedisTopology.id(view.status.clusterId())),
                ShardTopology::myShardId);
        addTopology(
                table,
                "nodes",
                "Returns the members, one a line.",
                view -> !view.leads(),
                (view, reply) -> reply.verbatim(nodes(view)),
                ShardTopology::nodes);
        addTopology(
                table,
                "shards",
                "Returns the members and their roles.",
                view -> !view.leads(),
                RedisClusterCommands::shards,
                ShardTopology::shards);
        addTopology(
                table,
                "slots",
                "Returns which node leads which slots.",
                view -> false,
                RedisClusterCommands::slots,
                ShardTopology::slots);
        table.add(
                CommandSpec.of("cluster|keyslot", Arity.arity(2), "loading", "stale")
                        .help("Returns a key's slot.", "key"),
                BuiltInCommandHandler.answer((command, reply) -> reply.integer(HashSlot.of(command.bytes(1)))));
        table.add(
                CommandSpec.of("cluster|countkeysinslot", Arity.arity(2), "stale")
                        .help("Returns how many keys a slot has. Looks at all keys.", "slot"),
                this::keysInSlot);
        table.add(
                CommandSpec.of("cluster|getkeysinslot", Arity.arity(3), "stale", "admin")
                        .help("Returns keys of a slot. Looks at all keys.", "slot", "count"),
                this::keysInSlot);
        table.group("cluster", "@connection");
        BuiltInCommandHandler ok = BuiltInCommandHandler.answer((command, reply) -> reply.ok());
        table.add(
                CommandSpec.of("readonly", Arity.arity(0), "loading", "stale", "fast")
                        .help(
                                "Lets the cluster port of a shard's replica answer reads. RAFT READ sets how a connection reads."),
                ok);
        table.add(
                CommandSpec.of("readwrite", Arity.arity(0), "loading", "stale", "fast")
                        .help("Ends READONLY."),
                ok);
        table.add(
                CommandSpec.of("asking", Arity.arity(0), "fast").help("Accepted without effect: slots never move."),
                ok);
        table.group("server", "@admin", "@dangerous");
        table.add(
                CommandSpec.of("role", Arity.arity(0), "noscript", "loading", "stale", "fast")
                        .help("Returns whether this node is the master, which means that it leads."),
                (client, command) -> client.answer(
                        reply -> {
                            TopologyView view = topology.viewFor(client);
                            ReplicationRole role = ReplicationRole.of(client, view, isStandalone);
                            role.write(ReplicationOffsets.of(client, role, view.status.appliedIndex()), reply);
                        },
                        command));
    }

    private void addTopology(
            CommandRegistry.Builder<BuiltInCommandHandler> table,
            String name,
            String help,
            @Nullable Predicate<TopologyView> needsPoll,
            BiConsumer<TopologyView, Reply> withoutShards,
            BiConsumer<ShardTopology, Reply> withShards) {
        table.add(spec(name, help), (client, command) -> answer(client, command, needsPoll, withoutShards, withShards));
    }

    /** @param needsPoll whether a node without shards has to ask the other members; null if the reply shows no health */
    private void answer(
            GroupChannel client,
            Command command,
            @Nullable Predicate<TopologyView> needsPoll,
            BiConsumer<TopologyView, Reply> withoutShards,
            BiConsumer<ShardTopology, Reply> withShards) {
        boolean isSharded = client.context().group().isSharded();
        Function<@Nullable ClusterHealth, Consumer<Reply>> respond = health -> reply -> {
            TopologyView view = topology.view(health);
            if (isSharded) {
                withShards.accept(
                        new ShardTopology(view, client.runner().directory().get(), client.clusterNode()), reply);
            } else {
                withoutShards.accept(view, reply);
            }
        };
        if (needsPoll != null && (isSharded || needsPoll.test(topology.view()))) {
            client.answerLater(
                    () -> client.context().group().health().recent().handle((health, stopped) -> respond.apply(health)),
                    command);
        } else {
            client.answer(respond.apply(null), command);
        }
    }

    private static CommandSpec spec(String name, String help) {
        return CommandSpec.of("cluster|" + name, Arity.arity(1), "loading", "stale")
                .help(help);
    }

    private static void info(TopologyView view, Reply reply) {
        String state = view.isAvailable() ? "ok" : "fail";
        int slots = view.master == null ? 0 : HashSlot.COUNT;
        reply.verbatim("cluster_state:" + state
                + "\r\ncluster_slots_assigned:" + slots
                + "\r\ncluster_slots_ok:" + (view.isAvailable() ? slots : 0)
                + "\r\ncluster_slots_pfail:0\r\ncluster_slots_fail:" + (view.isAvailable() ? 0 : slots)
                + "\r\ncluster_known_nodes:" + view.nodes.size()
                + "\r\ncluster_size:" + (view.master == null ? 0 : 1)
                + "\r\ncluster_current_epoch:" + view.status.term()
                + "\r\ncluster_my_epoch:" + view.status.term()
                + "\r\n");
    }

    private static String nodes(TopologyView view) {
        StringBuilder lines = new StringBuilder();
        for (TopologyNode node : view.nodes) {
            boolean leads = node.equals(view.master);
            lines.append(node.id()).append(' ').append(node.host()).append(':').append(node.port());
            lines.append('@').append(node.port()).append(' ').append(node.isSelf() ? "myself," : "");
            lines.append(leads ? "master" : "slave")
                    .append(node.isSilent() ? ",fail?" : "")
                    .append(' ');
            lines.append(leads || view.master == null ? "-" : view.master.id());
            lines.append(" 0 0 ").append(view.status.term());
            lines.append(node.isSilent() ? " disconnected" : " connected");
            lines.append(leads ? " 0-" + (HashSlot.COUNT - 1) : "").append('\n');
        }
        return lines.toString();
    }

    private static void slots(TopologyView view, Reply reply) {
        TopologyNode master = view.master;
        if (master == null) {
            reply.array(0);
            return;
        }
        List<Object> range = new ArrayList<>(List.of(0, HashSlot.COUNT - 1, master.address()));
        view.replicas().forEach(replica -> range.add(replica.address()));
        reply.value(List.of(range));
    }

    private static void shards(TopologyView view, Reply reply) {
        reply.array(1);
        reply.map(2);
        reply.text("slots");
        reply.value(view.master == null ? List.of() : List.of(0, HashSlot.COUNT - 1));
        reply.text("nodes");
        reply.array(view.nodes.size());
        for (TopologyNode node : view.nodes) {
            reply.value(node.details(node.equals(view.master) ? "master" : "replica", node.isSilent()));
        }
    }

    private void keysInSlot(GroupChannel asking, Command command) {
        long slot = command.integer(1);
        boolean isCount = command.count() == 2;
        long limit = isCount ? Long.MAX_VALUE : command.integer(2);
        if (slot < 0 || slot >= HashSlot.COUNT || limit < 0) {
            throw new CommandException(isCount ? "ERR Invalid slot" : "ERR Invalid slot or number of keys");
        }
        String scan = asking.machine().commands().nameWithTips(tips -> tips.request() == RequestPolicy.CURSOR);
        if (scan == null) {
            throw new CommandException("ERR this program has no command with request_policy:cursor to list its keys");
        }
        BiConsumer<List<byte[]>, Reply> respond = (keys, reply) -> reply.value(isCount ? keys.size() : keys);
        GroupDirectory directory = asking.runner().directory().get();
        RedisClusterNode node = asking.clusterNode();
        if (node != null && !node.hasSlot((int) slot, directory)) {
            asking.answer(reply -> respond.accept(List.of(), reply), command);
            return;
        }
        String group = directory.isSharded()
                ? ShardTable.groupOf(
                        HashSlot.shardOf((int) slot, directory.shards().count()))
                : Groups.DEFAULT;
        asking.answerLater(
                () -> new SlotKeyFinder(LocalClient.select(clients.get(), group), scan, (int) slot, limit, respond)
                        .start(),
                command);
    }

    static CommandException unknownNode(String id) {
        return new CommandException("ERR Unknown node " + id);
    }

    private static void replicas(TopologyView view, String masterId, Reply reply) {
        if (view.nodes.stream().noneMatch(node -> node.id().equals(masterId))) {
            throw unknownNode(masterId);
        } else if (view.master == null || !view.master.id().equals(masterId)) {
            throw new CommandException("ERR The specified node is not a master");
        }
        reply.value(
                nodes(view).lines().filter(line -> !line.startsWith(masterId)).toList());
    }
}
