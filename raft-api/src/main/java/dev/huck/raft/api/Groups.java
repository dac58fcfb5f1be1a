package dev.huck.raft.api;

import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.GroupRestore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The Raft groups of a cluster. Each group has its own state machine, log and members, on any subset of the nodes.
 * Thread-safe; no method blocks.
 *
 * <pre>{@code
 * Groups groups = node.groups();
 * groups.create("orders", "queue", 3).toCompletableFuture().join();
 * Client orders = groups.client("orders");
 * }</pre>
 *
 * <p>Every method works on every node. Nodes are named by id or address. A stage fails with a {@link HuckException}. The
 * cluster records each change before it begins, so the change continues if the calling node stops.
 */
public interface Groups {
    /** The name of the group that every node belongs to, and of the kind of its state machine. */
    String DEFAULT = "default";

    /**
     * Creates a group on the nodes that have the fewest replicas.
     *
     * @param name up to 64 letters, digits, dashes and underscores
     * @param kind a name given to {@link Options.Builder#kind}, or {@link #DEFAULT}
     * @param replicas the number of nodes
     * @return completed when the group serves clients
     */
    CompletionStage<Void> create(String name, String kind, int replicas);

    /**
     * Creates a group on the given nodes. {@link #rebalance} does not move its replicas.
     *
     * @param name up to 64 letters, digits, dashes and underscores
     * @param kind a name given to {@link Options.Builder#kind}, or {@link #DEFAULT}
     * @param nodes the nodes
     * @return completed when the group serves clients
     */
    CompletionStage<Void> create(String name, String kind, List<String> nodes);

    /**
     * Moves a group to the given nodes, while it serves clients. New replicas catch up before old ones are removed.
     * {@link #rebalance} no longer moves the group's replicas.
     *
     * @param name the group
     * @param nodes all nodes that should have a replica
     * @return completed when exactly those nodes have a replica
     */
    CompletionStage<Void> place(String name, List<String> nodes);

    /**
     * Deletes a group with all its data. A node that is down deletes its replica when it returns.
     *
     * @param name the group
     * @return completed when the deletion is committed
     */
    CompletionStage<Void> drop(String name);

    /**
     * Replaces a lost or dropped group by its backup, or by an empty group, while the other groups serve clients. This node
     * loads the backup, and the group gets a new {@linkplain GroupInfo#id id}. A former replica that returns is set aside.
     *
     * @param name the group
     * @param restore the data that the group gets
     * @return completed when the group serves clients
     */
    CompletionStage<Void> restore(String name, GroupRestore restore);

    /**
     * Moves replicas, one at a time, until all nodes that are not drained have about equally many.
     *
     * @return completed when no move is left, and failed if a group is unavailable then; see {@link #placement} for the
     *     progress
     */
    CompletionStage<Void> rebalance();

    /**
     * Moves all replicas away from a node, one at a time. The node may be down. It gets no new replicas until
     * {@link #cancel} is called.
     *
     * @param node the node
     * @return completed when the node has no replica, and failed if only groups without a quorum are left; see {@link #placement} for the progress
     */
    CompletionStage<Void> drain(String node);

    /**
     * Ends {@link #rebalance} and {@link #drain} after the move in progress, and lets drained nodes get replicas again.
     *
     * @return completed when the cancellation is committed
     */
    CompletionStage<Void> cancel();

    /**
     * Returns the groups as this node knows them, which may lag behind changes that were made on other nodes.
     *
     * @return {@link #DEFAULT}, and then the other groups by name
     */
    List<GroupInfo> list();

    /**
     * Returns one group of the {@link #list}.
     *
     * @param name the group's name
     * @return the group; empty if this node knows none of that name
     */
    default Optional<GroupInfo> find(String name) {
        return list().stream().filter(group -> group.name().equals(name)).findFirst();
    }

    /**
     * Returns how replicas and leaders are spread over the nodes, as this node knows it.
     *
     * @return the placement, without the group {@link #DEFAULT}
     */
    GroupPlacement placement();

    /**
     * Opens a client of a group, whether or not this node has a replica. While the group does not exist, commands fail
     * with {@code NOTFOUND}. Once a dropped group is created again, commands go to the new group.
     *
     * @param name the group
     * @return the client
     */
    Client client(String name);

    /**
     * Subscribes a listener to a pub/sub channel of a group, whether or not this node has a replica.
     * {@link Node.MessageListener#missed} is called whenever the subscription begins, also after an interruption, and
     * in a new group of the same name.
     *
     * @param name the group
     * @param channel the channel
     * @param listener receives the messages, on one of the node's threads
     * @return an action that ends the subscription
     */
    Runnable listen(String name, String channel, Node.MessageListener listener);

    /**
     * Returns this node's replica of a group, for its status, metrics, snapshots and leader tasks. The replica stops when it
     * is moved away; do not close it.
     *
     * @param name the group
     * @return empty if no replica runs on this node
     */
    Optional<Node> replica(String name);
}
