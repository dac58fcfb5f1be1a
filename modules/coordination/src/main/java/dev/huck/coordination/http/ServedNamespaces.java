package dev.huck.coordination.http;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.coordination.feature.Namespace;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.GroupInfo;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.service.http.Request;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The clients and broadcasters of the namespaces whose streams this node serves. They are opened with a namespace's
 * first stream, and closed after the namespace was dropped. Thread-safe.
 */
final class ServedNamespaces {
    private final Node node;
    private final HttpTaskScheduler scheduler;
    private final LeaderLossMonitor leaderLossMonitor = new LeaderLossMonitor();
    private final Map<Key, Served> served = new ConcurrentHashMap<>();

    /** A namespace that is created again under the same name has another id. */
    private record Key(String name, long id) {}

    private static final class Served {
        private final Client client;
        private final TreeChangeBroadcaster changes;
        private int secondsSinceDrop;

        Served(Client client, TreeChangeBroadcaster changes) {
            this.client = client;
            this.changes = changes;
        }
    }

    ServedNamespaces(Node node, HttpTaskScheduler scheduler) {
        this.node = node;
        this.scheduler = scheduler;
        scheduler.every(1, this::tick);
    }

    /** Returns a shared client of a request's namespace, with all permissions. Callers must check the user's first. */
    Client client(Request request) {
        return open(request).client;
    }

    TreeChangeBroadcaster changes(Request request) {
        return open(request).changes;
    }

    private Served open(Request request) {
        return served.computeIfAbsent(currentKey(NamespacedResource.namespace(request)), key -> {
            Namespace namespace = new Namespace(node, key.name());
            Client client = namespace.client();
            return new Served(client, new TreeChangeBroadcaster(namespace, client, scheduler, leaderLossMonitor));
        });
    }

    /** Returns the key of the namespace that has this name now; its id is -1 if there is none. */
    private Key currentKey(String name) {
        if (name.equals(Groups.DEFAULT)) {
            return new Key(name, 0);
        }
        return new Key(
                name,
                node.groups().list().stream()
                        .filter(group -> group.name().equals(name))
                        .mapToLong(GroupInfo::id)
                        .findFirst()
                        .orElse(-1));
    }

    private void tick() {
        served.forEach((key, each) -> {
            if (key.id() >= 0 && key.equals(currentKey(key.name()))) {
                each.changes.tick();
                return;
            }
            each.changes.onDrop();
            // The holders of locks learn of the drop when their next renewal fails.
            if (++each.secondsSinceDrop > LocksHttpResource.TTL_SECONDS) {
                served.remove(key);
                each.changes.stopListening();
                each.client.close();
            }
        });
    }
}
