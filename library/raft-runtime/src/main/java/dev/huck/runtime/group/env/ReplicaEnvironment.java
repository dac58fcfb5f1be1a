package dev.huck.runtime.group.env;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.VersionLimit;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.FoundingTime;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.env.TableStoreFolder;
import dev.huck.runtime.process.ProcessResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The environment of a replica: its own folder, and shares of its node's threads and transport. */
public final class ReplicaEnvironment implements NodeEnvironment {
    /** A replica's flow-control windows and log cache are this much smaller than those of the default group. */
    private static final int LIMIT_DIVISOR = 8;

    private static final int CACHE_DIVISOR = 32;

    private final NodeEnvironment node;
    private final NodeEnvironment folder;
    private final ReplicaIdentity identity;
    private final SharedThreadPools pools;
    private final ReplicaTransport transport;
    private final Supplier<NodeStatus> cluster;
    private final Supplier<String> clusterSchema;
    private final Duration formerLease;
    private final FoundingTime foundingTime;
    private final List<SharedEventThread> threads = new ArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean isClosed;

    /**
     * @param node the resources of the replica's node
     * @param folder from {@link NodeEnvironment#openReplicaFolder}; closed with this environment
     * @param cluster returns the default group's status
     * @param clusterSchema returns the schema that the default group has recorded
     * @param formerLease see {@link #formerLease}
     * @param formerTime see {@link FoundingTime#former}
     */
    public ReplicaEnvironment(
            ProcessResources node,
            NodeEnvironment folder,
            ReplicaIdentity identity,
            SharedThreadPools pools,
            Supplier<NodeStatus> cluster,
            Supplier<String> clusterSchema,
            Duration formerLease,
            long formerTime) {
        this.foundingTime = new FoundingTime(
                node.clock().isKnown()
                        ? node.clock().agreedNanos()
                        : node.environment().wallNanos(),
                formerTime);
        this.formerLease = formerLease;
        this.node = node.environment();
        this.cluster = cluster;
        this.clusterSchema = clusterSchema;
        this.folder = folder;
        this.identity = identity;
        this.pools = pools;
        this.transport = new ReplicaTransport(node.transport(), identity.groupId());
    }

    @Override
    public ReplicaIdentity replica() {
        return identity;
    }

    @Override
    public @Nullable String addressOf(String nodeId) {
        return cluster.get().members().stream()
                .filter(member -> member.id().equals(nodeId))
                .map(MemberInfo::address)
                .findAny()
                .orElse(null);
    }

    /** The default group's members record their versions of the default kind, and of no other. */
    @Override
    public VersionLimit versionLimit() {
        ConfigurationInfo inUse = cluster.get().configuration();
        return new VersionLimit(
                inUse.protocol(), identity.kind().equals(Groups.DEFAULT) ? inUse.machine() : VersionLimit.UNLIMITED);
    }

    @Override
    public Duration formerLease() {
        return formerLease;
    }

    @Override
    public FoundingTime foundingTime() {
        return foundingTime;
    }

    @Override
    public @Nullable String clusterSchema() {
        return identity.kind().equals(Groups.DEFAULT) ? clusterSchema.get() : null;
    }

    @Override
    public long nanoTime() {
        return node.nanoTime();
    }

    @Override
    public long wallNanos() {
        return node.wallNanos();
    }

    @Override
    public String bootId() {
        return node.bootId();
    }

    @Override
    public RandomGenerator random() {
        return folder.random();
    }

    /** The windows of all groups share the transport's lanes to a peer, and their caches share the heap. */
    @Override
    public ConsensusLimits limits() {
        ConsensusLimits whole = node.limits();
        long least = Math.min(whole.windowBytes(), whole.appendBytes());
        return new ConsensusLimits(
                whole.appendBytes(),
                Math.max(least, whole.windowBytes() / LIMIT_DIVISOR),
                whole.windowMessages(),
                whole.cacheBytes() / CACHE_DIVISOR,
                Math.max(Math.min(least, whole.applyBytes()), whole.applyBytes() / LIMIT_DIVISOR),
                whole.budgetBytes(),
                whole.snapshotEveryBytes(),
                whole.logTailBytes(),
                whole.chunkBytes());
    }

    @Override
    public long memoryBudget(long wanted) {
        return node.memoryBudget(wanted);
    }

    @Override
    public synchronized EventThread newThread(String name) {
        SharedEventThread thread = pools.acquire(name, identity.group());
        threads.add(thread);
        if (name.equals("loop")) {
            transport.bundleOn(thread.pooled());
        }
        if (isClosed) {
            thread.close();
        }
        return thread;
    }

    @Override
    public Disk disk() {
        return folder.disk();
    }

    @Override
    public Path stateFolder() throws IOException {
        return folder.stateFolder();
    }

    @Override
    public @Nullable TableStoreFolder tableStore() throws IOException {
        return folder.tableStore();
    }

    @Override
    public LogStore openLog(Durability durability) throws IOException {
        LogStore log = folder.openLog(durability);
        log.minimizeUnusedSpace();
        return log;
    }

    @Override
    public String setLogAside(boolean again) throws IOException {
        return folder.setLogAside(again);
    }

    @Override
    public boolean isLogVolatile() {
        return folder.isLogVolatile();
    }

    @Override
    public Transport openTransport() {
        return transport;
    }

    /** Does not wait for the threads, because other replicas need the caller's thread; see {@link #ended}. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        threads.forEach(SharedEventThread::close);
        folder.close();
        var unused = CompletableFuture.allOf(
                        threads.stream().map(SharedEventThread::ended).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> ended.complete(null));
    }

    /** Returns a stage that completes when this environment is closed, and no task of the replica runs any more. */
    public CompletionStage<Void> ended() {
        return ended;
    }
}
