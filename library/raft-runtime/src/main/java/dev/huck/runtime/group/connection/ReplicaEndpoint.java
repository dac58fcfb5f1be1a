package dev.huck.runtime.group.connection;

import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.SharedConnectionContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Accepts connections for a replica on this node, and tells them when the replica is going to stop. Thread-safe. */
public final class ReplicaEndpoint implements GroupEndpoint {
    private record Server(SharedConnectionContext context, StateMachineRunner runner) {}

    private final Map<LocalGroupConnection, GroupConnection.Listener> connections = new LinkedHashMap<>();
    /** Null once the endpoint is retired, because a client's route remembers it, and must not keep the replica's data. */
    private @Nullable Server server;

    public ReplicaEndpoint(SharedConnectionContext context, StateMachineRunner runner) {
        this.server = new Server(context, runner);
    }

    @Override
    public GroupConnection open(
            long groupId, ClientDescription client, long seenIndex, GroupConnection.Listener listener) {
        synchronized (this) {
            if (server != null) {
                RecordingConnection output = new RecordingConnection(
                        client, listener, server.context().budget().replies());
                GroupChannel handler =
                        GroupChannel.open(output, server.context(), server.runner(), client.isTrusted(), seenIndex);
                LocalGroupConnection connection = new LocalGroupConnection(handler, output, this::remove);
                connections.put(connection, listener);
                return connection;
            }
        }
        return RefusedConnection.open(listener);
    }

    private synchronized void remove(LocalGroupConnection connection) {
        connections.remove(connection);
    }

    public synchronized boolean hasConnections() {
        return !connections.isEmpty();
    }

    /** Refuses new connections, and asks the open ones to move to another replica. */
    public void retire() {
        refuseNew().forEach(GroupConnection.Listener::retiring);
    }

    /** Ends all connections, because the replica has stopped. */
    public void stopped() {
        refuseNew().forEach(listener -> listener.ended(GroupConnection.EndReason.LOST));
    }

    private synchronized List<GroupConnection.Listener> refuseNew() {
        server = null;
        return List.copyOf(connections.values());
    }
}
