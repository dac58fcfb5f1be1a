package dev.huck.runtime.shard;

import dev.huck.common.HashSlot;
import dev.huck.common.HostPort;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.group.directory.ClusterPorts;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.group.routing.CommandGate;
import dev.huck.runtime.group.routing.GroupLocator;
import dev.huck.runtime.group.routing.GroupRoute;
import dev.huck.runtime.group.routing.RouteContext;
import dev.huck.runtime.group.routing.RoutedCommand;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One client's routes to the shards and to the default group. Guarded by the router's lock. */
public final class ShardRoutes {
    public final RouteContext context;
    public final GroupRoute home;
    public final CommandGate gate;
    final boolean isClusterPort;

    private final GroupLocator locator;
    private final Map<Integer, GroupRoute> routes = new ConcurrentSkipListMap<>();
    private final Runnable onAnswered = this::answered;
    private @Nullable RedisClusterNode clusterNode;
    private int unanswered;

    /** The route of all unanswered commands; null if they have several. */
    private @Nullable GroupRoute onlyRoute;

    private long splitWrites;
    private @Nullable Runnable whenAnswered;

    public ShardRoutes(RouteContext context, GroupRoute home, CommandGate gate) {
        this.context = context;
        this.home = home;
        this.gate = gate;
        this.isClusterPort = context.home().isOnClusterPort();
        this.locator = context.locator();
    }

    public int count() {
        return locator.shardCount();
    }

    public GroupRoute route(int shard) {
        GroupRoute route = routes.get(shard);
        if (route == null) {
            route = GroupRoute.toShard(context, shard);
            routes.put(shard, route);
        }
        return route;
    }

    /** Returns the route for a slot, or for a command without keys. */
    GroupRoute routeOf(int slot) {
        return route(shardOf(slot));
    }

    int shardOf(int slot) {
        return slot >= 0
                ? HashSlot.shardOf(slot, count())
                : covered().stream().findFirst().orElse(0);
    }

    /** Returns the routes that the client has used. Thread-safe. */
    public Collection<GroupRoute> used() {
        return routes.values();
    }

    List<Integer> all() {
        return IntStream.range(0, count()).boxed().toList();
    }

    /** Returns the Redis Cluster node that the client's port appears as; null for the usual port. */
    @Nullable
    RedisClusterNode clusterNode() {
        if (clusterNode == null && isClusterPort) {
            clusterNode = context.home().clusterNode();
        }
        return clusterNode;
    }

    /** Whether the client's port stands for one shard. */
    boolean isShardPort() {
        return clusterNode() != null;
    }

    /** Returns the shards that a command without keys covers. A cluster client sends such a command to every master. */
    List<Integer> covered() {
        RedisClusterNode node = clusterNode();
        return node == null ? all() : List.of(node.shard());
    }

    /**
     * Returns the error that sends a cluster client to the slot's leader; null if this port serves the slot. A node whose replica
     * knows better than the directory serves the client itself. So clients are neither sent to a leader that has just failed,
     * nor back and forth while the directory lags.
     *
     * @param acceptsReplica whether the command is a read of a client that has sent {@code READONLY}
     */
    @Nullable
    String redirect(int slot, boolean acceptsReplica) {
        RedisClusterNode node = slot < 0 ? null : clusterNode();
        if (node == null) {
            return null;
        }
        int shard = HashSlot.shardOf(slot, count());
        GroupDirectory directory = locator.directory();
        GroupRecord group = directory.shard(shard);
        if (group == null
                || (node.shard() == shard && acceptsReplica)
                || (node.shard() == shard && group.leader().node().equals(node.member()))) {
            return null;
        }
        if (node.shard() == shard && locator.isLeaderNew(group)) {
            return null;
        }
        NodeStatus replica = locator.replicaStatus(group.name());
        ClusterPorts ports = directory.shards().portsOf(group.leader().node());
        return locator.cluster().members().stream()
                .filter(member -> member.id().equals(group.leader().node()))
                .filter(leader -> replica == null || replica.leader().equals(Optional.of(leader.address())))
                .findAny()
                .flatMap(leader -> HostPort.parse(leader.address()))
                .map(at -> "MOVED " + slot + " " + at.host() + ":" + ports.portOf(shard, count(), at.port()))
                .orElse(null);
    }

    /** Sends a command for which {@link #afterEarlierCommands} waits. */
    public void send(GroupRoute route, RoutedCommand request) {
        onlyRoute = unanswered++ == 0 || route.equals(onlyRoute) ? route : null;
        request.afterAnswer(onAnswered);
        route.add(request);
    }

    private void answered() {
        Runnable waiting = --unanswered == 0 ? whenAnswered : null;
        if (waiting != null) {
            whenAnswered = null;
            gate.open(waiting);
        }
    }

    /** Sends a command of the router, which needs no permission and whose reply is discarded. */
    void sendUnseen(GroupRoute route, RoutedCommand request, Command command) {
        send(route, request.asOwner().part(command, ignored -> {}));
    }

    /** Runs a task, before any later command, once the shards have answered all earlier commands. */
    public void afterEarlierCommands(Runnable task) {
        if (unanswered == 0) {
            task.run();
        } else {
            gate.close();
            whenAnswered = task;
        }
    }

    /**
     * Runs a task that sends a command once that can't overtake an earlier command. A route keeps the order of its own commands.
     *
     * @param route null for a command that goes to several shards
     */
    void inOrder(@Nullable GroupRoute route, Runnable task) {
        if ((route != null && route.equals(onlyRoute)) || locator.relaxesShards()) {
            task.run();
        } else {
            afterEarlierCommands(task);
        }
    }

    List<GroupRoute> routes(List<Integer> shards) {
        return shards.stream().map(this::route).toList();
    }

    /** Returns the routes to the default group and to the shards. */
    List<GroupRoute> withHome(List<Integer> shards) {
        return Stream.concat(Stream.of(home), routes(shards).stream()).toList();
    }

    /** Returns the tag for the parts of a write; null for a single part. */
    @Nullable
    PartTag newPartTag(RoutedCommand request, int parts) {
        NodeStatus cluster = locator.cluster();
        if (parts < 2) {
            return null;
        }
        // The id is derived, so that a simulation repeats it.
        long id = cluster.storeId();
        for (long each : new long[] {context.home().replies().number, ++splitWrites, request.since()}) {
            id = new SplittableRandom(id).nextLong() + each;
        }
        return new PartTag(id, parts);
    }

    /** Sends each group its part of a command, and passes on the replies, in the same order, once all have arrived. */
    void gather(
            RoutedCommand request,
            List<GroupRoute> groups,
            IntFunction<Command> parts,
            Consumer<List<RecordedOutput>> then) {
        Map<Integer, RecordedOutput> replies = new TreeMap<>();
        if (groups.isEmpty()) {
            then.accept(List.of());
        }
        for (int i = 0; i < groups.size(); i++) {
            int number = i;
            send(groups.get(i), request.part(parts.apply(i), reply -> {
                replies.put(number, reply);
                if (replies.size() == groups.size()) {
                    then.accept(List.copyOf(replies.values()));
                }
            }));
        }
    }
}
