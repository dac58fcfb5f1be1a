package dev.huck.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.StringCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Finds the leader and connects to it. */
final class Connector {
    /** Those that are no machine's, so no category has them all. */
    private static final Set<String> NODES_OWN_READS =
            Set.of("info", "ping", "raft|index", "raftleader", "raftpeers", "raftstate", "raftstats");

    private final RedisClient lettuce;
    private final Members members;
    private final Duration patience;
    /** The node to which the last connection failed: others may go on to call it the leader for a while. */
    private volatile String unreachable = "";
    /** Names of commands that only read, by the nodes' own table; a subcommand as in {@code object|encoding}. */
    private volatile Set<String> reads = NODES_OWN_READS;

    Connector(RedisClient lettuce, List<RedisURI> seeds) {
        this.lettuce = lettuce;
        this.members = new Members(seeds);
        this.patience = seeds.get(0).getTimeout();
    }

    /** How long a node may take to connect, or to give a sign of life. */
    Duration patience() {
        return patience;
    }

    /** Whether a command changes nothing. False for what the nodes don't know. */
    boolean isRead(Command command) {
        String name = command.name();
        return reads.contains(name)
                || (command.count() > 0
                        && reads.contains(name + "|" + command.string(0).toLowerCase(Locale.ROOT)));
    }

    /**
     * Connects to the leader; to another node, if no leader is known or it can't be reached from here.
     *
     * @param leader as a node has named it; if that one can't be reached, the next attempt should name none
     * @param moved called with the leader's address when the connected node hands over
     */
    CompletionStage<NodeConnection> connect(Optional<String> leader, BiConsumer<NodeConnection, String> moved) {
        if (leader.isPresent()) {
            unreachable = "";
            return open(leader.get()).thenCompose(connection -> prepare(connection, moved));
        }
        return open(members.next()).thenCompose(first -> soon(first, otherLeader(first))
                .thenCompose(named -> named.isEmpty()
                        ? CompletableFuture.completedFuture(first)
                        : open(named.get())
                                .handle((second, problem) -> problem == null ? instead(first, second) : first))
                .thenCompose(connection -> prepare(connection, moved)));
    }

    private static NodeConnection instead(NodeConnection first, NodeConnection second) {
        first.close();
        return second;
    }

    /** Whether a node answers on another connection. */
    CompletionStage<Boolean> isAlive(String address) {
        return open(address)
                .thenCompose(node -> soon(node, node.send("PING")).whenComplete((reply, failure) -> node.close()))
                .handle((reply, failure) -> failure == null);
    }

    private CompletionStage<NodeConnection> open(String address) {
        return lettuce.connectAsync(ByteArrayCodec.INSTANCE, members.uri(address))
                .toCompletableFuture()
                .exceptionallyCompose(failure -> {
                    unreachable = address;
                    return CompletableFuture.failedFuture(Failures.at(address, failure));
                })
                .thenApply(connection -> new NodeConnection(connection, address));
    }

    /** Asks a node for a leader other than itself; empty if it knows none, or one that can't be reached from here. */
    CompletionStage<Optional<String>> otherLeader(NodeConnection node) {
        return node.send("RAFTLEADER").thenApply(reply -> Optional.of(text(reply))
                .filter(to -> !to.isEmpty() && !to.equals(node.address()) && !to.equals(unreachable)));
    }

    /** Closes a new connection, and fails, if its node gives no reply in time: it may hang. */
    private <T> CompletionStage<T> soon(NodeConnection node, CompletionStage<T> reply) {
        return reply.toCompletableFuture()
                .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(value -> node.isOpen()
                        ? CompletableFuture.completedFuture(value)
                        : CompletableFuture.failedFuture(new IOException(node.address() + " closed the connection")))
                .whenComplete((value, failure) -> {
                    if (failure != null) {
                        node.close();
                    }
                });
    }

    private static String text(Result result) {
        return result instanceof Result.Bulk || result instanceof Result.Simple ? result.asString() : "";
    }

    /** Asks for word of a hand-over, and for what this client must know. Not everybody may ask; it works without, too. */
    private CompletionStage<NodeConnection> prepare(NodeConnection node, BiConsumer<NodeConnection, String> moved) {
        node.wire().addListener(message -> {
            // MOVING, a number, seconds, host:port.
            List<Object> words = message.getContent(StringCodec.UTF8::decodeValue);
            if (message.getType().equalsIgnoreCase("moving") && words.size() > 3 && words.get(3) instanceof String to) {
                moved.accept(node, to);
            }
        });
        node.send("CLIENT", "MAINT_NOTIFICATIONS", "ON", "moving-endpoint-type", "external-ip");
        node.send("RAFTPEERS").thenAccept(this::learn);
        return soon(node, node.send("COMMAND", "LIST", "FILTERBY", "ACLCAT", "read"))
                .thenApply(names -> {
                    if (names instanceof Result.Array array) {
                        Set<String> all = new HashSet<>(NODES_OWN_READS);
                        array.elements().forEach(name -> all.add(text(name).toLowerCase(Locale.ROOT)));
                        reads = Set.copyOf(all);
                    }
                    return node;
                });
    }

    /** From RAFTPEERS: addresses and roles by turns. */
    private void learn(Result peers) {
        if (peers instanceof Result.Array array) {
            List<String> addresses = new ArrayList<>();
            for (int i = 0; i < array.elements().size(); i += 2) {
                addresses.add(text(array.elements().get(i)));
            }
            members.learn(addresses);
        }
    }

    /** The seeds, for messages. */
    @Override
    public String toString() {
        return members.toString();
    }
}
