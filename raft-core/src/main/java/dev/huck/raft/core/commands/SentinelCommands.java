package dev.huck.raft.core.commands;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.MemberInfo;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.core.commands.Topology.Look;
import dev.huck.raft.core.commands.Topology.Place;
import dev.huck.raft.core.machine.Subscriptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * {@code SENTINEL}: every node answers like a Redis Sentinel that monitors this cluster, so that Sentinel clients find
 * the leader.
 */
final class SentinelCommands {
    private final Topology topology;
    private final Options options;

    SentinelCommands(Topology topology, Options options) {
        this.topology = topology;
        this.options = options;
    }

    void declare(CommandRegistry.Builder<Handler> table) {
        table.group("sentinel");
        table.container("sentinel", "Tells clients of Redis Sentinel which node leads. The master's name is mymaster.");
        add(table, "ckquorum", "Checks whether enough members respond to elect a leader.", this::quorum);
        add(table, "get-master-addr-by-name", "Returns the leader's host and port.", (look, reply) -> {
            Place master = look.master;
            if (master == null) {
                reply.nilArray();
            } else {
                reply.array(2);
                reply.text(master.host());
                reply.text(Integer.toString(master.port()));
            }
        });
        add(table, "master", "Returns details of the leader.", this::master);
        table.add(
                spec("masters", 1).help("Returns details of the leader, as the only master."),
                Handler.answer((command, reply) -> {
                    Look look = topology.look();
                    reply.array(look.master == null ? 0 : 1);
                    if (look.master != null) {
                        master(look, reply);
                    }
                }));
        table.add(
                spec("myid", 1).help("Returns this node's id."),
                Handler.answer(
                        (command, reply) -> reply.text(topology.look().self().id())));
        for (String name : List.of("replicas", "slaves")) {
            add(table, name, "Returns details of the other nodes.", this::replicas);
        }
        add(
                table,
                "sentinels",
                "Returns details of the other nodes, each of which answers this command.",
                this::others);
    }

    private static CommandSpec spec(String name, int arguments) {
        return CommandSpec.of("sentinel|" + name, Arity.arity(arguments), "loading", "stale");
    }

    /** Declares a subcommand whose argument is the master's name. */
    private void add(CommandRegistry.Builder<Handler> table, String name, String help, BiConsumer<Look, Reply> answer) {
        boolean addressOnly = name.startsWith("get-");
        table.add(spec(name, 2).help(help, "master-name"), Handler.answer((command, reply) -> {
            if (command.string(1).equals(Subscriptions.MASTER)) {
                if (!addressOnly) {
                    // Poll the members for the next reply only: clients ask while looking for a new leader, and must
                    // not wait for the dead leader to time out.
                    var unused = topology.callRoll();
                }
                answer.accept(topology.look(), reply);
            } else if (addressOnly) {
                reply.nilArray();
            } else {
                throw new CommandException("ERR No such master with that name");
            }
        }));
    }

    private static void write(Map<String, Object> fields, Reply reply) {
        reply.map(fields.size());
        fields.forEach((name, value) -> ClusterCommands.field(name, value.toString(), reply));
    }

    /**
     * Returns the fields that Sentinel reports for every node. The times are those of a node that has just answered.
     */
    private Map<String, Object> details(String name, Place place, String flags) {
        long down = options.electionTimeoutMin().toMillis();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("ip", place.host());
        fields.put("port", place.port());
        fields.put("runid", place.id());
        fields.put("flags", flags + (place.isSilent() ? ",s_down,disconnected" : ""));
        fields.put("link-pending-commands", 0);
        fields.put("link-refcount", 1);
        fields.put("last-ping-sent", 0);
        fields.put("last-ok-ping-reply", 0);
        fields.put("last-ping-reply", 0);
        if (place.isSilent()) {
            fields.put("s-down-time", down);
        }
        fields.put("down-after-milliseconds", down);
        return fields;
    }

    private static void reported(String role, Map<String, Object> fields) {
        fields.put("info-refresh", 0);
        fields.put("role-reported", role);
        fields.put("role-reported-time", 0);
    }

    private void master(Look look, Reply reply) {
        if (look.master == null) {
            throw new CommandException("ERR No such master with that name");
        }
        Map<String, Object> fields = details(Subscriptions.MASTER, look.master, "master");
        reported("master", fields);
        fields.put("config-epoch", look.status.term());
        fields.put("num-slaves", look.replicas().size());
        fields.put("num-other-sentinels", look.places.size() - 1);
        fields.put("quorum", majority(look));
        fields.put("failover-timeout", options.electionTimeoutMax().toMillis());
        fields.put("parallel-syncs", look.places.size());
        write(fields, reply);
    }

    private void replicas(Look look, Reply reply) {
        List<Place> replicas = look.replicas();
        reply.array(replicas.size());
        for (Place place : replicas) {
            Map<String, Object> fields = details(place.host() + ":" + place.port(), place, "slave");
            reported("slave", fields);
            fields.put("master-link-down-time", 0);
            fields.put("master-link-status", look.isLed() && !place.isSilent() ? "ok" : "err");
            fields.put("master-host", look.master == null ? "?" : look.master.host());
            fields.put("master-port", look.master == null ? 0 : look.master.port());
            fields.put("slave-priority", 100);
            fields.put("slave-repl-offset", place.applied());
            fields.put("replica-announced", 1);
            write(fields, reply);
        }
    }

    private void others(Look look, Reply reply) {
        List<Place> others =
                look.places.stream().filter(place -> !place.isSelf()).toList();
        reply.array(others.size());
        for (Place place : others) {
            Map<String, Object> fields = details(place.id(), place, "sentinel");
            fields.put("last-hello-message", 0);
            fields.put("voted-leader", look.master == null ? "?" : look.master.id());
            fields.put("voted-leader-epoch", look.status.term());
            write(fields, reply);
        }
    }

    private static long majority(Look look) {
        return look.status.members().stream().filter(MemberInfo::voter).count() / 2 + 1;
    }

    /** Answers {@code SENTINEL CKQUORUM}. A known leader implies a quorum, because a majority follows that leader. */
    private void quorum(Look look, Reply reply) {
        if (!look.isLed()) {
            throw new CommandException(
                    "NOQUORUM no leader is known to this node. Not enough available Sentinels to reach"
                            + " the majority and authorize a failover");
        }
        long usable = look.places.stream().filter(place -> !place.isSilent()).count();
        reply.simple("OK " + usable + " usable Sentinels. Quorum and failover authorization can be reached");
    }
}
