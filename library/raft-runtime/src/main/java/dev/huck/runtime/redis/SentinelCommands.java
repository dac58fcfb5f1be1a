package dev.huck.runtime.redis;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.pubsub.SubscriptionRegistry;
import dev.huck.runtime.redis.RedisTopology.TopologyNode;
import dev.huck.runtime.redis.RedisTopology.TopologyView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * {@code SENTINEL}: every node answers like a Redis Sentinel that monitors this cluster, so that Sentinel clients find
 * the leader.
 */
public final class SentinelCommands {
    private final RedisTopology topology;
    private final Options options;

    public SentinelCommands(RedisTopology topology, Options options) {
        this.topology = topology;
        this.options = options;
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.group("sentinel");
        table.container("sentinel", "Tells clients of Redis Sentinel which node leads. The master's name is mymaster.");
        add(table, "ckquorum", "Checks whether enough members respond to elect a leader.", this::quorum);
        add(table, "get-master-addr-by-name", "Returns the leader's host and port.", (view, reply) -> {
            TopologyNode master = view.master;
            if (master == null) {
                reply.nilArray();
            } else {
                reply.value(List.of(master.host(), Integer.toString(master.port())));
            }
        });
        add(table, "master", "Returns details of the leader.", this::master);
        table.add(
                spec("masters", 1).help("Returns details of the leader, as the only master."),
                BuiltInCommandHandler.answer((command, reply) -> {
                    TopologyView view = topology.view();
                    reply.array(view.master == null ? 0 : 1);
                    if (view.master != null) {
                        master(view, reply);
                    }
                }));
        table.add(
                spec("myid", 1).help("Returns this node's id."),
                BuiltInCommandHandler.answer(
                        (command, reply) -> reply.text(topology.view().self().id())));
        for (String name : List.of("replicas", "slaves")) {
            add(table, name, "Returns details of the other nodes.", this::replicas);
        }
        add(
                table,
                "sentinels",
                "Returns details of the other nodes, each of which answers this command.",
                this::sentinels);
    }

    private static CommandSpec spec(String name, int arguments) {
        return CommandSpec.of("sentinel|" + name, Arity.arity(arguments), "loading", "stale");
    }

    /** Declares a subcommand whose argument is the master's name. */
    private void add(
            CommandRegistry.Builder<BuiltInCommandHandler> table,
            String name,
            String help,
            BiConsumer<TopologyView, Reply> answer) {
        boolean addressOnly = name.startsWith("get-");
        table.add(
                spec(name, 2).help(help, "master-name"),
                (client, command) -> client.answer(
                        reply -> {
                            ClusterHealthSource health =
                                    client.context().group().health();
                            if (command.string(1).equals(SubscriptionRegistry.SENTINEL_MASTER_NAME)) {
                                if (!addressOnly && !topology.view().leads()) {
                                    // Poll the members for the next reply only: clients ask while looking for a new
                                    // leader, and must not wait for the dead leader to time out.
                                    var unused = health.recent();
                                }
                                answer.accept(topology.view(health.latest()), reply);
                            } else if (addressOnly) {
                                reply.nilArray();
                            } else {
                                throw new CommandException("ERR No such master with that name");
                            }
                        },
                        command));
    }

    private static void write(Map<String, Object> fields, Reply reply) {
        fields.replaceAll((name, value) -> value.toString());
        reply.value(fields);
    }

    /**
     * Returns the fields that Sentinel reports for every node. The times are those of a node that has just answered.
     */
    private Map<String, Object> details(String name, TopologyNode node, String flags) {
        long down = options.electionTimeoutMin().toMillis();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("ip", node.host());
        fields.put("port", node.port());
        fields.put("runid", node.id());
        fields.put("flags", flags + (node.isSilent() ? ",s_down,disconnected" : ""));
        fields.put("link-pending-commands", 0);
        fields.put("link-refcount", 1);
        fields.put("last-ping-sent", 0);
        fields.put("last-ok-ping-reply", 0);
        fields.put("last-ping-reply", 0);
        if (node.isSilent()) {
            fields.put("s-down-time", down);
        }
        fields.put("down-after-milliseconds", down);
        return fields;
    }

    private static void addReportedRole(String role, Map<String, Object> fields) {
        fields.put("info-refresh", 0);
        fields.put("role-reported", role);
        fields.put("role-reported-time", 0);
    }

    private void master(TopologyView view, Reply reply) {
        if (view.master == null) {
            throw new CommandException("ERR No such master with that name");
        }
        Map<String, Object> fields = details(SubscriptionRegistry.SENTINEL_MASTER_NAME, view.master, "master");
        addReportedRole("master", fields);
        fields.put("config-epoch", view.status.term());
        fields.put("num-slaves", view.replicas().size());
        fields.put("num-other-sentinels", view.nodes.size() - 1);
        fields.put("quorum", majority(view));
        fields.put("failover-timeout", options.electionTimeoutMax().toMillis());
        fields.put("parallel-syncs", view.nodes.size());
        write(fields, reply);
    }

    private void replicas(TopologyView view, Reply reply) {
        List<TopologyNode> replicas = view.replicas();
        reply.array(replicas.size());
        for (TopologyNode node : replicas) {
            Map<String, Object> fields = details(node.host() + ":" + node.port(), node, "slave");
            addReportedRole("slave", fields);
            fields.put("master-link-down-time", 0);
            fields.put("master-link-status", view.hasLeader() && !node.isSilent() ? "ok" : "err");
            fields.put("master-host", view.master == null ? "?" : view.master.host());
            fields.put("master-port", view.master == null ? 0 : view.master.port());
            fields.put("slave-priority", 100);
            fields.put("slave-repl-offset", node.applied());
            fields.put("replica-announced", 1);
            write(fields, reply);
        }
    }

    private void sentinels(TopologyView view, Reply reply) {
        List<TopologyNode> others =
                view.nodes.stream().filter(node -> !node.isSelf()).toList();
        reply.array(others.size());
        for (TopologyNode node : others) {
            Map<String, Object> fields = details(node.id(), node, "sentinel");
            fields.put("last-hello-message", 0);
            fields.put("voted-leader", view.master == null ? "?" : view.master.id());
            fields.put("voted-leader-epoch", view.status.term());
            write(fields, reply);
        }
    }

    private static long majority(TopologyView view) {
        return view.status.members().stream().filter(MemberInfo::voter).count() / 2 + 1;
    }

    /** Answers {@code SENTINEL CKQUORUM}. A known leader implies a quorum, because a majority follows that leader. */
    private void quorum(TopologyView view, Reply reply) {
        if (!view.hasLeader()) {
            throw new CommandException(
                    "NOQUORUM no leader is known to this node. Not enough available Sentinels to reach"
                            + " the majority and authorize a failover");
        }
        long usable = view.nodes.stream().filter(node -> !node.isSilent()).count();
        reply.simple("OK " + usable + " usable Sentinels. Quorum and failover authorization can be reached");
    }
}
