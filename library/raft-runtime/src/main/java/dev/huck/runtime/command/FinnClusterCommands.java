package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.process.ProcessResources;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The cluster commands of the Go framework Finn, such as {@code RAFTADDPEER} and {@code RAFTLEADER}, with Finn's
 * replies.
 */
final class FinnClusterCommands {
    private final ProcessResources host;
    private final ClusterAdmin cluster;

    FinnClusterCommands(ProcessResources host, ClusterAdmin cluster) {
        this.host = host;
        this.cluster = cluster;
    }

    void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                admin("raftaddpeer", Arity.arity(1, 2))
                        .flags("audit")
                        .help(
                                "Adds a node to the cluster; answers when it is a voter or learner.",
                                "address",
                                "[LEARNER]"),
                this::addPeer);
        table.add(
                admin("raftremovepeer", Arity.arity(1))
                        .flags("audit")
                        .help("Removes a node from the cluster.", "address"),
                (client, command) ->
                        okWhenDone(same -> remove(client, command.string(0))).submit(client, command));
        table.add(
                admin("raftsnapshot", Arity.arity(0)).flags("audit").help("Takes a snapshot now."),
                okWhenDone(command -> cluster.snapshot()));
        table.add(
                admin("raftshrinklog", Arity.arity(0))
                        .help("Returns disk space that the log no longer needs to the system."),
                okWhenDone(command -> cluster.shrinkLog()));
        table.add(
                fastSpec("raftleader").help("Returns the leader's address."),
                BuiltInCommandHandler.answer(
                        (command, reply) -> reply.value(cluster.status().leader())));
        table.add(
                fastSpec("raftstate").help("Returns this node's role."),
                BuiltInCommandHandler.answer((command, reply) ->
                        reply.text(Member.roleName(cluster.status().role()))));
        table.add(
                fastSpec("raftstats").help("Returns statistics about the log."),
                BuiltInCommandHandler.answer((command, reply) -> reply.value(
                        host.stats(cluster.status(), cluster.engineStatus().stats()))));
        table.add(
                CommandSpec.of("raftpeers", Arity.arity(0))
                        .help("Asks the members of the cluster for their roles; waits at most a second."),
                (client, command) -> client.answerLater(
                        () -> cluster.peers().thenApply(states -> reply -> pairs(reply, states)), command));
    }

    private static CommandSpec admin(String name, Arity arity) {
        return CommandSpec.of(name, arity, "admin");
    }

    private static CommandSpec fastSpec(String name) {
        return CommandSpec.of(name, Arity.arity(0), "fast");
    }

    /**
     * Creates a handler that starts an operation and replies OK when it completes. The operation starts after the
     * connection's earlier commands are answered, so that a snapshot covers the writes sent before it.
     */
    static BuiltInCommandHandler okWhenDone(Function<Command, CompletionStage<?>> begin) {
        return (client, command) ->
                client.answerLater(() -> begin.apply(command).thenApply(done -> Reply::ok), command);
    }

    private static CompletionStage<?> remove(GroupChannel client, String member) {
        return member.isEmpty()
                ? CompletableFuture.failedFuture(new HuckException.Rejected(ClusterAdmin.UNKNOWN_PEER))
                : client.context()
                        .changeMembers(MembershipChange.builder().remove(member).build());
    }

    private void addPeer(GroupChannel client, Command command) {
        boolean learner = command.count() == 2;
        if (learner && !command.string(1).equalsIgnoreCase("learner")) {
            client.error("ERR syntax error: RAFTADDPEER address [LEARNER]");
            return;
        }
        MembershipChange.Builder change = MembershipChange.builder();
        String address = command.string(0);
        if (address.isEmpty()) {
            client.error("ERR invalid address '': expected host:port");
            return;
        }
        MembershipChange added = (learner ? change.addLearner(address) : change.addVoter(address)).build();
        client.answerLater(() -> client.context().changeMembers(added).thenApply(done -> Reply::ok), command);
    }

    private static void pairs(Reply reply, List<Map.Entry<String, String>> pairs) {
        reply.map(pairs.size());
        for (Map.Entry<String, String> pair : pairs) {
            reply.text(pair.getKey());
            reply.text(pair.getValue());
        }
    }
}
