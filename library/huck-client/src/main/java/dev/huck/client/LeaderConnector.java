package dev.huck.client;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.StringCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the leader and connects to it. */
final class LeaderConnector {
    private final RedisClient lettuce;
    private final NodeAddresses members;
    private final Duration connectTimeout;
    private final String group;
    /**
     * The address of the last failed connection attempt. Other nodes may still report that node as the leader for a
     * while.
     */
    private volatile String unreachable = "";

    private volatile long unreachableNanos;

    private final CommandCategories categories = new CommandCategories();
    private final Set<NodeConnection> connections = ConcurrentHashMap.newKeySet();

    LeaderConnector(RedisClient lettuce, List<RedisURI> seeds, String group) {
        this.group = group;
        this.lettuce = lettuce;
        this.members = new NodeAddresses(seeds);
        this.connectTimeout = seeds.get(0).getTimeout();
    }

    /** How long connecting may take, and how long a node may be silent before the client probes it. */
    Duration connectTimeout() {
        return connectTimeout;
    }

    /** Whether each new connection selects a group other than the default group. */
    boolean selectsGroup() {
        return !group.equals(Groups.DEFAULT);
    }

    /** The categories of the cluster's commands, which are updated with each new connection. */
    CommandCategories categories() {
        return categories;
    }

    /**
     * Connects to the leader, or to another node if no leader is known or the leader is unreachable from this client.
     *
     * @param leader the leader's address as reported by a node; if that address is unreachable, the next attempt should
     *     pass an empty value
     * @param database the database to select, if any
     * @param moved called with the new leader's address when the connected node transfers leadership
     */
    CompletionStage<NodeConnection> connect(
            Optional<String> leader, @Nullable String database, BiConsumer<NodeConnection, String> moved) {
        if (leader.isPresent()) {
            unreachable = "";
            return connectTo(leader.get(), database, moved);
        }
        return connectToAny(moved).thenCompose(node -> select(node, database));
    }

    /** Like {@link #connect}, but connects to the given node, whether or not that node leads. */
    CompletionStage<NodeConnection> connectTo(
            String address, @Nullable String database, BiConsumer<NodeConnection, String> moved) {
        return openInGroup(address)
                .thenCompose(node -> initializeConnection(node, moved))
                .thenCompose(node -> select(node, database));
    }

    private CompletionStage<NodeConnection> select(NodeConnection node, @Nullable String database) {
        if (database == null) {
            return CompletableFuture.completedFuture(node);
        }
        return withTimeout(node, node.send("SELECT", database).thenApply(Result::orThrow))
                .thenApply(selected -> node);
    }

    private CompletionStage<NodeConnection> connectToAny(BiConsumer<NodeConnection, String> moved) {
        return openInGroup(nextAddress())
                .thenCompose(first -> withTimeout(first, findOtherLeader(first))
                        .thenCompose(named -> named.isEmpty()
                                ? CompletableFuture.completedFuture(first)
                                : openInGroup(named.get())
                                        .handle((second, problem) ->
                                                problem == null ? replaceConnection(first, second) : first))
                        .thenCompose(connection -> initializeConnection(connection, moved)));
    }

    /** Skips a node that has just been unreachable, because each attempt on a hanging node takes a whole timeout. */
    private String nextAddress() {
        String address = members.next();
        boolean isRecent = System.nanoTime() - unreachableNanos < 2 * connectTimeout.toNanos();
        return isRecent && address.equals(unreachable) ? members.next() : address;
    }

    private static NodeConnection replaceConnection(NodeConnection first, NodeConnection second) {
        first.close();
        return second;
    }

    /**
     * Checks on a separate connection whether a node still makes progress. It does not if it is silent, or if it is not ready and
     * follows another leader, as it does when a command blocks its state machine.
     */
    CompletionStage<Boolean> isAlive(String address) {
        return openInGroup(address)
                .thenCompose(node -> withTimeout(
                                node,
                                node.send("RAFT", "READY")
                                        .thenCombine(
                                                findOtherLeader(node),
                                                (ready, leader) -> leader.isEmpty()
                                                        || !ReplyClassifier.code(ready)
                                                                .equals("NOTREADY")))
                        .whenComplete((isAlive, failure) -> node.close()))
                .exceptionally(failure -> false);
    }

    /** Opens a connection and selects the group. The nodes are fetched first, because a group knows only its own. */
    private CompletionStage<NodeConnection> openInGroup(String address) {
        if (!selectsGroup()) {
            return open(address);
        }
        return open(address).thenCompose(node -> {
            node.send("RAFTPEERS").thenAccept(this::learnPeers);
            return withTimeout(node, node.send("RAFT", "GROUP", "USE", group).thenApply(Result::orThrow))
                    .thenApply(selected -> node);
        });
    }

    private CompletionStage<NodeConnection> open(String address) {
        return lettuce.connectAsync(ByteArrayCodec.INSTANCE, members.uri(address))
                .toCompletableFuture()
                .exceptionallyCompose(failure -> {
                    unreachableNanos = System.nanoTime();
                    unreachable = address;
                    return CompletableFuture.failedFuture(ConnectFailures.wrap(address, failure));
                })
                .thenApply(connection -> {
                    NodeConnection node = new NodeConnection(connection, address);
                    connections.add(node);
                    var unused = node.closed().thenRun(() -> connections.remove(node));
                    return node;
                });
    }

    /** Closes all connections and waits for that, because Lettuce's shutdown logs a warning for each closing one. */
    void closeAll() {
        connections.forEach(NodeConnection::close);
        CompletableFuture.allOf(connections.stream().map(NodeConnection::closed).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, 2, TimeUnit.SECONDS)
                .join();
    }

    /**
     * Asks a node for the leader's address. The result is empty if the node itself leads, knows no leader, or reports
     * the address that was last unreachable.
     */
    CompletionStage<Optional<String>> findOtherLeader(NodeConnection node) {
        return node.send("RAFTLEADER")
                .thenApply(reply -> Optional.of(text(reply))
                        .filter(to -> !to.isEmpty() && !to.equals(node.address()) && !to.equals(unreachable)));
    }

    /**
     * Limits the wait for a reply on a new connection. On a timeout the node may be hanging, so the connection is
     * closed and the result fails.
     */
    private <T> CompletionStage<T> withTimeout(NodeConnection node, CompletionStage<T> reply) {
        return reply.toCompletableFuture()
                .orTimeout(connectTimeout.toMillis(), TimeUnit.MILLISECONDS)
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

    /**
     * Subscribes to leadership notifications, and fetches the members' addresses and the categories of the
     * commands. The client also works if its user is not permitted to run these commands.
     */
    private CompletionStage<NodeConnection> initializeConnection(
            NodeConnection node, BiConsumer<NodeConnection, String> moved) {
        node.wire().addListener(message -> {
            // The push message consists of MOVING, a sequence number, seconds and host:port.
            List<Object> words = message.getContent(StringCodec.UTF8::decodeValue);
            if (message.getType().equalsIgnoreCase("moving") && words.size() > 3 && words.get(3) instanceof String to) {
                moved.accept(node, to);
            }
        });
        node.send("CLIENT", "MAINT_NOTIFICATIONS", "ON", "moving-endpoint-type", "external-ip");
        if (!selectsGroup()) {
            node.send("RAFTPEERS").thenAccept(this::learnPeers);
        }
        CompletionStage<Result> reads = node.send("COMMAND", "LIST", "FILTERBY", "ACLCAT", "read");
        CompletionStage<Result> blocking = node.send("COMMAND", "LIST", "FILTERBY", "ACLCAT", "blocking");
        CompletionStage<Void> selections =
                node.send("COMMAND", "LIST", "FILTERBY", "SELECTS", "GROUP").thenAccept(categories::updateSelections);
        return withTimeout(
                        node, reads.thenAcceptBoth(blocking, categories::update).thenCompose(done -> selections))
                .thenApply(updated -> node);
    }

    /** Stores the addresses from a {@code RAFTPEERS} reply, in which addresses and roles alternate. */
    private void learnPeers(Result peers) {
        if (peers instanceof Result.Array array) {
            List<String> addresses = new ArrayList<>();
            for (int i = 0; i < array.elements().size(); i += 2) {
                addresses.add(text(array.elements().get(i)));
            }
            members.update(addresses);
        }
    }

    /** Lists the seed addresses, for error messages. */
    @Override
    public String toString() {
        return members.toString();
    }
}
