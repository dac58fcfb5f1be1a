package dev.huck.runtime.group;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.internal.GroupNames;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.DirectoryUpdater;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.placement.DirectoryClient;
import dev.huck.runtime.group.placement.PlacementPlanner;
import dev.huck.runtime.memory.HeapMonitor;
import dev.huck.runtime.metrics.ProcessUsage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks and records an operator's changes of groups, and waits until they are complete. Thread-safe. */
final class GroupAdmin {
    /** The states with which {@link ClusterAdmin#peers} reports a node that can't take a replica. */
    private static final Set<String> UNAVAILABLE = Set.of("Timeout", "Invalid", "Shutdown");

    private static final int MIN_FREE_FILES = 128;

    private static final int DRAIN_CHECK_ELECTION_TIMEOUTS = 10;

    private final GroupNode node;
    private final EventThread thread;
    private final DirectoryClient directory;
    private final GroupRestoreAdmin restores;
    private final LeaseRecorder leases;
    private final ReplicaSupervisor supervisor;

    /** The changes in progress, each of which returns whether it has ended. Used on the thread for groups. */
    private final List<Predicate<GroupDirectory>> waiting = new ArrayList<>();

    @SuppressWarnings("UndefinedEquals")
    private final Set<CompletableFuture<Void>> unfinished = Collections.synchronizedSet(new LinkedHashSet<>());

    private volatile boolean isStopped;

    GroupAdmin(GroupNode node, EventThread thread, DirectoryClient directory, ReplicaSupervisor supervisor) {
        this.supervisor = supervisor;
        this.restores =
                new GroupRestoreAdmin(node, directory, supervisor.folders(), supervisor.folderThread()::execute);
        this.leases = new LeaseRecorder(node, thread, directory);
        this.node = node;
        this.thread = thread;
        this.directory = directory;
    }

    CompletionStage<Void> create(String name, String kind, int replicas) {
        return create(
                name,
                kind,
                current -> responding().thenApply(responding -> {
                    List<String> candidates = responding.stream()
                            .filter(id -> !current.drained().contains(id))
                            .toList();
                    if (replicas < 1 || replicas > candidates.size()) {
                        throw rejected("ERR a group can have 1 to " + candidates.size()
                                + " replicas, one on each node that responds and is not drained");
                    }
                    return DirectoryCommands.create(
                            name, kind, replicas, false, node.engine().maxReplicasPerNode(), candidates);
                }));
    }

    CompletionStage<Void> create(String name, String kind, List<String> nodes) {
        return create(name, kind, current -> {
            List<String> ids = targets(nodes, current);
            return requireResponding(ids)
                    .thenApply(checked -> DirectoryCommands.create(
                            name, kind, ids.size(), true, node.engine().maxReplicasPerNode(), ids));
        });
    }

    /** The other nodes have about as many replicas as this one. A simulated node has neither a heap nor files of its own. */
    private void requireResources() {
        HeapMonitor heap = node.resources().heap();
        if (heap != null && heap.wasFull()) {
            throw rejected(
                    "OOM the heap is too full for another group: drop one, delete data, or start all nodes with a larger heap (-Xmx)");
        } else if (heap != null && ProcessUsage.freeFiles().orElse(Long.MAX_VALUE) < MIN_FREE_FILES) {
            throw rejected(
                    "ERR this node can't open the files of another group: drop one, or raise the limit of all nodes (ulimit -n)");
        }
    }

    /** Returns the ids of the nodes that respond now. */
    private CompletionStage<List<String>> responding() {
        return directory.onThread(directory.cluster().peers()).thenApply(peers -> {
            List<String> addresses = peers.stream()
                    .filter(peer -> !UNAVAILABLE.contains(peer.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
            return members().stream()
                    .filter(member -> addresses.contains(member.address()))
                    .map(MemberInfo::id)
                    .toList();
        });
    }

    /** Refuses new replicas on a node that is down, because the change would wait until the node returns. */
    private CompletionStage<Void> requireResponding(List<String> ids) {
        return responding().thenAccept(responding -> {
            for (String id : ids) {
                if (!responding.contains(id)) {
                    throw rejected("ERR node " + id + " does not respond: start it, or name another node");
                }
            }
        });
    }

    private CompletionStage<Void> create(
            String name, String kind, Function<GroupDirectory, CompletionStage<Command>> command) {
        return run(current -> {
            if (!GroupNames.isValid(name)) {
                throw rejected("ERR the name of a group must have " + GroupNames.RULE);
            }
            if (name.equals(Groups.DEFAULT)
                    || current.group(name) != null
                    || current.shards().shardOf(name) >= 0) {
                throw rejected("EXISTS a group named '" + name + "' exists");
            }
            if (node.kind(kind) == null) {
                throw rejected(node.unknownKind(kind));
            }
            requireResources();
            return command.apply(current)
                    .thenCompose(directory::write)
                    .thenCompose(id -> await(later -> require(
                                    later.group(name, id),
                                    "ERR the group '" + name
                                            + "' was not created: it was dropped, or one of its nodes is down"
                                            + " or could not start its replica; see the logs of the nodes")
                            .isReady()));
        });
    }

    CompletionStage<Void> place(String name, List<String> nodes) {
        return run(current -> {
            GroupRecord group = existing(current, name);
            List<String> ids = targets(nodes, current);
            List<String> added =
                    ids.stream().filter(id -> group.replicaOn(id) == null).toList();
            return requireResponding(added)
                    .thenCompose(checked -> directory.write(
                            DirectoryCommands.place(group, node.engine().maxReplicasPerNode(), ids)))
                    .thenCompose(written -> await(later -> {
                        GroupRecord placed = require(later.group(name, group.id()), DirectoryUpdater.notFound(name));
                        if (!Set.copyOf(placed.nodes()).equals(Set.copyOf(ids))) {
                            throw rejected(
                                    "ERR a later change has placed the group on " + String.join(", ", placed.nodes()));
                        }
                        return placed.isSettled();
                    }));
        });
    }

    CompletionStage<Void> drop(String name) {
        return run(current -> remove(current.group(name), false, DirectoryCommands.drop(existing(current, name))));
    }

    /** Writes a command that drops or replaces a group, if that exists. */
    private CompletionStage<Long> remove(@Nullable GroupRecord group, boolean hasBackup, Command removal) {
        return group == null || !leases.mayHaveLeases(group)
                ? directory.write(removal)
                : responding()
                        .thenCompose(responding ->
                                leases.record(group, responding, hasBackup).thenApply(recorded -> removal))
                        .thenCompose(directory::write);
    }

    CompletionStage<Void> restore(String name, GroupRestore restore) {
        return run(current -> responding()
                .thenCompose(responding -> restores.plan(current, name, restore, responding))
                .thenCompose(
                        change -> remove(current.group(name), restore.backup().isPresent(), change))
                .thenCompose(id -> await(later -> isRestored(later, name, id))));
    }

    private boolean isRestored(GroupDirectory current, String name, long id) {
        GroupRecord group = require(
                current.group(name, id), "ERR the group '" + name + "' was dropped or restored again meanwhile");
        String problem = supervisor.problemOf(group.replicas().get(0).number());
        if (problem != null) {
            throw rejected(problem + ". This node keeps trying, until you restore the group from another backup");
        }
        int shard = current.shards().shardOf(name);
        return group.isReady() && !group.voters().isEmpty() && (shard < 0 || current.shard(shard) != null);
    }

    CompletionStage<Void> rebalance() {
        return runIfInUse(current -> directory
                .write(DirectoryCommands.rebalance(true))
                .thenCompose(written -> await(later -> {
                    if (!later.isRebalancing() && later.cancellations() != current.cancellations()) {
                        throw rejected("ERR rebalancing was cancelled");
                    }
                    if (!later.isRebalancing()) {
                        requireBalanced(later);
                    }
                    return !later.isRebalancing();
                })));
    }

    /** The planner ends a rebalancing when it has no move left among the nodes that respond. */
    private void requireBalanced(GroupDirectory current) {
        List<String> unfinished = current.groups().values().stream()
                .filter(group -> group.isReady() && !group.isSettled() && !group.isRestoring())
                .map(GroupRecord::name)
                .toList();
        if (!unfinished.isEmpty()) {
            throw rejected("ERR rebalancing has ended early, because these groups can't finish a move: "
                    + GroupNames.abbreviate(unfinished) + ". Start their nodes, and repeat the command");
        }
        if (!planner(current, members().stream().map(MemberInfo::id).toList()).isBalanced()) {
            throw rejected(
                    "ERR rebalancing has ended early, because a node does not respond: start or remove the node, and"
                            + " repeat the command");
        }
    }

    private PlacementPlanner planner(GroupDirectory current, List<String> available) {
        return new PlacementPlanner(current, available, node.engine().maxReplicasPerNode());
    }

    CompletionStage<Void> drain(String idOrAddress) {
        return runIfInUse(current -> {
            String id = current.groupsOn(idOrAddress).isEmpty() ? drainable(idOrAddress) : idOrAddress;
            long others = members().stream()
                    .filter(member ->
                            !member.id().equals(id) && !current.drained().contains(member.id()))
                    .count();
            for (GroupRecord group : current.groupsOn(id)) {
                if (group.nodes().size() > others) {
                    throw rejected("ERR the group '" + group.name() + "' needs "
                            + group.nodes().size() + " nodes, and only " + others
                            + " would be left: add a node, or give the group fewer with RAFT GROUP PLACE");
                }
            }
            int limit = node.engine().maxReplicasPerNode();
            if (current.replicaCounts().values().stream().mapToLong(n -> n).sum() > others * limit) {
                throw rejected("ERR the other nodes would have more than " + limit
                        + " replicas each, which is the limit of this engine: drop a group, or add nodes");
            }
            return directory.write(DirectoryCommands.drain(id, true)).thenCompose(written -> awaitDrained(id));
        });
    }

    /** Returns the id of a node without replicas. A lost node that no group names can't be told from a mistyped id. */
    private String drainable(String idOrAddress) {
        try {
            return member(idOrAddress).id();
        } catch (HuckException.Rejected e) {
            throw rejected(e.getMessage() + ". No group has a replica there, so a lost node needs no draining");
        }
    }

    /** Asks again which nodes respond after some election timeouts, because a node may fail during a long drain. */
    private CompletionStage<Void> awaitDrained(String id) {
        return responding().thenCompose(responding -> {
            long end = directory.now()
                    + DRAIN_CHECK_ELECTION_TIMEOUTS * directory.settings().electionMaxNanos();
            if (isDrained(directory.current(), id)) {
                return CompletableFuture.completedFuture(null);
            }
            requireDrainable(directory.current(), id, responding);
            return await(later -> isDrained(later, id) || directory.now() - end > 0)
                    .thenCompose(ended -> isDrained(directory.current(), id)
                            ? CompletableFuture.completedFuture(null)
                            : awaitDrained(id));
        });
    }

    private static boolean isDrained(GroupDirectory current, String id) {
        boolean isEmpty = current.groupsOn(id).isEmpty();
        if (!isEmpty && !current.drained().contains(id)) {
            throw rejected("ERR draining was cancelled");
        }
        return isEmpty;
    }

    /** Throws if none of a node's remaining replicas can move now. The node stays drained, so they move later. */
    private void requireDrainable(GroupDirectory current, String id, List<String> responding) {
        List<GroupRecord> left = current.groupsOn(id);
        PlacementPlanner planner = planner(current, responding);
        Predicate<GroupRecord> lacksQuorum =
                group -> group.isReady() && !group.isRestoring() && !group.hasQuorum(responding);
        if (left.stream().allMatch(lacksQuorum)) {
            throw rejected("ERR draining can't finish, because these groups have no quorum: "
                    + left.stream().map(GroupRecord::name).collect(Collectors.joining(", "))
                    + ". Start their nodes, or use RAFT GROUP RESTORE");
        }
        if (left.stream()
                .allMatch(lacksQuorum.or(group -> group.nodes().contains(id) && !planner.hasTargetFor(group)))) {
            throw rejected("ERR draining can't finish, because no node that responds can take the replicas of "
                    + GroupNames.abbreviate(left.stream().map(GroupRecord::name).toList())
                    + ". It continues when you start or add a node");
        }
    }

    CompletionStage<Void> cancel() {
        return runIfInUse(current -> directory.write(DirectoryCommands.cancel()));
    }

    /** Returns a stage that completes when all shards have the latest shared state, and fails if that takes too long. */
    CompletionStage<Void> awaitSharedState() {
        long deadline = directory.now() + node.options().requestTimeout().toNanos();
        return run(current -> await(later -> {
            boolean isSynced = later.shards().isSynced(current.shards().version());
            if (!isSynced && directory.now() - deadline > 0) {
                throw rejected("ERR a shard has not received the shared state in time");
            }
            return isSynced;
        }));
    }

    /** Builds without groups can't apply any change of the directory, so nothing is written before the first group. */
    private CompletionStage<Void> runIfInUse(Function<GroupDirectory, CompletionStage<?>> change) {
        return run(current -> current.isInUse() ? change.apply(current) : CompletableFuture.completedFuture(true));
    }

    /** Starts a change on the thread for groups, with the latest directory. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private CompletionStage<Void> run(Function<GroupDirectory, CompletionStage<?>> change) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        unfinished.add(result);
        directory
                .onThread(directory
                        .read()
                        .thenCompose(current -> change.apply(current).thenApply(done -> true)))
                .whenComplete((done, failure) -> {
                    unfinished.remove(result);
                    if (failure == null) {
                        result.complete(null);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        if (isStopped) {
            stop();
        }
        return result;
    }

    /** Returns a stage that completes when the directory meets a condition, and fails if the condition throws. */
    private CompletionStage<Void> await(Predicate<GroupDirectory> condition) {
        CompletableFuture<Void> met = new CompletableFuture<>();
        thread.execute(() -> {
            waiting.add(current -> {
                try {
                    return condition.test(current) && met.complete(null);
                } catch (HuckException e) {
                    return met.completeExceptionally(e);
                }
            });
            check(directory.current());
        });
        return met;
    }

    /** Completes the changes that the directory shows to have ended. Called on the thread for groups. */
    void check(GroupDirectory current) {
        waiting.removeIf(change -> change.test(current));
    }

    /** Fails the changes in progress, because the node stops. */
    void stop() {
        isStopped = true;
        for (CompletableFuture<Void> change : List.copyOf(unfinished)) {
            change.completeExceptionally(
                    new HuckException.OutcomeUnknown(
                            "UNKNOWN this node stops; the cluster may complete the change: see RAFT GROUP LIST on another node"));
        }
    }

    private List<MemberInfo> members() {
        return directory.cluster().status().members();
    }

    private MemberInfo member(String idOrAddress) {
        return members().stream()
                .filter(member ->
                        member.id().equals(idOrAddress) || member.address().equals(idOrAddress))
                .findFirst()
                .orElseThrow(() -> rejected("ERR no node has the id or address '" + idOrAddress + "': the nodes are "
                        + members().stream().map(MemberInfo::id).collect(Collectors.joining(", "))));
    }

    /** Returns the ids of the nodes on which an operator wants replicas. */
    private List<String> targets(List<String> nodes, GroupDirectory current) {
        List<String> ids = nodes.stream().map(name -> member(name).id()).toList();
        if (ids.isEmpty() || Set.copyOf(ids).size() < ids.size()) {
            throw rejected("ERR name at least one node, and each node once: a node has at most one replica of a group");
        }
        for (String id : ids) {
            if (current.drained().contains(id)) {
                throw rejected("ERR node " + id + " is drained: RAFT GROUP CANCEL lets it have replicas again");
            }
        }
        return ids;
    }

    static GroupRecord existing(GroupDirectory current, String name) {
        if (name.equals(Groups.DEFAULT)) {
            throw rejected("ERR the group 'default' is on every node, and can be neither placed nor dropped");
        }
        return require(current.group(name), DirectoryUpdater.notFound(name));
    }

    private static GroupRecord require(@Nullable GroupRecord group, String error) {
        if (group == null) {
            throw rejected(error);
        }
        return group;
    }

    private static HuckException rejected(String message) {
        return new HuckException.Rejected(message);
    }
}
