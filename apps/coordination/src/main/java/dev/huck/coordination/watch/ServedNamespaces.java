package dev.huck.coordination.watch;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.coordination.feature.Namespace;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.GroupInfo;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The clients and broadcasters of the namespaces whose streams this node serves. They are opened with a namespace's
 * first stream, and closed after the namespace was dropped. Thread-safe.
 */
public final class ServedNamespaces {
    /** The holders of locks learn of a drop when their next renewal fails, so the client stays open for longer than their time to live. */
    private static final int SECONDS_AFTER_DROP = 20;

    /** The instances are static, because watches outlive the state machine instance that a snapshot replaces. */
    private static final Map<Node, ServedNamespaces> BY_NODE = new ConcurrentHashMap<>();

    private final Node node;
    private final TaskScheduler scheduler;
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

    private ServedNamespaces(Node node) {
        this.node = node;
        this.scheduler = new TaskScheduler(node, () -> BY_NODE.remove(node));
        scheduler.every(1, this::tick);
    }

    public static ServedNamespaces of(Node node) {
        return BY_NODE.computeIfAbsent(node, ServedNamespaces::new);
    }

    public TaskScheduler scheduler() {
        return scheduler;
    }

    /** Returns a shared client of a namespace, with all permissions. Callers must check the user's first. */
    public Client client(String name) {
        return open(name).client;
    }

    public TreeChangeBroadcaster changes(String name) {
        return open(name).changes;
    }

    private Served open(String name) {
        return served.computeIfAbsent(currentKey(name), key -> {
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
            if (++each.secondsSinceDrop > SECONDS_AFTER_DROP) {
                served.remove(key);
                each.changes.stopListening();
                each.client.close();
            }
        });
    }
}
