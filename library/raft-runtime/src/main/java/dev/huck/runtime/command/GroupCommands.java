package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.BackupStore;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.GroupResolver;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code RAFT GROUP}: creates, places, lists, selects and drops Raft groups. */
final class GroupCommands {
    private static final int DEFAULT_REPLICAS = 3;

    private GroupCommands() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("raft|group", "Manages the Raft groups, each with its own state machine, log and members.");
        table.add(
                admin("create", Arity.atLeast(3))
                        .help(
                                "Creates a group, by default of the kind 'default' on the three nodes with the fewest"
                                        + " replicas; answers when the group serves clients.",
                                "name",
                                "[KIND kind]",
                                "[REPLICAS count]",
                                "[NODES node ...]"),
                GroupCommands::create);
        table.add(
                admin("place", Arity.atLeast(4))
                        .help("Moves a group to exactly these nodes; answers when done.", "name", "node ..."),
                okWhenDone((groups, command) -> groups.place(command.string(2), words(command, 3))));
        table.add(
                admin("drop", Arity.arity(3)).help("Deletes a group with all its data.", "name"),
                okWhenDone((groups, command) -> groups.drop(command.string(2))));
        table.add(
                admin("restore", Arity.atLeast(4))
                        .help(
                                "Replaces a lost or dropped group by a backup that this node can read, or by"
                                        + " an empty group; answers when the group serves clients.",
                                "name",
                                "FROM path|EMPTY",
                                "[BEFORE point]",
                                "[REPLACE]"),
                GroupCommands::restore);
        table.add(
                admin("rebalance", Arity.arity(2))
                        .help("Moves replicas until all nodes have about equally many; answers when done."),
                okWhenDone((groups, command) -> groups.rebalance()));
        table.add(
                admin("drain", Arity.arity(3)).help("Moves all replicas away from a node; answers when done.", "node"),
                okWhenDone((groups, command) -> groups.drain(command.string(2))));
        table.add(
                admin("cancel", Arity.arity(2))
                        .help("Ends REBALANCE and DRAIN after the current move. Drained nodes may get replicas again."),
                okWhenDone((groups, command) -> groups.cancel()));
        table.add(
                spec("status", Arity.arity(2))
                        .help("Returns the replicas and leaders of each node, and the moves left."),
                query((view, reply) -> placement(view.placement(), reply)));
        table.add(
                spec("list", Arity.arity(2)).help("Returns the groups with their kinds, states, leaders and nodes."),
                GroupCommands::list);
        table.add(
                spec("names", Arity.arity(2)).help("Returns the names of the groups."),
                query((view, reply) ->
                        reply.value(view.list().stream().map(GroupInfo::name).toList())));
        table.add(
                spec("use", Arity.arity(3))
                        .categories("@connection")
                        .help("Sends this connection's following commands to a group.", "name"),
                GroupCommands::use);
    }

    private static CommandSpec spec(String subcommand, Arity arity) {
        return CommandSpec.of("raft|group|" + subcommand, arity);
    }

    private static CommandSpec admin(String subcommand, Arity arity) {
        return spec(subcommand, arity).flags("admin", "audit");
    }

    private static Groups groupsOf(GroupChannel client) {
        return client.context().group().groups();
    }

    private static BuiltInCommandHandler okWhenDone(BiFunction<Groups, Command, CompletionStage<Void>> change) {
        return (client, command) -> {
            Groups groups = groupsOf(client);
            client.answerLater(() -> change.apply(groups, command).thenApply(done -> Reply::ok), command);
        };
    }

    private static BuiltInCommandHandler query(BiConsumer<VisibleGroups, Reply> respond) {
        return (client, command) -> {
            VisibleGroups view =
                    new VisibleGroups(groupsOf(client), client.caller().userWithGroupRules());
            client.answerLater(
                    () -> resolver(client).latest().thenApply(directory -> reply -> respond.accept(view, reply)),
                    command);
        };
    }

    private static GroupResolver resolver(GroupChannel client) {
        return new GroupResolver(client.context(), client.runner());
    }

    /** Only checks the group. The connection's session selects the group when it sees the reply. */
    private static void use(GroupChannel client, Command command) {
        String name = command.string(2);
        if (name.equals(Groups.DEFAULT) || name.equals(client.context().group().name())) {
            client.answer(Reply::ok, command);
        } else {
            client.answerLater(() -> resolver(client).resolve(name).thenApply(group -> Reply::ok), command);
        }
    }

    private static void create(GroupChannel client, Command command) {
        String kind = Groups.DEFAULT;
        long replicas = 0;
        List<String> nodes = List.of();
        for (int at = 3; at < command.count() && nodes.isEmpty(); at += 2) {
            if (at + 1 == command.count()) {
                throw CommandException.syntax();
            } else if (command.is(at, "kind")) {
                kind = command.string(at + 1);
            } else if (command.is(at, "replicas")) {
                replicas = command.integer(at + 1);
                if (replicas < 1 || replicas > Integer.MAX_VALUE) {
                    throw new CommandException("ERR a group needs at least one replica, and at most one on each node");
                }
            } else if (command.is(at, "nodes")) {
                nodes = words(command, at + 1);
            } else {
                throw CommandException.syntax();
            }
        }
        if (replicas > 0 && !nodes.isEmpty()) {
            throw new CommandException("ERR give either REPLICAS or NODES");
        }
        int members = client.context().cluster().status().members().size();
        create(
                client,
                command,
                kind,
                replicas > 0 ? (int) replicas : Math.max(1, Math.min(DEFAULT_REPLICAS, members)),
                nodes);
    }

    private static void create(GroupChannel client, Command command, String kind, int replicas, List<String> nodes) {
        String name = command.string(2);
        okWhenDone((groups, same) ->
                        nodes.isEmpty() ? groups.create(name, kind, replicas) : groups.create(name, kind, nodes))
                .submit(client, command);
    }

    private static void restore(GroupChannel client, Command command) {
        GroupRestore restore = parseRestore(command);
        okWhenDone((groups, same) -> groups.restore(command.string(2), restore)).submit(client, command);
    }

    private static GroupRestore parseRestore(Command command) {
        Path backup = null;
        RestorePoint point = null;
        boolean isEmpty = false;
        boolean replaces = false;
        try {
            for (int at = 3; at < command.count(); at++) {
                boolean hasValue = at + 1 < command.count();
                if (command.is(at, "from") && hasValue) {
                    backup = BackupStore.path(command.string(++at));
                } else if (command.is(at, "before") && hasValue) {
                    point = RestorePoint.parse(command.string(++at));
                } else if (command.is(at, "empty")) {
                    isEmpty = true;
                } else if (command.is(at, "replace")) {
                    replaces = true;
                } else {
                    throw CommandException.syntax();
                }
            }
            if (isEmpty == (backup != null)) {
                throw new CommandException("ERR give either FROM and the path of a backup, or EMPTY");
            }
            return new GroupRestore(Optional.ofNullable(backup), Optional.ofNullable(point), replaces);
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR " + e.getMessage());
        }
    }

    /** Returns the remaining arguments, which may also be separated by commas. */
    private static List<String> words(Command command, int from) {
        return IntStream.range(from, command.count())
                .mapToObj(command::string)
                .flatMap(word -> Stream.of(word.split(",", -1)))
                .map(String::strip)
                .toList();
    }

    private static void list(GroupChannel client, Command command) {
        VisibleGroups view = new VisibleGroups(groupsOf(client), client.caller().userWithGroupRules());
        client.answerLater(
                () -> resolver(client)
                        .latest()
                        .thenCompose(
                                directory -> client.context().group().health().poll())
                        .thenApply(health -> reply -> list(view.list(), health, reply)),
                command);
    }

    private static void list(List<GroupInfo> groups, ClusterHealth health, Reply reply) {
        Set<String> unavailable = Set.copyOf(health.groupsWith(ClusterHealth.Problem.UNAVAILABLE));
        Map<String, Optional<String>> leaders = new HashMap<>();
        health.groups().forEach(group -> leaders.put(group.name(), group.leader()));
        reply.array(groups.size());
        for (GroupInfo group : groups) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", group.name());
            fields.put("id", group.id());
            fields.put("kind", group.kind());
            boolean isUnavailable = group.state() != GroupInfo.State.CREATING && unavailable.contains(group.name());
            fields.put(
                    "state",
                    isUnavailable ? "unavailable" : group.state().name().toLowerCase(Locale.ROOT));
            // The recorded leader gets the group's cluster clients, so it is shown for as long as it may still lead.
            boolean mayLead = !isUnavailable
                    && health.nodes().stream()
                            .anyMatch(node -> node.isUp() && group.leader().equals(Optional.of(node.id())));
            boolean isRecorded = mayLead || group.leader().isEmpty();
            fields.put("leader", isRecorded ? group.leader() : leaders.getOrDefault(group.name(), Optional.empty()));
            fields.put("nodes", group.nodes());
            fields.put("voters", group.voters());
            reply.value(fields);
        }
    }

    private static void placement(GroupPlacement placement, Reply reply) {
        reply.map(3);
        reply.text("rebalancing");
        reply.text(placement.isRebalancing() ? "yes" : "no");
        reply.text("moves-left");
        reply.integer(placement.movesLeft());
        reply.text("nodes");
        reply.array(placement.nodes().size());
        for (GroupPlacement.NodeLoad node : placement.nodes()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("id", node.id());
            fields.put("address", node.address());
            fields.put("replicas", node.replicas());
            fields.put("leaders", node.leaders());
            fields.put("drained", node.isDrained() ? "yes" : "no");
            reply.value(fields);
        }
    }
}
