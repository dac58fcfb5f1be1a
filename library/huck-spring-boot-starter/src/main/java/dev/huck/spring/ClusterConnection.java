package dev.huck.spring;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Health;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** How the application reaches its cluster: through its own node, over the network, or within a test. */
final class ClusterConnection implements AutoCloseable {
    static final String BEAN_NAME = "huckConnection";

    private final Function<String, Client> opener;
    private final Function<Map<String, Client>, Health> healthCheck;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    /**
     * @param opener opens a client of the named group
     * @param healthCheck gets the open clients by group
     */
    ClusterConnection(Function<String, Client> opener, Function<Map<String, Client>, Health> healthCheck) {
        this.opener = opener;
        this.healthCheck = healthCheck;
    }

    /** Returns the group's client, which all beans share. */
    Client client(String group) {
        return clients.computeIfAbsent(group, opener);
    }

    Health health() {
        return healthCheck.apply(clients);
    }

    @Override
    public void close() {
        clients.values().forEach(Client::close);
    }
}
