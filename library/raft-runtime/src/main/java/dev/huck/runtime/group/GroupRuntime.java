package dev.huck.runtime.group;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.spi.Lane;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.env.GroupFrames;
import dev.huck.runtime.group.env.SharedThreadPools;
import dev.huck.runtime.group.memory.MemoryAgent;
import dev.huck.runtime.group.placement.DirectoryClient;
import dev.huck.runtime.group.relay.Relay;
import dev.huck.runtime.group.routing.GroupLocator;
import dev.huck.runtime.logging.EngineLogger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The threads and components for groups, which a node starts only when it needs them. Thread-safe. */
final class GroupRuntime {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    final EventThread thread;
    final SharedThreadPools pools;
    final ReplicaRegistry registry;
    final ReplicaSupervisor supervisor;
    final GroupAdmin admin;
    final Relay relay;
    final MemoryAgent memory;

    private final GroupNode node;
    private final Runnable onChange;
    private final Map<String, Optional<Machine>> prototypes = new ConcurrentHashMap<>();

    /** The default group's status as of the last pass, which has the nodes' addresses. */
    private volatile NodeStatus cluster;

    /** The number of replicas that were replaying their logs in the last pass. Used on the thread for groups. */
    private int replayingCount;

    /** @param onChange called when the best way to reach a group may have changed */
    GroupRuntime(GroupNode node, Groups groups, Runnable onChange) {
        this.node = node;
        this.onChange = onChange;
        this.cluster = node.home().node().status();
        this.thread = node.environment().newThread("groups");
        this.pools = new SharedThreadPools(node.environment(), node.options().heartbeat());
        this.registry = new ReplicaRegistry(onChange);
        DirectoryClient directory =
                new DirectoryClient(node.home().context(), node.home().runner(), thread);
        this.supervisor = new ReplicaSupervisor(
                node, thread, directory, new ReplicaFolders(node, pools, groups), registry, this::afterPass);
        this.admin = new GroupAdmin(node, thread, directory, supervisor);
        this.memory = new MemoryAgent(
                directory,
                thread,
                node.resources().heap(),
                node.resources().clock()::nanos,
                () -> runningReplicas(directory.current()));
        // The wall clock may have been set back since the node's last run, so the monotonic clock is mixed in.
        long firstId =
                node.environment().wallNanos() ^ Long.reverse(node.environment().nanoTime());
        this.relay = new Relay(node.environment(), node.options(), new RelayNetwork(), registry, firstId, onChange);
    }

    /** Returns the default group's status as of the last pass. */
    NodeStatus cluster() {
        return cluster;
    }

    private void afterPass(GroupDirectory directory) {
        cluster = node.home().node().status();
        admin.check(directory);
        memory.reconcile();
        prepareLinksDuringReplay(directory);
    }

    /** Opens links before the first client needs them, and brings the clients back to each replica that has replayed its log. */
    private void prepareLinksDuringReplay(GroupDirectory directory) {
        List<GroupRecord> replaying =
                directory.groups().values().stream().filter(this::isReplaying).toList();
        replaying.forEach(group -> linkToVoter(group, Set.of()));
        if (replaying.size() != replayingCount) {
            replayingCount = replaying.size();
            onChange.run();
        }
    }

    /** Whether this node's replica has yet to apply the entries that it had at its start. Its clients would wait for that. */
    private boolean isReplaying(GroupRecord group) {
        RunningReplica replica = registry.get(group.id());
        return replica != null && replica.runner().startup().versionInUse() == 0;
    }

    /** Returns none until the node knows all its replicas and their sizes. */
    private List<MemoryAgent.Replica> runningReplicas(GroupDirectory directory) {
        if (!supervisor.isDirectoryCurrent() || !supervisor.haveReplicasReplayed()) {
            return List.of();
        }
        List<MemoryAgent.Replica> replicas = new ArrayList<>();
        List<String> nodes = cluster.members().stream().map(MemberInfo::id).toList();
        replicas.add(
                new MemoryAgent.Replica(0, node.home().context(), node.home().runner(), false, true, nodes));
        for (GroupRecord group : directory.groups().values()) {
            RunningReplica running = registry.get(group.id());
            if (running != null) {
                replicas.add(new MemoryAgent.Replica(
                        group.id(),
                        running.context(),
                        running.runner(),
                        directory.shards().shardOf(group.name()) >= 0,
                        registry.endpoint(group.id()) != null,
                        group.voters()));
            }
        }
        replicas.sort(Comparator.comparingLong(MemoryAgent.Replica::group));
        return replicas;
    }

    /** See {@link GroupLocator#endpoint}. */
    @Nullable
    GroupEndpoint endpoint(GroupRecord group, Set<GroupEndpoint> refused) {
        GroupEndpoint local = registry.endpoint(group.id());
        boolean isUsable = local != null && !refused.contains(local);
        GroupEndpoint remote = isUsable && !isReplaying(group) ? null : linkToVoter(group, refused);
        return remote == null && isUsable ? local : remote;
    }

    /** Returns the open link to the group's leader, or else to another voter; begins to open the links that are missing. */
    private @Nullable GroupEndpoint linkToVoter(GroupRecord group, Set<GroupEndpoint> refused) {
        NodeStatus status = cluster;
        List<String> voters = group.voters();
        GroupEndpoint best = null;
        for (MemberInfo member : status.members()) {
            if (voters.contains(member.id()) && !member.id().equals(status.id())) {
                GroupEndpoint link = relay.linkTo(member.address());
                if (link != null
                        && !refused.contains(link)
                        && (best == null || member.id().equals(group.leader().node()))) {
                    best = link;
                }
            }
        }
        return best;
    }

    /** See {@link GroupLocator#prototype}. */
    @Nullable
    Machine prototype(String kind) {
        Supplier<? extends Machine> supplier = node.kind(kind);
        if (supplier == null || kind.equals(Groups.DEFAULT)) {
            return supplier == null ? null : node.home().context().machine();
        }
        return prototypes
                .computeIfAbsent(kind, name -> createPrototype(name, supplier))
                .orElse(null);
    }

    /** A supplier that fails on this node must not stop the threads that route commands to other nodes. */
    private static Optional<Machine> createPrototype(String kind, Supplier<? extends Machine> supplier) {
        try {
            return Optional.of(supplier.get());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("can't create a state machine of the kind '{}': {}", kind, e.toString());
            return Optional.empty();
        }
    }

    /** Passes a peer frame to its group. The frames of a group that is not here are dropped. */
    void received(byte[] frame, Consumer<String> sender) {
        long group = GroupFrames.groupOf(frame);
        if (group == GroupFrames.BUNDLE) {
            pools.deliverTogether(() -> GroupFrames.unbundle(frame, each -> deliver(each, sender)));
        } else if (group == GroupFrames.RELAY) {
            relay.received(frame);
        } else {
            deliver(frame, sender);
        }
    }

    private void deliver(byte[] frame, Consumer<String> sender) {
        RunningReplica replica = registry.get(GroupFrames.groupOf(frame));
        if (replica != null) {
            replica.gateway().received(frame, sender);
        }
    }

    private final class RelayNetwork implements Relay.Network {
        @Override
        public long clusterId() {
            return cluster.clusterId();
        }

        @Override
        public String address() {
            return node.home().node().address();
        }

        @Override
        public void send(String address, Lane lane, byte[] frame) {
            node.engine().send(address, lane, frame);
        }
    }
}
