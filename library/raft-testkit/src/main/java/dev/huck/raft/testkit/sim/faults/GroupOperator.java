package dev.huck.raft.testkit.sim.faults;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.GroupInfo;
import dev.huck.raft.api.admin.GroupPlacement;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.testkit.sim.cluster.SimApplication;
import dev.huck.raft.testkit.sim.cluster.SimCluster;
import dev.huck.raft.testkit.sim.cluster.SimGroup;
import dev.huck.raft.testkit.sim.cluster.SimGroups;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The simulated operator of the groups, who sends each request to a random node and never waits for an earlier request. */
public final class GroupOperator {
    /** Without the default group. */
    private static final int MAX_GROUPS = 5;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimGroups groups;
    private final SimOperator operator;
    private final SimApplication application;
    private final Set<String> created = new HashSet<>();
    private final Set<String> pinned = new HashSet<>();
    private final List<Request> unanswered = new ArrayList<>();

    /** Why the last call of {@link #rebalance} has not succeeded; null if it has. */
    private @Nullable String rebalanceProblem = "not requested";

    private record Request(SimProcess process, String text, long sentAt) {}

    GroupOperator(SimWorld world, SimCluster cluster, SimOperator operator, SimApplication application) {
        this.world = world;
        this.cluster = cluster;
        this.groups = cluster.groups();
        this.operator = operator;
        this.application = application;
    }

    /** Creates the first groups. */
    void start() {
        SimRandom random = world.random("first groups");
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            create(List.of(), random);
        }
    }

    /** Requests a random change. */
    boolean change(SimRandom random) {
        List<GroupInfo> existing = groups.directory();
        if (existing.isEmpty()) {
            return create(existing, random);
        }
        String name = random.pick(existing).name();
        SimHost host = random.pick(cluster.hosts());
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> create(existing, random);
            case 3, 4 -> created.contains(name) && drop(host, name);
            case 5, 6 -> {
                String node = random.pick(cluster.hosts()).nodeId();
                yield ask(host, "drain", node, api -> api.drain(node));
            }
            case 7 -> ask(host, "rebalance", "", Groups::rebalance);
            case 8, 9 -> ask(host, "cancel", "", Groups::cancel);
            case 10 -> removeDrainedNode();
            default -> place(host, name, someNodes(random));
        };
    }

    private boolean create(List<GroupInfo> existing, SimRandom random) {
        long creating = unanswered.stream()
                .filter(request -> request.process.isAlive() && request.text.startsWith("create"))
                .count();
        SimApplication.NewGroup group = existing.size() + creating >= MAX_GROUPS
                ? null
                : application.nextGroup(existing.stream().map(GroupInfo::name).toList(), random);
        if (group == null) {
            return false;
        }
        created.add(group.name());
        List<String> nodes = someNodes(random);
        boolean isPinned = random.chance(0.4);
        if (isPinned) {
            pinned.add(group.name());
        }
        SimHost host = random.pick(cluster.hosts());
        return ask(
                host.process() == null ? cluster.leader() : host, // A spare host has never run a node.
                "create",
                group + " on " + (isPinned ? nodes : nodes.size() + " nodes"),
                api -> isPinned
                        ? api.create(group.name(), group.kind(), nodes)
                        : api.create(group.name(), group.kind(), nodes.size()));
    }

    /** Chooses one to four nodes, usually three. */
    private List<String> someNodes(SimRandom random) {
        List<String> nodes = new ArrayList<>(cluster.hosts().stream()
                .filter(cluster::isMember)
                .map(SimHost::nodeId)
                .toList());
        int count = random.nextBoolean() ? 3 : 1 + random.nextInt(4);
        while (nodes.size() > count) {
            nodes.remove(random.nextInt(nodes.size()));
        }
        return nodes;
    }

    private boolean place(@Nullable SimHost host, String name, List<String> nodes) {
        pinned.add(name);
        return ask(host, "place", name + " on " + nodes, api -> api.place(name, nodes));
    }

    private boolean drop(@Nullable SimHost host, String name) {
        groups.allowDrop(name);
        return ask(host, "drop", name, api -> api.drop(name));
    }

    /** The removed node later joins again, with empty disks. */
    private boolean removeDrainedNode() {
        Node leader = groups.homeLeader();
        if (leader == null
                || leader.status().members().size() <= 3
                || !cluster.health().isFullyHealthy()) {
            return false;
        }
        for (GroupPlacement.NodeLoad node : leader.groups().placement().nodes()) {
            if (node.isDrained() && node.replicas() == 0) {
                return operator.removeMember(node.id());
            }
        }
        return false;
    }

    private boolean ask(@Nullable SimHost host, String verb, String object, Function<Groups, CompletionStage<?>> call) {
        SimProcess process = host == null ? null : host.process();
        if (process == null) {
            return false;
        }
        Request request = new Request(process, verb + " " + object, world.now());
        return operator.act(host, "is asked to " + request.text, node -> {
            unanswered.add(request);
            return call.apply(node.groups()).whenComplete((done, failure) -> answered(request, verb, failure));
        });
    }

    private void answered(Request request, String verb, @Nullable Throwable failure) {
        unanswered.remove(request);
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause == null) {
            groups.count("completed " + verb);
        } else if (!(cause instanceof HuckException) && request.process.isAlive()) {
            world.violated("answers", request.text + " fails with " + cause);
        }
    }

    /** Takes the steps that only an operator can take after faults. No move is requested again. */
    public void repair() {
        Node leader = groups.homeLeader();
        if (leader == null) {
            return;
        }
        List<String> intact = leader.status().members().stream()
                .filter(member -> cluster.health().hasStore(member.storeId()))
                .map(MemberInfo::id)
                .toList();
        List<String> lost = leader.status().members().stream()
                .map(MemberInfo::id)
                .filter(id -> !intact.contains(id))
                .toList();
        for (GroupInfo info : groups.directory()) {
            SimGroup group = groups.withId(info.id());
            boolean isOnLostNode = !Collections.disjoint(info.nodes(), lost);
            if (group != null && group.hasLostQuorum()) {
                groups.count("drops after a lost quorum");
                drop(cluster.leader(), info.name());
            } else if (isOnLostNode && info.state() == GroupInfo.State.CREATING) {
                drop(cluster.leader(), info.name());
            } else if (isOnLostNode) {
                // The lost node can be removed only when it has no replica. Its replacement must not be drained.
                List<String> left =
                        info.nodes().stream().filter(intact::contains).toList();
                ask(cluster.leader(), "cancel", "", Groups::cancel);
                place(cluster.leader(), info.name(), left.isEmpty() ? intact.subList(0, 1) : left);
            }
        }
        GroupPlacement placement = leader.groups().placement();
        if (placement.movesLeft() == 0
                && placement.nodes().stream().anyMatch(node -> node.isDrained() && node.replicas() > 0)) {
            // Later requests have left no node to which the drained node's replicas could move.
            ask(cluster.leader(), "cancel", "", Groups::cancel);
        }
    }

    /** Whether a group of this name may have been placed by hand, so that rebalancing leaves it alone. */
    boolean mayBePinned(String name) {
        return pinned.contains(name);
    }

    /** Cancels all draining and rebalances, unless a request is unanswered; returns null once that has succeeded. */
    @Nullable
    String rebalance() {
        if (rebalanceProblem != null && unsettled() == null) {
            ask(
                    cluster.leader(),
                    "rebalance",
                    "at last",
                    api -> api.cancel()
                            .thenCompose(cancelled -> api.rebalance())
                            .whenComplete(
                                    (done, failure) -> rebalanceProblem = failure == null ? null : failure.toString()));
        }
        return rebalanceProblem;
    }

    /** Returns what is still in progress; null if every request is answered and every move has ended. */
    public @Nullable String unsettled() {
        for (Request request : unanswered) {
            if (request.process.isAlive()) {
                String moving = groups.unsettled();
                return moving != null ? moving : request.process.host().nodeId() + " does not answer " + request.text;
            }
        }
        return groups.unsettled();
    }
}
