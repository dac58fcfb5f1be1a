package dev.huck.runtime.group;

import dev.huck.common.DeadlockCheckedFuture;
import dev.huck.common.PathNames;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.raft.api.internal.GroupNames;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.ClientKind;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.routing.ChannelSubscription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Implements the API for groups. */
record ClusterGroups(GroupHost host) implements Groups {
    @Override
    public CompletionStage<Void> create(String name, String kind, int replicas) {
        return change(admin -> admin.create(name, kind, replicas));
    }

    @Override
    public CompletionStage<Void> create(String name, String kind, List<String> nodes) {
        List<String> copy = List.copyOf(nodes);
        return change(admin -> admin.create(name, kind, copy));
    }

    @Override
    public CompletionStage<Void> place(String name, List<String> nodes) {
        List<String> copy = List.copyOf(nodes);
        return change(admin -> admin.place(name, copy));
    }

    @Override
    public CompletionStage<Void> drop(String name) {
        return change(admin -> admin.drop(name));
    }

    @Override
    public CompletionStage<Void> restore(String name, GroupRestore restore) {
        String refusal = restore.backup().map(PathNames::refusalForBackup).orElse(null);
        return refusal == null
                ? change(admin -> admin.restore(name, restore))
                : CompletableFuture.failedFuture(new HuckException.Rejected("ERR " + refusal));
    }

    @Override
    public CompletionStage<Void> rebalance() {
        return change(admin ->
                admin.rebalance().thenCompose(done -> host.health().poll()).thenAccept(this::requireAvailable));
    }

    /** Replicas may be evenly placed on nodes that are down. A group that is being created or restored needs no operator. */
    private void requireAvailable(ClusterHealth health) {
        List<String> unavailable = health.groupsWith(ClusterHealth.Problem.UNAVAILABLE).stream()
                .filter(name -> {
                    GroupRecord group = host.directory().group(name);
                    return group != null && group.isReady() && !group.isRestoring();
                })
                .toList();
        if (!unavailable.isEmpty()) {
            throw new HuckException.Rejected(
                    "ERR rebalancing has ended, but these groups are unavailable and can't move: "
                            + GroupNames.abbreviate(unavailable) + ". Start their nodes, or use RAFT GROUP RESTORE");
        }
    }

    @Override
    public CompletionStage<Void> drain(String node) {
        return change(admin -> admin.drain(node));
    }

    @Override
    public CompletionStage<Void> cancel() {
        return change(GroupAdmin::cancel);
    }

    private CompletionStage<Void> change(Function<GroupAdmin, CompletionStage<Void>> change) {
        try {
            StateMachineRunner runner = home().runner();
            return DeadlockCheckedFuture.of(
                    change.apply(host.runtime().admin),
                    () -> runner.health().isOnEngineThread() || host.isOnGroupThread());
        } catch (HuckException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private RunningReplica home() {
        return host.node().home();
    }

    @Override
    public List<GroupInfo> list() {
        return GroupReports.list(host.directory(), home().node().status());
    }

    @Override
    public Optional<GroupInfo> find(String name) {
        return name.equals(DEFAULT)
                ? Groups.super.find(name)
                : Optional.ofNullable(host.directory().groups().get(name)).map(GroupReports::info);
    }

    @Override
    public GroupPlacement placement() {
        return GroupReports.placement(
                host.directory(), home().node().status(), host.node().engine().maxReplicasPerNode());
    }

    @Override
    public Client client(String name) {
        return LocalClient.select(home().node().client(), name);
    }

    @Override
    public Runnable listen(String name, String channel, Node.MessageListener listener) {
        RunningReplica home = home();
        return new ChannelSubscription(
                        client -> new ClientSession(client, home.context(), home.runner(), ClientKind.EXTERNAL, null),
                        host,
                        name,
                        channel,
                        listener)
                .start();
    }

    @Override
    public Optional<Node> replica(String name) {
        return Optional.ofNullable(name.equals(DEFAULT) ? home() : host.replica(name))
                .map(RunningReplica::node);
    }
}
