package dev.huck.raft.core.service;

import dev.huck.raft.api.Client;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The clients that are connected to this node, for what concerns all of them. Thread-safe, unless stated otherwise. */
public final class Connections {
    private final Map<Client, RegisteredClient> inProcess = new ConcurrentHashMap<>();
    /** Those whose rights depend on their user. */
    private final Set<RegisteredClient> visitors = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosing;

    /** The view that the registry has of one client. */
    interface RegisteredClient {
        /** Whether the client's oldest command is blocked. Thread-safe. */
        boolean isBlocked();

        /** Disconnects the client if its user was deleted or has lost a subscribed channel. State machine thread only. */
        void recheck();
    }

    void arrived(RegisteredClient client) {
        visitors.add(client);
    }

    void left(RegisteredClient client) {
        visitors.remove(client);
    }

    /** Keeps track of a client in this process until it or the node is closed. */
    void opened(Client client, RegisteredClient handler) {
        inProcess.put(client, handler);
        if (isClosing) {
            client.close();
        }
    }

    void closed(Client client) {
        inProcess.remove(client);
    }

    /** How many wait for others. */
    public long blocked() {
        return Stream.concat(visitors.stream(), inProcess.values().stream())
                .distinct()
                .filter(RegisteredClient::isBlocked)
                .count();
    }

    /** The users have changed. Machine stage. */
    void recheck() {
        visitors.forEach(RegisteredClient::recheck);
    }

    /** From now on, new clients in this process are closed at once. */
    void refuseNew() {
        isClosing = true;
    }

    /** Closes the clients in this process, so that none of them waits any more. A command that is being run may never end. */
    void closeInProcess() {
        List.copyOf(inProcess.keySet()).forEach(Client::close);
    }
}
