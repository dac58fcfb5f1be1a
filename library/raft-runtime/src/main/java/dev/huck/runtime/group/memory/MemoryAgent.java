package dev.huck.runtime.group.memory;

import dev.huck.raft.api.MemorySharing;
import dev.huck.raft.api.MemorySharing.Grant;
import dev.huck.raft.api.MemorySharing.Usage;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.placement.DirectoryClient;
import dev.huck.runtime.machine.ShardingHooks;
import dev.huck.runtime.memory.HeapMonitor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's {@linkplain MemorySharing grants} to its groups in line with the memory that they use, and revokes the grants of
 * absent nodes in the groups that it leads. Writes nothing while the sizes are steady. Used on the thread for groups, unless
 * stated otherwise.
 */
public final class MemoryAgent {
    /**
     * A replica that runs on this node.
     *
     * @param group the id of its group; 0 for the default group
     * @param isServing whether it is a voter that accepts clients
     * @param voters the ids of the nodes whose grants count
     */
    public record Replica(
            long group,
            SharedConnectionContext context,
            StateMachineRunner runner,
            boolean isShard,
            boolean isServing,
            List<String> voters) {}

    /** A replica during one pass. Only an active replica gets a new grant. */
    private record Measured(Replica replica, ReplicaMemory memory, Usage usage, Grant logged, boolean isActive) {}

    private final DirectoryClient directory;
    private final EventThread thread;
    private final @Nullable HeapMonitor heap;
    private final LongSupplier wallNanos;
    private final Supplier<List<Replica>> replicas;
    private final MaxMemoryShares maxMemoryShares = new MaxMemoryShares();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private Map<Long, ReplicaMemory> byGroup = Map.of();
    private volatile List<ReplicaMemory> shards = List.of();

    /**
     * @param heap null if the heap can't be measured
     * @param replicas returns the running replicas in the order of their groups' ids; none while the node is starting
     */
    public MemoryAgent(
            DirectoryClient directory,
            EventThread thread,
            @Nullable HeapMonitor heap,
            LongSupplier wallNanos,
            Supplier<List<Replica>> replicas) {
        this.directory = directory;
        this.thread = thread;
        this.heap = heap;
        this.wallNanos = wallNanos;
        this.replicas = replicas;
    }

    /** Returns the size of the data of this node's shards, as of a moment ago. Thread-safe. */
    public long shardBytes() {
        return shards.stream().mapToLong(shard -> shard.usage().bytes()).sum();
    }

    private void wake() {
        if (isWoken.compareAndSet(false, true)) {
            thread.execute(this::reconcile);
        }
    }

    public void reconcile() {
        isWoken.set(false);
        List<Replica> running = follow(replicas.get());
        if (running.isEmpty()) {
            return;
        }
        String self = directory.cluster().status().id();
        List<Measured> groups = new ArrayList<>();
        for (Replica replica : running) {
            if (replica.group() != 0 || !directory.current().isSharded()) {
                ReplicaMemory memory = Objects.requireNonNull(byGroup.get(replica.group()));
                boolean isActive = replica.isServing() && memory.isCurrentOrCatchUp();
                Usage usage = memory.usage();
                groups.add(
                        new Measured(replica, memory, usage, usage.grants().getOrDefault(self, Grant.NONE), isActive));
            }
        }
        ReplicaMemory home = byGroup.get(0L);
        List<Grant> grants = grants(groups, home == null ? ReplicaMemory.UNMEASURED : home.usage());
        for (int i = 0; i < groups.size(); i++) {
            Measured group = groups.get(i);
            Grant grant = grants.get(i);
            if (group.isActive() && !grant.equals(group.logged())) {
                group.memory().write(self, grant.equals(Grant.NONE) ? null : grant);
            } else if (group.isActive()) {
                revokeAbsentNode(group);
            }
        }
    }

    /** Starts to measure new replicas, and returns those that share memory. */
    private List<Replica> follow(List<Replica> running) {
        List<Replica> sharing = running.stream()
                .filter(replica -> ShardingHooks.memorySharing(replica.context().machine()) != null)
                .toList();
        Map<Long, ReplicaMemory> next = new HashMap<>();
        List<ReplicaMemory> nextShards = new ArrayList<>();
        for (Replica replica : sharing) {
            ReplicaMemory memory = byGroup.get(replica.group());
            if (memory == null || !memory.runner.equals(replica.runner())) {
                memory = new ReplicaMemory(replica.context(), replica.runner(), directory, this::wake);
                memory.start();
            }
            next.put(replica.group(), memory);
            if (replica.isShard()) {
                nextShards.add(memory);
            }
        }
        byGroup = next;
        shards = nextShards;
        return sharing;
    }

    /** @param home the default group, which has the cluster's {@code maxmemory} */
    private List<Grant> grants(List<Measured> groups, Usage home) {
        Map<Long, Long> maxMemory = divideMaxMemory(groups, home);
        if (groups.size() < 2) {
            return groups.stream().map(group -> Grant.NONE).toList();
        }
        long budget =
                groups.stream().mapToLong(group -> group.usage().heapBudget()).reduce(0, Math::max);
        long free = budget
                - groups.stream().mapToLong(group -> group.usage().bytes()).sum();
        List<HeapShares.Claim> claims = groups.stream()
                .map(group -> group.memory().heapClaim(group.usage(), group.logged()))
                .toList();
        long[] reserved = budget == 0 ? new long[groups.size()] : HeapShares.reserve(budget, claims);
        boolean isHeapFull = budget != 0
                && heap != null
                && heap.isFull(groups.stream()
                        .mapToLong(group -> group.replica().runner().appliedIndex())
                        .sum());
        List<Grant> grants = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            Measured group = groups.get(i);
            Grant logged = group.logged();
            long heapLimit = budget == 0 ? 0 : Math.max(1, free + group.usage().bytes());
            // A blocked write fails as soon as its limit shows that it waits in vain.
            long tolerance = Math.max(budget / 64, claims.get(i).awaitedBytes() == 0 ? free / 8 : 0);
            boolean isClose = reserved[i] == logged.reserved() && Math.abs(heapLimit - logged.heapLimit()) <= tolerance;
            Long share = maxMemory.get(group.replica().group());
            grants.add(new Grant(
                    isClose ? logged.heapLimit() : heapLimit,
                    reserved[i],
                    isHeapFull,
                    share == null ? logged.maxMemory() : share,
                    share == null ? logged.evictionSettings() : share == 0 ? "" : home.evictionSettings()));
        }
        return grants;
    }

    /** Returns the limits by group, for the active shards that have received the cluster's settings. */
    private Map<Long, Long> divideMaxMemory(List<Measured> groups, Usage home) {
        if (home.equals(ReplicaMemory.UNMEASURED)) {
            return Map.of();
        }
        String settings = home.evictionSettings();
        List<Measured> active = groups.stream()
                .filter(group -> group.isActive() && group.replica().isShard())
                .toList();
        long now = TimeUnit.NANOSECONDS.toMillis(wallNanos.getAsLong());
        long[] limits = maxMemoryShares.divide(
                home.maxMemory(),
                active.stream()
                        .map(shard -> new MaxMemoryShares.Claim(
                                shard.replica().group(),
                                shard.usage().bytes(),
                                shard.usage().maxMemory() == 0
                                        ? home.maxMemory()
                                        : shard.usage().maxMemory(),
                                shard.logged().evictionSettings().equals(settings)
                                        ? shard.logged().maxMemory()
                                        : 0,
                                // The others must not make room for a shard whose new policy is on its way.
                                shard.usage().canEvict()
                                        || !shard.usage().evictionSettings().equals(settings),
                                shard.usage().oldestAccessMillis() == MemorySharing.NO_ACCESS_TIME
                                        ? MaxMemoryShares.NO_IDLE_TIME
                                        : Math.max(0, now - shard.usage().oldestAccessMillis())))
                        .toList());
        Map<Long, Long> byShard = new HashMap<>();
        for (int i = 0; i < limits.length; i++) {
            if (active.get(i).usage().evictionSettings().equals(settings)) {
                byShard.put(active.get(i).replica().group(), limits[i]);
            }
        }
        return byShard;
    }

    /** A node that is down or has no replica can't raise its grant, and grants again when it returns. */
    private static void revokeAbsentNode(Measured group) {
        SharedConnectionContext context = group.replica().context();
        if (group.usage().grants().isEmpty() || !context.proposer().state().isLeader()) {
            return;
        }
        List<String> responsive = context.cluster().status().members().stream()
                .filter(member -> !context.cluster().isUnresponsive(member.storeId()))
                .map(MemberInfo::id)
                .toList();
        group.usage().grants().keySet().stream()
                .filter(node ->
                        !responsive.contains(node) || !group.replica().voters().contains(node))
                .findFirst()
                .ifPresent(node -> group.memory().write(node, null));
    }
}
