package dev.huck.runtime.group;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.GroupEvent;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemorySharing;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ProblemEvent;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.runtime.apply.StateMachineStartup;
import dev.huck.runtime.connection.ClientChannels;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.connection.RouterFactory;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.group.connection.GroupEndpoint;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.group.env.GroupFrames;
import dev.huck.runtime.group.placement.NodeRegistration;
import dev.huck.runtime.group.routing.CoarseTimer;
import dev.huck.runtime.group.routing.GroupLocator;
import dev.huck.runtime.health.GroupEventLog;
import dev.huck.runtime.health.HealthPoller;
import dev.huck.runtime.machine.ShardingHooks;
import dev.huck.runtime.shard.ShardSetup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a node to its groups: to their frames, their clients and their end. A node that has only the default group starts
 * only the poller of the cluster's health here. Thread-safe.
 */
public final class GroupHost implements GroupContext, RouterFactory, GroupLocator {
    private final Groups groups = new ClusterGroups(this);
    private final AtomicLong version = new AtomicLong();
    private final CoarseTimer replyTimer = new CoarseTimer(this::schedule);
    private final GroupEventLog events = new GroupEventLog();
    private final MovedReplicas movedReplicas = new MovedReplicas();
    private volatile @Nullable GroupNode node;
    private volatile @Nullable GroupRuntime runtime;
    private volatile @Nullable GroupMonitor monitor;
    private volatile List<String> folders = List.of();
    private volatile @Nullable HealthPoller poller;
    private volatile boolean isStopped;
    private long startedAt;

    /**
     * Connects this host to its node, before the node accepts clients.
     *
     * @throws IOException if the folders of the replicas can't be listed
     */
    public synchronized void attach(GroupNode attached) throws IOException {
        ShardSetup.check(
                attached.options(),
                attached.home().context().machine(),
                attached.engine().maxReplicasPerNode());
        folders = attached.environment().replicaFolders();
        node = attached;
        startedAt = attached.environment().nanoTime();
        attached.resources().replay().add(this::haveReplicasReplayed);
        GroupMonitor created = new GroupMonitor(this, attached, folders);
        attached.resources().metrics().setGroupFigures(created::figures);
        monitor = created;
    }

    /** Starts the node's replicas, once the default group runs. */
    public void start() {
        RunningReplica home = node().home();
        HealthPoller polling = startPoller();
        if (polling != null) {
            polling.start();
            if (node().options().holdVersion()) {
                polling.pollIfDue(); // The operator looks for the hold right after the start.
            }
        }
        if (runtime == null && ShardingHooks.memorySharing(home.context().machine()) != null) {
            // The backup of one of several groups has grants, which the runtime revokes. The runtime replaces this
            // listener.
            home.runner().onApplied(() -> {
                MemorySharing sharing = runtime == null
                        ? ShardingHooks.memorySharing(home.context().machine())
                        : null;
                if (sharing != null && sharing.hasGrants()) {
                    directoryChanged();
                }
            });
        }
        home.runner().directory().onChange(this::directoryChanged);
        if (!folders.isEmpty()
                || directory().isInUse()
                || !directory().nodes().isEmpty()
                || isSharded()
                || NodeRegistration.isNeeded(node().options())) {
            directoryChanged();
        }
    }

    private boolean haveReplicasReplayed() {
        GroupRuntime running = runtime;
        return folders.isEmpty() || (running != null && running.supervisor.haveReplicasReplayed());
    }

    private void directoryChanged() {
        version.incrementAndGet();
        GroupNode started = node;
        if (started != null && started.options().clusterPort() != 0) {
            movedReplicas.update(directory(), started.environment().nanoTime());
        }
        GroupRuntime running = startRuntime();
        if (running != null) {
            running.supervisor.wake();
        }
        HealthPoller polling = directory().groups().isEmpty() ? null : startPoller();
        if (polling != null) {
            polling.pollIfDue();
        }
    }

    /** Returns the poller, and starts it if necessary; null if the node is starting, or is stopping without one. */
    private @Nullable HealthPoller startPoller() {
        HealthPoller running = poller;
        return running == null ? createPoller() : running;
    }

    private synchronized @Nullable HealthPoller createPoller() {
        GroupNode started = node;
        if (poller == null && started != null && !isStopped) {
            HealthPoller created = new HealthPoller(
                    new PolledNode(this, started, events, startedAt),
                    started.environment().newThread("health"),
                    started.environment().wallNanos());
            started.home().stopped().whenComplete((done, failure) -> created.close());
            poller = created;
        }
        return poller;
    }

    @Override
    public ClusterHealthSource health() {
        HealthPoller running = startPoller();
        return running == null ? ClusterHealthSource.NONE : running;
    }

    /** Ends the polls and the answers to polls. A failed node may wait long for its disk, and must count as down meanwhile. */
    public void onNodeFailed() {
        HealthPoller running = poller;
        if (running != null) {
            running.close();
        }
    }

    /** See {@link HealthPoller#last}. */
    public @Nullable ClusterHealth latestHealth() {
        HealthPoller running = poller;
        return running == null ? null : running.last();
    }

    /** See {@link dev.huck.raft.api.Node#pastGroupEvents}. */
    public List<GroupEvent> pastEvents() {
        return events.events();
    }

    /** See {@link dev.huck.raft.api.Node#pastProblemEvents}. */
    public List<ProblemEvent> pastProblemEvents() {
        return events.problemEvents();
    }

    boolean isStopping() {
        return isStopped;
    }

    /** Returns this node's replicas by the id of their group. */
    Map<Long, RunningReplica> runningReplicas() {
        GroupRuntime running = runtime;
        return running == null ? Map.of() : running.registry.byId();
    }

    /** Returns the runtime, and starts it if necessary; null if the node is starting, or has stopped without one. */
    private synchronized @Nullable GroupRuntime startRuntime() {
        GroupNode started = node;
        if (runtime == null && started != null && !isStopped) {
            GroupRuntime created = new GroupRuntime(started, groups, version::incrementAndGet);
            created.thread.execute(() -> created.supervisor.start(folders));
            runtime = created;
        }
        return runtime;
    }

    /** @throws HuckException if the node is starting or has stopped */
    GroupRuntime runtime() {
        GroupRuntime running = runtime;
        running = running == null ? startRuntime() : running;
        if (running == null) {
            throw new HuckException.Stopped("ERR the node has stopped");
        }
        return running;
    }

    /** @throws HuckException if the node is starting */
    GroupNode node() {
        GroupNode started = node;
        if (started == null) {
            throw new HuckException.Busy(StateMachineStartup.STARTING_ERROR);
        }
        return started;
    }

    /** Returns this node's replica of a group; null if none runs. */
    public @Nullable RunningReplica replica(String group) {
        GroupRuntime running = runtime;
        return running == null ? null : running.registry.get(group);
    }

    /** Returns why replicas of this node could not be started, by the name of their group. */
    public Map<String, String> problems() {
        GroupRuntime running = runtime;
        return running == null ? Map.of() : running.supervisor.problems();
    }

    boolean isDirectoryCurrent() {
        GroupRuntime running = runtime;
        return running != null && running.supervisor.isDirectoryCurrent();
    }

    /** Returns the monitor of this node's replicas; null in a cluster with one group. */
    public @Nullable GroupMonitor monitor() {
        return directory().groups().isEmpty() ? null : monitor;
    }

    @Override
    public Health complete(List<Health.Check> own) {
        GroupMonitor attached = monitor;
        return attached == null ? new Health(own) : attached.complete(own);
    }

    @Override
    public Map<String, String> info() {
        GroupMonitor attached = monitor;
        return attached == null ? Map.of() : attached.info();
    }

    /** Whether {@link #stop} has anything to do. Once this method has returned false, no replica will start. */
    public synchronized boolean beginStopping() {
        isStopped = true;
        return runtime != null;
    }

    /**
     * Stops the replicas, after {@link #beginStopping} has returned true.
     *
     * @param isGraceful whether their clients and leaderships first move to other nodes
     * @return a stage that completes when they have stopped
     */
    public CompletionStage<Void> stop(boolean isGraceful) {
        GroupRuntime running = runtime();
        running.admin.stop();
        if (!isGraceful) {
            running.relay.close();
        }
        return running.supervisor.stop(isGraceful);
    }

    // ---- peers

    /** Whether a peer frame is for {@link #received}, and not for the default group. */
    public static boolean isForGroups(byte[] frame) {
        return GroupFrames.groupOf(frame) != 0;
    }

    /** Handles a frame of another group, of the relay or of the poller; see {@link Gateway#received(byte[], Consumer)}. */
    public void received(byte[] frame, Consumer<String> sender) {
        GroupRuntime running = runtime;
        if (GroupFrames.groupOf(frame) == GroupFrames.HEALTH) {
            HealthPoller polling = startPoller();
            if (polling != null) {
                polling.received(frame);
            }
        } else if (running != null) {
            running.received(frame, sender);
        }
    }

    /** See {@link Gateway#unreachable}. */
    public void unreachable(String address) {
        GroupRuntime running = runtime;
        if (running != null) {
            running.relay.unreachable(address);
            running.registry.all().forEach(replica -> replica.gateway().unreachable(address));
        }
    }

    // ---- for the default group's server

    @Override
    public Groups groups() {
        return groups;
    }

    @Override
    public ClientChannels openRouter(ClientSession session, String group) {
        return new ConnectionRouter(session, this, group);
    }

    @Override
    public boolean isOnGroupThread() {
        GroupRuntime running = runtime;
        HealthPoller polling = poller;
        return (polling != null && polling.isOnThread())
                || (running != null
                        && (running.thread.isCurrent() || running.relay.isCurrent() || running.pools.isCurrent()));
    }

    /** The groups of a removed node would each be left with one replica less. */
    @Override
    public @Nullable String refusal(MembershipChange change) {
        GroupDirectory directory = directory();
        for (MembershipChange.Step step : change.steps()) {
            if (step.kind() != MembershipChange.Kind.REMOVE
                    || directory.groups().isEmpty()) {
                continue;
            }
            for (MemberInfo member : node().home().node().status().members()) {
                int replicas = directory.groupsOn(member.id()).size();
                if (replicas > 0
                        && (member.id().equals(step.member())
                                || member.address().equals(step.member()))) {
                    return "ERR node " + member.id() + " has replicas of " + replicas + " groups: run RAFT GROUP DRAIN "
                            + member.id() + " first, which also works while the node is down";
                }
            }
        }
        return null;
    }

    @Override
    public void onUsersChanged() {
        GroupRuntime running = runtime;
        if (running != null) {
            running.registry
                    .all()
                    .forEach(replica ->
                            replica.runner().execute(replica.context().connections()::recheckPermissions));
        }
    }

    // ---- for sessions

    @Override
    public GroupDirectory directory() {
        GroupNode started = node;
        return started == null
                ? GroupDirectory.EMPTY
                : started.home().runner().directory().get();
    }

    @Override
    public NodeStatus cluster() {
        return runtime().cluster();
    }

    @Override
    public @Nullable NodeStatus replicaStatus(String group) {
        RunningReplica running = replica(group);
        return running == null ? null : running.node().status();
    }

    @Override
    public CompletionStage<Void> awaitSharedState() {
        return runtime().admin.awaitSharedState();
    }

    @Override
    public long shardBytes() {
        return runtime().memory.shardBytes();
    }

    @Override
    public boolean relaxesShards() {
        GroupNode started = node;
        return started != null && started.options().relaxedShards();
    }

    /** Until the directory has the number, it is taken from the node's options. */
    @Override
    public int shardCount() {
        GroupNode started = node;
        int recorded = directory().shards().count();
        return recorded > 0 || started == null ? recorded : started.options().shards();
    }

    @Override
    public boolean isSharded() {
        return shardCount() > 0;
    }

    @Override
    public @Nullable RedisClusterNode clusterNodeAt(int clusterPortIndex) {
        int shards = clusterPortIndex < 0 ? 0 : shardCount();
        if (shards == 0 || runtime == null) {
            return null;
        }
        return new RedisClusterNode(cluster().id(), clusterPortIndex % shards);
    }

    @Override
    public @Nullable Machine machineOfShard(int shard) {
        RunningReplica replica = replica(ShardTable.groupOf(shard));
        return replica == null ? null : replica.context().machine();
    }

    @Override
    public boolean isLeaderNew(GroupRecord shard) {
        return movedReplicas.isRecent(
                shard.id(), shard.leader().node(), node().environment().nanoTime());
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public @Nullable GroupEndpoint endpoint(GroupRecord group, Set<GroupEndpoint> refused) {
        GroupRuntime running = runtime;
        return running == null ? null : running.endpoint(group, refused);
    }

    @Override
    public @Nullable Machine prototype(String kind) {
        GroupRuntime running = runtime;
        return running == null ? null : running.prototype(kind);
    }

    @Override
    public List<CommandSpec> commandsOfOtherKinds() {
        return node().options().kinds().keySet().stream()
                .map(this::prototype)
                .filter(Objects::nonNull)
                .flatMap(machine -> machine.commands().specs().stream())
                .toList();
    }

    @Override
    public long waitNanos() {
        Options options = node().options();
        return Math.max(
                options.leaderPatience().toNanos(), options.electionTimeoutMin().toNanos());
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        GroupRuntime running = startRuntime();
        if (running != null) {
            running.thread.schedule(delayNanos, task);
        }
    }

    @Override
    public CoarseTimer replyTimer() {
        return replyTimer;
    }
}
