package dev.huck.runtime.connection;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.redis.RedisSession;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The registry of the clients that are connected to this node, for operations on all clients. Thread-safe, unless
 * stated otherwise.
 */
public final class ConnectionRegistry {
    private final Map<Client, RegisteredSession> inProcess = new ConcurrentHashMap<>();
    /** The clients whose permissions depend on an ACL user. */
    private final Set<RegisteredClient> aclClients = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosing;

    /** The view that the registry has of one client. */
    interface RegisteredClient {
        /** Whether a command of the client is blocked in this group or in one that it has selected; shards count their own. Thread-safe. */
        boolean isBlockedInGroup();

        /** Returns the client's subscriptions and transaction. Thread-safe. */
        RedisSession.Details details();

        /** Disconnects the client if its user was deleted or has lost a subscribed channel. State machine thread only. */
        void recheckPermissions();
    }

    /** A client with its login, as opposed to one of its channels. */
    interface RegisteredSession extends RegisteredClient {
        /** Disconnects the client if it has the given user, and returns whether it did. Thread-safe. */
        boolean disconnectIfUserIs(String user);

        /** Disconnects the client if one of its commands is blocked. Thread-safe. */
        void disconnectIfBlocked();
    }

    void register(RegisteredClient client) {
        aclClients.add(client);
    }

    void unregister(RegisteredClient client) {
        aclClients.remove(client);
    }

    /** Registers an in-process client until the client or the node is closed. */
    void registerInProcess(Client client, RegisteredSession session) {
        inProcess.put(client, session);
        if (isClosing) {
            client.close();
        }
    }

    void unregisterInProcess(Client client) {
        inProcess.remove(client);
    }

    /** Returns the details of all connected clients. */
    public List<RedisSession.Details> details() {
        return aclClients.stream().map(RegisteredClient::details).toList();
    }

    /** Returns the number of clients that are blocked in this group. */
    public long blockedCount() {
        return Stream.concat(aclClients.stream(), inProcess.values().stream())
                .distinct()
                .filter(RegisteredClient::isBlockedInGroup)
                .count();
    }

    /**
     * Disconnects the clients that have lost their user or a subscribed channel by an ACL change. State machine thread
     * only.
     */
    public void recheckPermissions() {
        aclClients.forEach(RegisteredClient::recheckPermissions);
    }

    /** Disconnects the blocked clients, because a removed node could not confirm the delivery of a popped element. */
    public void disconnectBlocked() {
        for (RegisteredClient client : aclClients) {
            if (client instanceof RegisteredSession session) {
                session.disconnectIfBlocked();
            }
        }
    }

    /** Disconnects the in-process clients that act for a user, and returns their number. */
    public int disconnectInProcess(String user) {
        int count = 0;
        for (RegisteredSession client : inProcess.values()) {
            if (client.disconnectIfUserIs(user)) {
                count++;
            }
        }
        return count;
    }

    /** Makes in-process clients that are registered from now on close at once. */
    void refuseNew() {
        isClosing = true;
    }

    /** Closes all in-process clients, so that no caller waits forever for a command that never finishes. */
    void closeInProcess() {
        List.copyOf(inProcess.keySet()).forEach(Client::close);
    }
}
