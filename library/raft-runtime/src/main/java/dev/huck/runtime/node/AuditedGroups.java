package dev.huck.runtime.node;

import dev.huck.common.PathNames;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.runtime.logging.AuditLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Writes the audit lines for the changes that an application makes through {@link Node#groups}. */
record AuditedGroups(Groups groups) implements Groups {
    @Override
    public CompletionStage<Void> create(String name, String kind, int replicas) {
        return audited(groups.create(name, kind, replicas), "CREATE", name, "KIND", kind, "REPLICAS", replicas);
    }

    @Override
    public CompletionStage<Void> create(String name, String kind, List<String> nodes) {
        return audited(
                groups.create(name, kind, nodes), "CREATE", name, "KIND", kind, "NODES", String.join(",", nodes));
    }

    @Override
    public CompletionStage<Void> place(String name, List<String> nodes) {
        return audited(groups.place(name, nodes), "PLACE", name, String.join(",", nodes));
    }

    @Override
    public CompletionStage<Void> drop(String name) {
        return audited(groups.drop(name), "DROP", name);
    }

    @Override
    public CompletionStage<Void> restore(String name, GroupRestore restore) {
        List<Object> words = new ArrayList<>(List.of("RESTORE", name));
        words.addAll(restore.backup()
                .map(path -> List.of("FROM", PathNames.describe(path)))
                .orElse(List.of("EMPTY")));
        restore.point().ifPresent(point -> words.addAll(List.of("BEFORE", point.toString())));
        if (restore.replaces()) {
            words.add("REPLACE");
        }
        return audited(groups.restore(name, restore), words.toArray());
    }

    @Override
    public CompletionStage<Void> rebalance() {
        return audited(groups.rebalance(), "REBALANCE");
    }

    @Override
    public CompletionStage<Void> drain(String node) {
        return audited(groups.drain(node), "DRAIN", node);
    }

    @Override
    public CompletionStage<Void> cancel() {
        return audited(groups.cancel(), "CANCEL");
    }

    private static CompletionStage<Void> audited(CompletionStage<Void> call, Object... words) {
        List<Object> all = new ArrayList<>(List.of("GROUP"));
        all.addAll(List.of(words));
        return AuditLog.ofCall(DEFAULT, Command.of("raft", all.toArray()), call);
    }

    @Override
    public List<GroupInfo> list() {
        return groups.list();
    }

    @Override
    public Optional<GroupInfo> find(String name) {
        return groups.find(name);
    }

    @Override
    public GroupPlacement placement() {
        return groups.placement();
    }

    @Override
    public Client client(String name) {
        return groups.client(name);
    }

    @Override
    public Runnable listen(String name, String channel, Node.MessageListener listener) {
        return groups.listen(name, channel, listener);
    }

    @Override
    public Optional<Node> replica(String name) {
        return groups.replica(name);
    }
}
