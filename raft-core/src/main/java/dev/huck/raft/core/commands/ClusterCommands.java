package dev.huck.raft.core.commands;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.core.commands.Topology.Look;
import dev.huck.raft.core.commands.Topology.Place;
import dev.huck.raft.core.machine.HashSlot;
import dev.huck.raft.core.service.ClientCommands;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@code CLUSTER}, with which Redis Cluster clients find the leader: the leader owns all hash slots, and the other
 * members appear as its replicas.
 */
final class ClusterCommands {
    private final Topology topology;
    private final Supplier<Client> clients;

    ClusterCommands(Topology topology, Supplier<Client> clients) {
        this.topology = topology;
        this.clients = clients;
    }

    void declare(CommandRegistry.Builder<Handler> table) {
        table.group("cluster");
        table.container("cluster", "Tells clients of Redis Cluster which node leads.");
        add(table, "info", "Returns whether a node leads, and how many there are.", this::info);
        add(
                table,
                "links",
                "Returns nothing: RAFT CONFIG and INFO raft show the members.",
                look -> reply -> reply.array(0));
        add(
                table,
                "myid",
                "Returns this node's id.",
                look -> reply -> reply.text(look.self().id()));
        addWithHealth(table, "nodes", "Returns the members, one a line.", look -> reply -> reply.verbatim(nodes(look)));
        addWithHealth(table, "shards", "Returns the members and their roles.", look -> reply -> shards(look, reply));
        add(
                table,
                "slots",
                "Returns which node has the slots: the leader has all.",
                look -> reply -> slots(look, reply));
        table.add(
                CommandSpec.of("cluster|keyslot", Arity.arity(2), "stale").help("Returns a key's slot.", "key"),
                Handler.answer((command, reply) -> reply.integer(HashSlot.of(command.bytes(1)))));
        table.add(
                CommandSpec.of("cluster|countkeysinslot", Arity.arity(2), "stale")
                        .help("Returns how many keys a slot has. Looks at all keys.", "slot"),
                this::count);
        table.group("cluster", "@connection");
        table.add(ignored("readonly", "loading", "stale", "fast"), Handler.answer((command, reply) -> reply.ok()));
        table.add(ignored("readwrite", "loading", "stale", "fast"), Handler.answer((command, reply) -> reply.ok()));
        table.add(ignored("asking", "fast"), Handler.answer((command, reply) -> reply.ok()));
        table.group("server", "@admin", "@dangerous");
        table.add(
                CommandSpec.of("role", Arity.arity(0), "noscript", "loading", "stale", "fast")
                        .help("Returns whether this node is the master, which means that it leads."),
                Handler.answer((command, reply) -> role(topology.look(), reply)));
    }

    private static CommandSpec ignored(String name, String... flags) {
        return CommandSpec.of(name, Arity.arity(0), flags)
                .help("Accepted without effect: RAFT READ sets how a connection reads.");
    }

    /** Creates a reply from one consistent view of the cluster's topology. */
    private interface Answer {
        Consumer<Reply> of(Look look);
    }

    private void add(CommandRegistry.Builder<Handler> table, String name, String help, Answer answer) {
        table.add(spec(name, help), Handler.answer((command, reply) -> answer.of(topology.look())
                .accept(reply)));
    }

    private void addWithHealth(CommandRegistry.Builder<Handler> table, String name, String help, Answer answer) {
        table.add(
                spec(name, help),
                (client, command) -> client.answerLater(
                        () -> topology.callRoll().thenApply(known -> answer.of(topology.look())), command));
    }

    private static CommandSpec spec(String name, String help) {
        return CommandSpec.of("cluster|" + name, Arity.arity(1), "stale").help(help);
    }

    private Consumer<Reply> info(Look look) {
        String state = look.isLed() ? "ok" : "fail";
        int slots = look.master == null ? 0 : HashSlot.COUNT;
        String text = "cluster_state:" + state
                + "\r\ncluster_slots_assigned:" + slots
                + "\r\ncluster_slots_ok:" + (look.isLed() ? slots : 0)
                + "\r\ncluster_slots_pfail:0\r\ncluster_slots_fail:" + (look.isLed() ? 0 : slots)
                + "\r\ncluster_known_nodes:" + look.places.size()
                + "\r\ncluster_size:" + (look.master == null ? 0 : 1)
                + "\r\ncluster_current_epoch:" + look.status.term()
                + "\r\ncluster_my_epoch:" + look.status.term()
                + "\r\n";
        return reply -> reply.verbatim(text);
    }

    private static String nodes(Look look) {
        StringBuilder lines = new StringBuilder();
        for (Place place : look.places) {
            boolean leads = place.equals(look.master);
            lines.append(place.id())
                    .append(' ')
                    .append(place.host())
                    .append(':')
                    .append(place.port());
            lines.append('@').append(place.port()).append(' ').append(place.isSelf() ? "myself," : "");
            lines.append(leads ? "master" : "slave")
                    .append(place.isSilent() ? ",fail?" : "")
                    .append(' ');
            lines.append(leads || look.master == null ? "-" : look.master.id());
            lines.append(" 0 0 ").append(look.status.term());
            lines.append(place.isSilent() ? " disconnected" : " connected");
            lines.append(leads ? " 0-" + (HashSlot.COUNT - 1) : "").append('\n');
        }
        return lines.toString();
    }

    private static void slots(Look look, Reply reply) {
        Place master = look.master;
        if (master == null) {
            reply.array(0);
            return;
        }
        List<Place> replicas = look.replicas();
        reply.array(1);
        reply.array(3 + replicas.size());
        reply.integer(0);
        reply.integer(HashSlot.COUNT - 1);
        address(master, reply);
        replicas.forEach(replica -> address(replica, reply));
    }

    private static void address(Place place, Reply reply) {
        reply.array(4);
        reply.text(place.host());
        reply.integer(place.port());
        reply.text(place.id());
        reply.map(0);
    }

    private static void shards(Look look, Reply reply) {
        reply.array(1);
        reply.map(2);
        reply.text("slots");
        reply.array(look.master == null ? 0 : 2);
        if (look.master != null) {
            reply.integer(0);
            reply.integer(HashSlot.COUNT - 1);
        }
        reply.text("nodes");
        reply.array(look.places.size());
        for (Place place : look.places) {
            reply.map(7);
            field("id", place.id(), reply);
            reply.text("port");
            reply.integer(place.port());
            field("ip", place.host(), reply);
            field("endpoint", place.host(), reply);
            field("role", place.equals(look.master) ? "master" : "replica", reply);
            reply.text("replication-offset");
            reply.integer(place.applied());
            field("health", place.isSilent() ? "fail" : "online", reply);
        }
    }

    static void field(String name, String value, Reply reply) {
        reply.text(name);
        reply.text(value);
    }

    private static void role(Look look, Reply reply) {
        if (look.leads()) {
            List<Place> replicas = look.replicas();
            reply.array(3);
            reply.text("master");
            reply.integer(look.status.appliedIndex());
            reply.array(replicas.size());
            for (Place replica : replicas) {
                reply.array(3);
                reply.text(replica.host());
                reply.text(Integer.toString(replica.port()));
                reply.text(Long.toString(replica.applied()));
            }
            return;
        }
        Place master = look.master;
        reply.array(5);
        reply.text("slave");
        reply.text(master == null ? "" : master.host());
        reply.integer(master == null ? 0 : master.port());
        reply.text(look.isLed() ? "connected" : "connect");
        reply.integer(look.status.appliedIndex());
    }

    /**
     * Counts the keys in a hash slot. The node knows no keys itself, so it scans all keys of the state machine in
     * batches.
     */
    private void count(ClientCommands asking, Command command) {
        long slot = command.integer(1);
        if (slot < 0 || slot >= HashSlot.COUNT) {
            throw new CommandException("ERR Invalid slot");
        }
        asking.answerLater(() -> new SlotCount(clients.get(), (int) slot).start(), command);
    }
}
