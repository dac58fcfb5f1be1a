package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.health.HealthCommands;
import dev.huck.runtime.health.VersionCommands;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * {@code RAFT} and its subcommands: shows and changes the membership, sets how a connection reads, and manages client
 * sessions.
 */
final class RaftSubcommands {
    private final ClusterAdmin cluster;

    RaftSubcommands(ClusterAdmin cluster) {
        this.cluster = cluster;
    }

    void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("raft", "Shows and changes the cluster, and sets how this connection reads.", "while_full");
        table.add(
                spec("config", Arity.arity(1))
                        .help("Returns the members with their versions, and the index and state of the"
                                + " latest membership change."),
                BuiltInCommandHandler.answer((command, reply) -> configuration(reply)));
        for (MembershipStepSyntax step : MembershipStepSyntax.ALL) {
            table.add(step.spec(), this::change);
        }
        table.add(
                spec("transfer", Arity.arity(1, 2))
                        .flags("admin", "audit")
                        .help(
                                "Transfers leadership to this voter, or to the most up-to-date one; answers when done.",
                                "[member]"),
                this::transfer);
        ReadConsistencyCommands.declare(table);
        ClientSessionCommands.declare(table);
        FeedCommands.declare(table);
        GroupCommands.declare(table);
        HealthCommands.declare(table);
        VersionCommands.declare(table);
        ReleaseCommand.declare(table);
        CompareCommand.declare(table);
        ChooseCommand.declare(table);
    }

    private static CommandSpec spec(String subcommand, Arity arity) {
        return CommandSpec.of("raft|" + subcommand, arity);
    }

    private void transfer(GroupChannel client, Command command) {
        String transferee = command.count() == 2 ? command.string(1) : "";
        if (command.count() == 2 && transferee.isEmpty()) {
            throw new CommandException(ClusterAdmin.UNKNOWN_PEER);
        }
        client.answerLater(() -> cluster.transferLeadership(transferee).thenApply(done -> Reply::ok), command);
    }

    private void change(GroupChannel client, Command command) {
        MembershipChange change = MembershipStepSyntax.parse(command);
        client.answerLater(() -> client.context().changeMembers(change).thenApply(done -> Reply::ok), command);
    }

    private void configuration(Reply reply) {
        NodeStatus status = cluster.status();
        ConfigurationInfo configuration = status.configuration();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("index", configuration.index());
        fields.put("committed", configuration.committed() ? "yes" : "no");
        fields.put("state", configuration.joint() ? "joint" : configuration.planned() ? "planned" : "settled");
        fields.put("protocol", configuration.protocol());
        fields.put("machine", configuration.machine());
        fields.put(
                "members",
                status.members().stream().map(RaftSubcommands::member).toList());
        reply.value(fields);
    }

    private static Map<String, Object> member(MemberInfo member) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", member.id());
        fields.put("address", member.address());
        fields.put("voting", member.voting().name().toLowerCase(Locale.ROOT));
        fields.put("store", Long.toHexString(member.storeId()));
        fields.put("protocol", member.protocol().toString());
        fields.put("machine", member.machine().toString());
        fields.put("applied", member.appliedIndex().stream().boxed().findAny());
        return fields;
    }
}
