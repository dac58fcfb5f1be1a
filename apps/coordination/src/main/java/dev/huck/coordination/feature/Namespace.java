package dev.huck.coordination.feature;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;

/**
 * A namespace as one node reaches it, whether or not that node has a replica.
 *
 * @param node the node that a client is connected to
 * @param name the name of the namespace's group
 */
public record Namespace(Node node, String name) {
    /**
     * Whether this is the namespace that every node has a replica of.
     *
     * @return true for {@link Groups#DEFAULT}
     */
    public boolean isDefault() {
        return name.equals(Groups.DEFAULT);
    }

    /**
     * Opens a client with all permissions.
     *
     * @return the client, which the caller must close
     */
    public Client client() {
        return isDefault() ? node.client() : node.groups().client(name);
    }

    /**
     * Subscribes to the messages of the namespace's state machine.
     *
     * @param channel the channel
     * @param listener receives the messages
     * @return an action that ends the subscription
     */
    public Runnable listen(String channel, Node.MessageListener listener) {
        return isDefault() ? node.listen(channel, listener) : node.groups().listen(name, channel, listener);
    }

    /**
     * Returns the weakest consistency at which a read sees every change that a listener was notified of. Outside the
     * default namespace, the listener and the client may be connected to different replicas.
     *
     * @return the level for reads after a notification
     */
    public Consistency consistencyAfterNotification() {
        return isDefault() ? Consistency.LOW : Consistency.HIGH;
    }
}
