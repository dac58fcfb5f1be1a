package dev.huck.runtime.group.connection;

/** A way to reach a group: this node's replica, or the relay to another node. Thread-safe. */
public interface GroupEndpoint {
    /**
     * Opens a connection. If that is impossible, the listener is told that the connection was refused.
     *
     * @param seenIndex the highest log index of the group that the client has seen
     */
    GroupConnection open(long groupId, ClientDescription client, long seenIndex, GroupConnection.Listener listener);
}
