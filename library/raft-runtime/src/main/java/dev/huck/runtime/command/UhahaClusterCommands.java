package dev.huck.runtime.command;

import dev.huck.common.Glob;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.health.VersionCommands;
import dev.huck.runtime.process.ProcessResources;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * {@code RAFT LEADER}, {@code RAFT INFO} and {@code RAFT SERVER}, with the arguments and replies of the Go framework
 * Uhaha.
 */
final class UhahaClusterCommands {
    private final ProcessResources host;
    private final ClusterAdmin cluster;

    UhahaClusterCommands(ProcessResources host, ClusterAdmin cluster) {
        this.host = host;
        this.cluster = cluster;
    }

    void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|leader", Arity.arity(1))
                        .help("Returns the leader's address; empty if none is known."),
                BuiltInCommandHandler.answer(
                        (command, reply) -> reply.text(cluster.status().leader().orElse(""))));
        table.add(
                CommandSpec.of("raft|info", Arity.atLeast(1))
                        .help("Returns the statistics whose names match a pattern, or all.", "[pattern ...]"),
                (client, command) -> client.answer(reply -> info(client, command, reply), command));
        table.container("raft|server", "Shows and changes the members.");
        table.add(
                CommandSpec.of("raft|server|list", Arity.arity(2)).help("Returns the members."),
                BuiltInCommandHandler.answer((command, reply) -> list(reply)));
        table.add(
                CommandSpec.of("raft|server|add", Arity.arity(4, 5), "admin", "audit")
                        .help(
                                "Adds a running node that has no data; it keeps its own id. Answers when it is a"
                                        + " voter or learner.",
                                "id",
                                "address",
                                "[VOTER|NONVOTER]"),
                this::add);
        add(table, "remove", "Removes a member.", MembershipChange.Builder::remove);
        add(table, "promote", "Makes a learner a voter.", MembershipChange.Builder::promote);
        add(table, "demote", "Makes a voter a learner.", MembershipChange.Builder::demote);
    }

    private void add(
            CommandRegistry.Builder<BuiltInCommandHandler> table,
            String name,
            String help,
            BiFunction<MembershipChange.Builder, String, MembershipChange.Builder> step) {
        table.add(
                CommandSpec.of("raft|server|" + name, Arity.arity(3), "admin", "audit")
                        .help(help, "member"),
                (client, command) -> {
                    MembershipChange change = step.apply(MembershipChange.builder(), requireNonEmpty(command, 2))
                            .build();
                    client.answerLater(
                            () -> client.context().changeMembers(change).thenApply(done -> reply -> reply.text("1")),
                            command);
                });
    }

    private void add(GroupChannel client, Command command) {
        requireNonEmpty(command, 2); // The id argument is ignored, because a joining node keeps its own id.
        String named = requireNonEmpty(command, 3);
        String address = named.startsWith(":")
                ? "127.0.0.1" + named
                : named; // a bare :port means 127.0.0.1, as in the options -a and -j
        boolean learner = command.count() == 5 && command.is(4, "nonvoter");
        if (command.count() == 5 && !learner && !command.is(4, "voter")) {
            throw new CommandException("ERR syntax error: RAFT SERVER ADD id address [VOTER|NONVOTER]");
        }
        MembershipChange.Builder change = MembershipChange.builder();
        MembershipChange added = (learner ? change.addLearner(address) : change.addVoter(address)).build();
        client.answerLater(
                () -> client.context().changeMembers(added).thenApply(done -> reply -> reply.text("1")), command);
    }

    private static String requireNonEmpty(Command command, int argument) {
        if (command.length(argument) == 0) {
            throw new CommandException(ClusterAdmin.UNKNOWN_PEER);
        }
        return command.string(argument);
    }

    private void list(Reply reply) {
        NodeStatus status = cluster.status();
        reply.array(status.members().size());
        for (MemberInfo member : status.members()) {
            Map<String, String> shown = new LinkedHashMap<>();
            shown.put("id", member.id());
            shown.put("address", member.address());
            shown.put(
                    "leader",
                    Boolean.toString(member.address().equals(status.leader().orElse(""))));
            shown.put("voter", Boolean.toString(member.voter()));
            reply.value(shown);
        }
    }

    private void info(GroupChannel client, Command command, Reply reply) {
        NodeStatus status = cluster.status();
        Map<String, String> all = host.stats(status, cluster.engineStatus().stats());
        all.putAll(VersionCommands.info(client, status));
        all.put("id", status.id());
        all.put("last_write_index", Long.toString(client.runner().lastWriteIndex()));
        all.put(
                "voter",
                Boolean.toString(status.members().stream()
                        .anyMatch(member -> member.storeId() == status.storeId() && member.voter())));
        long behind = Math.max(0, status.lastIndex() - status.appliedIndex());
        all.put("logs_behind", Long.toString(behind));
        double loaded = 100 - 100.0 * behind / Math.max(1, status.lastIndex());
        all.put("logs_loaded_percent", String.format(Locale.ROOT, "%.1f", loaded));
        all.keySet().removeIf(name -> !isWanted(name, command));
        reply.value(all);
    }

    private static boolean isWanted(String name, Command command) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        boolean wanted = command.count() == 1;
        for (int i = 1; i < command.count(); i++) {
            wanted |= new Glob(command.bytes(i), true).matches(text);
        }
        return wanted;
    }
}
