package dev.huck.runtime.node;

import dev.huck.common.DeadlockCheckedFuture;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.GroupEvent;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ProblemEvent;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.admin.MemberReport;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.command.MembershipStepSyntax;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.group.GroupEngine;
import dev.huck.runtime.group.GroupHost;
import dev.huck.runtime.group.GroupMonitor;
import dev.huck.runtime.group.GroupNode;
import dev.huck.runtime.group.ReplicaSetup;
import dev.huck.runtime.group.RunningReplica;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.health.ReadinessCheck;
import dev.huck.runtime.logging.AuditLog;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.memory.EmergencyHeapReserve;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.process.Slf4jProviderCheck;
import dev.huck.runtime.process.VersionHold;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a node's API and failure handling that is the same for every engine. An engine's subclass starts and
 * stops the node.
 */
public abstract class AbstractNode implements Node, Gateway {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private static final String OUT_OF_MEMORY_ADVICE = ". Give it a larger heap (-Xmx). If one command fills every heap"
            + " again at each start, see 'Drop a command that does not end' in the manual";

    /** How long a node that has run out of memory may take to stop cleanly. */
    private static final long OUT_OF_MEMORY_STOP_TIMEOUT_NANOS = 10_000_000_000L;

    private static final long OUT_OF_MEMORY_PAUSE_NANOS = 1_000_000_000L;

    private static final String REPLICA_STOPPED = "ERR this node's replica of the group has stopped";

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** Allocated in advance, because the heap may be full when this exception is needed. */
    private final HuckException noMemory = new HuckException.StorageFailed(
            "ERR the node stopped: out of memory, with too little left to stop in order" + OUT_OF_MEMORY_ADVICE,
            new OutOfMemoryError());

    @SuppressWarnings("this-escape") // the tasks open clients only once the node runs
    private final LeaderTasks leaderTasks = new LeaderTasks(this::clients);

    private volatile boolean isAborted;
    /** Guards the following fields. Unlike a future, a monitor allocates no memory for waiting and notifying. */
    private final Object stopLock = new Object();

    private @Nullable Throwable failure;
    private boolean isOutOfMemory;
    private long giveUpAt;
    private boolean hasStopped;
    private @Nullable HuckException outcome;

    /** The node's other groups. A replica of such a group never starts its own instance. */
    private final GroupHost groupHost = new GroupHost();

    private final ProcessResources host;
    private final ClientServingComponents clients;

    /** The steps with which an engine opens a node. */
    protected interface Opener {
        AbstractNode open(ProductionEnvironment environment) throws IOException;
    }

    /** Locks the directory that the options name, and opens a node with real threads, clocks and files in it. */
    protected static Node openInProduction(Options options, Opener opener) {
        Slf4jProviderCheck.check(LoggerFactory.getILoggerFactory(), System.err);
        CompletableFuture<AbstractNode> opened = new CompletableFuture<>();
        ProductionEnvironment environment = new ProductionEnvironment(options, failureHandler(opened));
        try {
            AbstractNode node = opener.open(environment);
            opened.complete(node);
            return node;
        } catch (IOException e) {
            throw IoErrors.storageFailed(e);
        } finally {
            if (!opened.isDone()) {
                environment.close();
            }
        }
    }

    /**
     * Creates the parts that serve clients. They begin when the subclass opens the state machine.
     *
     * @param replica the setup of a replica of another group; null for a node with its default group
     */
    @SuppressWarnings("this-escape") // no client reaches the node before the subclass opens the state machine
    protected AbstractNode(
            EngineResources resources,
            SnapshotStore snapshots,
            @Nullable ReplicaSetup replica,
            String nodeId,
            long storeId) {
        this.host = resources.newHost(replica);
        this.clients = new ClientServingComponents(
                host, resources.machines(), snapshots, this::shutdown, replica == null ? groupHost : replica.group());
        clients.acceptClientsWhileLoading(this, nodeId, storeId);
    }

    /** Returns the host of the node's other groups. */
    protected final GroupHost groupHost() {
        return groupHost;
    }

    /**
     * Lets the node have other groups. Call before it accepts clients, and call {@link #startGroups} once it runs.
     *
     * @param machine creates the default group's state machine
     * @throws IOException if the folders of the replicas can't be listed
     */
    protected final void attachGroups(GroupEngine engine, Supplier<? extends Machine> machine) throws IOException {
        groupHost.attach(new GroupNode(host(), engine, asReplica(), machine, this::fail, this::replicaOpened));
    }

    /** Starts the node's other groups, and the leader tasks that its options declare. */
    protected final void startGroups() {
        groupHost.start();
        leaderTasks.addDeclared(host().options(), Groups.DEFAULT, Groups.DEFAULT, leaderTasks, () -> true);
    }

    private void replicaOpened(ReplicaIdentity identity, RunningReplica replica, BooleanSupplier isServing) {
        LeaderTasks leadership = ((AbstractNode) replica.node()).leaderTasks;
        leaderTasks.addDeclared(host().options(), identity.kind(), identity.group(), leadership, isServing);
    }

    /**
     * Stops the node's other groups, and then runs a task; at once if there are none.
     *
     * @param isGraceful whether their clients and leaderships first move to other nodes
     */
    protected final void stopGroups(boolean isGraceful, Runnable then) {
        if (groupHost.beginStopping()) {
            groupHost.stop(isGraceful).whenComplete((done, failure) -> then.run());
        } else {
            then.run();
        }
    }

    /** Returns this node as the replica of its group. */
    public final RunningReplica asReplica() {
        return new ReplicaView();
    }

    /** Whether this node has applied a state that knows the versions and the schema that it offers. For tests. */
    public final boolean isProgramAnnounced() {
        NodeStatus status = status();
        VersionRange own = clients().runner().versions();
        int offered = Math.min(own.newest(), host().environment().versionLimit().machine());
        ReplicaIdentity replica = host().environment().replica();
        VersionHold hold = host().hold();
        boolean isHeld = hold.holds(replica) && !hold.isUndecided(replica);
        return clients().runner().persistence().isSchemaAnnounced()
                && status.members().stream()
                        .anyMatch(member -> member.storeId() == status.storeId()
                                && ((member.machine().oldest() == own.oldest()
                                                && member.machine().newest() >= offered
                                                && member.machine().newest() <= own.newest())
                                        || isHeld));
    }

    @Override
    public Groups groups() {
        return new AuditedGroups(clients().context().group().groups());
    }

    protected final ProcessResources host() {
        return host;
    }

    protected final ClientServingComponents clients() {
        return clients;
    }

    /** Loads the state machine. */
    protected final ReplicatedMachine openMachine(Replicator replicator, ClusterAdmin cluster, EngineTraits traits) {
        return clients.open(replicator, cluster, traits);
    }

    /** Whether clients can connect, but {@link #startClients} has not been called yet. Thread-safe. */
    protected final boolean isStarting() {
        return clients.isStarting();
    }

    /** Starts serving all commands, once the engine exists. */
    protected final void startClients() {
        clients.start(this);
    }

    /** Returns the engine's cluster. Not called while the node is starting. */
    protected abstract ClusterAdmin cluster();

    /** Whether this node leads its group. Not called while the node is starting. */
    protected abstract boolean isLeader();

    private ClusterAdmin currentCluster() {
        NodeStatus starting = clients().startupStatus();
        return starting == null ? cluster() : new StartingClusterAdmin(starting);
    }

    /**
     * Starts a graceful shutdown: transfers leadership, finishes the commands in progress, and stops. Does not wait for
     * the end.
     *
     * @return {@link #closed()}
     */
    public final CompletionStage<Void> shutdown() {
        clients.runWhenStarted(this::stopGracefully);
        return closed;
    }

    /** Does the work of {@link #shutdown} in a node that has started. Any thread may call it, any number of times. */
    protected abstract void stopGracefully();

    /**
     * Stops the node at once after a failure, without acknowledging anything more. Any thread may call this method, any
     * number of times; it does not wait for the end.
     */
    protected abstract void abort(Throwable cause);

    /**
     * Returns the address that the node advertises to other nodes. Rejects a wildcard address, at which the node can
     * listen but can't be reached, and an address that is too long for peer messages.
     */
    protected static String advertisedAddress(Options options, Transport transport) {
        String address = options.advertise().orElse(transport.address());
        if (address.length() > Member.MAX_ADDRESS_LENGTH) {
            throw new HuckException.StartFailed(
                    "ERR an address of more than " + Member.MAX_ADDRESS_LENGTH
                            + " characters is refused by other nodes: choose a shorter --advertise",
                    null);
        }
        if (address.startsWith("0.0.0.0:") || address.startsWith("[::]:")) {
            throw new HuckException.StartFailed(
                    "ERR other nodes can't connect to " + address
                            + ": set --advertise to the address at which they reach this node",
                    null);
        }
        return address;
    }

    // ---- methods for the transport

    @Override
    public Client client(String remote) {
        return new LocalClient(clients().context(), clients().runner(), remote);
    }

    @Override
    public int disconnectClientsOf(String user) {
        return clients().context().connections().disconnectInProcess(user);
    }

    @Override
    public Session connected(ClientConnection connection) {
        return new ClientSession(connection, clients().context(), clients().runner());
    }

    /** Returns a random id. Ids stay below 2^53, so that JavaScript and Lua represent them exactly. */
    @Override
    public long firstClientId() {
        return ThreadLocalRandom.current().nextLong(1, 1L << 52);
    }

    @Override
    public Node node() {
        return this;
    }

    @Override
    public boolean leads() {
        return !isStarting() && (isLeader() || groupHost.isSharded());
    }

    @Override
    public boolean isMasterAt(int clusterPortIndex) {
        RedisClusterNode own = groupHost.clusterNodeAt(clusterPortIndex);
        return own == null ? leads() : own.isMaster(groupHost.directory());
    }

    @Override
    public boolean may(String remote, String user, String password, Command command) {
        return clients().isPermitted(remote, user, password, command);
    }

    // ---- methods for the application

    @Override
    public Client client() {
        return clients().client();
    }

    @Override
    public Runnable listen(String channel, Node.MessageListener listener) {
        return clients().listen(channel, listener);
    }

    @Override
    public Runnable whileLeader(LeaderTask task) {
        return leaderTasks.add(task);
    }

    @Override
    public NodeStatus status() {
        return currentCluster().status();
    }

    @Override
    public Map<String, Long> metrics() {
        ClusterAdmin current = currentCluster();
        return host().metrics(current.status(), current.engineStatus().metrics());
    }

    @Override
    public List<Metric> measurements() {
        List<Metric> metrics = new ArrayList<>(MetricsCatalog.read(
                host(), currentCluster(), clients().context().counters(), health()));
        GroupMonitor monitor = groupHost.monitor();
        ClusterHealth health = groupHost.latestHealth();
        metrics.addAll(GroupMetricsCatalog.readProblems(health, status().id()));
        metrics.addAll(GroupMetricsCatalog.readVersions(health == null ? VersionStatus.UNKNOWN : health.versions()));
        if (monitor != null) {
            metrics.addAll(GroupMetricsCatalog.read(monitor));
        }
        if (monitor != null || health != null) {
            metrics.addAll(GroupMetricsCatalog.read(health));
        }
        return List.copyOf(metrics);
    }

    @Override
    public CompletionStage<List<Metric>> machineMeasurements() {
        CompletionStage<List<Metric>> own = clients().machineMeasurements();
        GroupMonitor monitor = groupHost.monitor();
        return monitor == null ? own : GroupMetricsCatalog.readMachines(monitor, own);
    }

    @Override
    public Health health() {
        List<Health.Check> checks = new ArrayList<>(
                ReadinessCheck.of(currentCluster(), clients().runner()).checks());
        ReadinessCheck.checkData(clients().context().machine()).ifPresent(checks::add);
        clients().checkBackups().ifPresent(checks::add);
        return groupHost.complete(checks);
    }

    @Override
    public CompletionStage<ClusterHealth> clusterHealth() {
        GroupContext group = clients().context().group();
        return DeadlockCheckedFuture.of(
                group.health().poll(),
                () -> group.isOnGroupThread() || clients().runner().health().isOnEventLoop());
    }

    @Override
    public CompletionStage<VersionStatus> raiseVersion() {
        GroupContext group = clients().context().group();
        return audited(
                Command.of("raft", "VERSION", "RAISE"),
                DeadlockCheckedFuture.of(
                        group.health().raiseVersion(),
                        () -> group.isOnGroupThread()
                                || clients().runner().health().isOnEngineThread()));
    }

    @Override
    public List<GroupEvent> pastGroupEvents() {
        return groupHost.pastEvents();
    }

    @Override
    public List<ProblemEvent> pastProblemEvents() {
        return groupHost.pastProblemEvents();
    }

    @Override
    public CompletionStage<Void> changeMembers(MembershipChange change) {
        String refusal = clients().context().group().refusal(change);
        return audited(
                MembershipStepSyntax.format(change),
                refusal == null
                        ? checked(currentCluster().changeMembers(change))
                        : CompletableFuture.failedFuture(new HuckException.Rejected(refusal)));
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        return audited(Command.of("raft", "TRANSFER"), checked(currentCluster().transferLeadership("")));
    }

    @Override
    public CompletionStage<Void> transferLeadership(String idOrAddress) {
        return idOrAddress.isEmpty()
                ? CompletableFuture.failedFuture(new HuckException.Rejected(ClusterAdmin.UNKNOWN_PEER))
                : audited(
                        Command.of("raft", "TRANSFER", idOrAddress),
                        checked(currentCluster().transferLeadership(idOrAddress)));
    }

    @Override
    public CompletionStage<Long> snapshot() {
        return audited(
                Command.of("raftsnapshot"),
                DeadlockCheckedFuture.of(
                        currentCluster().snapshot(), clients().runner().health()::isOnEngineThread));
    }

    @Override
    public CompletionStage<Void> shrinkLog() {
        return checked(currentCluster().shrinkLog());
    }

    /** Writes the audit line for a call of the API, as the command that does the same. */
    protected final <T> CompletionStage<T> audited(Command equivalent, CompletionStage<T> call) {
        return AuditLog.ofCall(clients().context().group().name(), equivalent, call);
    }

    /** Returns a copy of a stage that the event loop completes; the event loop itself can't wait for the copy. */
    protected final <T> CompletionStage<T> checked(CompletionStage<T> stage) {
        return DeadlockCheckedFuture.of(stage, clients().runner().health()::isOnEventLoop);
    }

    // ---- stopping

    private boolean isOnNeededThread() {
        return clients().runner().health().isOnEngineThread()
                || groupHost.isOnGroupThread()
                || host().environment().isOnEventThread();
    }

    @Override
    public void awaitClose() throws InterruptedException {
        if (isOnNeededThread()) {
            throw new IllegalStateException("a listener or callback can't call awaitClose(), because the node needs the"
                    + " thread " + Thread.currentThread().getName() + " to stop: wait on another thread");
        }
        HuckException problem = awaitEnd();
        if (problem != null) {
            throw problem;
        }
    }

    @Override
    public void close() {
        leaderTasks.stop();
        try {
            shutdown();
        } catch (OutOfMemoryError e) {
            fail(e);
        }
        if (isOnNeededThread()) {
            return; // The node needs this thread to stop.
        }
        boolean interrupted = false;
        while (true) {
            try {
                awaitEnd();
                leaderTasks.awaitEnd();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits until the node has stopped, and returns the failure, if any. Allocates no memory, and gives up after a
     * timeout if the node is out of memory.
     */
    private @Nullable HuckException awaitEnd() throws InterruptedException {
        synchronized (stopLock) {
            while (!hasStopped) {
                long left = giveUpAt - System.nanoTime();
                if (isOutOfMemory && left <= 0) {
                    return noMemory;
                }
                stopLock.wait(isOutOfMemory ? left / 1_000_000 + 1 : 0);
            }
            return outcome;
        }
    }

    /**
     * Returns the handler for uncaught failures of the node's threads. A failure that occurs before the node exists is
     * delivered once the node exists.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // no caller needs the resulting future
    private static Consumer<Throwable> failureHandler(CompletableFuture<AbstractNode> opened) {
        // Even querying a future allocates memory, and a future would swallow an exception that the node throws.
        AtomicReference<@Nullable AbstractNode> known = new AtomicReference<>();
        opened.thenAccept(known::set);
        return cause -> {
            AbstractNode node = known.get();
            if (node != null) {
                node.fail(cause);
            } else {
                opened.thenAccept(later -> later.fail(cause));
            }
        };
    }

    /**
     * Handles a fatal failure: stops the node at once, without acknowledging anything more. Thread-safe.
     *
     * @throws OutOfMemoryError if there is too little memory to stop; the caller should then call this method again
     */
    protected final void fail(Throwable thrown) {
        Throwable cause = EmergencyHeapReserve.unwrap(thrown);
        recordFailure(cause);
        try {
            if (cause instanceof OutOfMemoryError) {
                freeMemory();
            }
            abort(cause);
            isAborted = true;
            groupHost.onNodeFailed();
        } catch (OutOfMemoryError e) {
            recordFailure(e);
            throw e;
        }
    }

    /** Frees memory before stopping begins, because a stop that fails halfway can't be repeated. */
    private void freeMemory() {
        if (isAborted) {
            EmergencyHeapReserve.release();
            return;
        }
        try {
            EmergencyHeapReserve.requireFreeMemory();
        } catch (OutOfMemoryError e) {
            // The thread that is filling the heap may not have failed yet, and would use up the reserve too.
            LockSupport.parkNanos(OUT_OF_MEMORY_PAUSE_NANOS);
            EmergencyHeapReserve.release();
            if (!isAborted) {
                EmergencyHeapReserve.requireFreeMemory();
            }
        }
    }

    /** Records a failure without allocating memory. */
    private void recordFailure(Throwable cause) {
        leaderTasks.stop();
        synchronized (stopLock) {
            // A class whose initializer ran out of memory throws LinkageError from then on, which hides the real cause.
            if (failure == null || (failure instanceof LinkageError && cause instanceof OutOfMemoryError)) {
                failure = cause;
            }
            if (cause instanceof OutOfMemoryError && !isOutOfMemory) {
                isOutOfMemory = true;
                giveUpAt = System.nanoTime() + OUT_OF_MEMORY_STOP_TIMEOUT_NANOS;
                stopLock.notifyAll();
            }
        }
    }

    /** Returns the node's first failure; null if nothing has failed. */
    protected final @Nullable Throwable failure() {
        synchronized (stopLock) {
            return failure;
        }
    }

    /** Returns a future that completes when the node has stopped, exceptionally if the node has failed. */
    public final CompletionStage<Void> closed() {
        return closed;
    }

    /**
     * Runs the last steps of stopping, and reports that the node has stopped even if these steps fail.
     *
     * @param problem the failure that stopped the node; null for a requested shutdown without a failure
     */
    protected final void finish(@Nullable HuckException problem, Consumer<@Nullable HuckException> steps) {
        leaderTasks.stop();
        HuckException reported = problem;
        try {
            steps.accept(problem);
            clients().stopBackups();
        } catch (RuntimeException | Error e) {
            reported = problem == null ? toHuckException(e) : problem;
            throw e;
        } finally {
            stopped(reported);
        }
    }

    private void stopped(@Nullable HuckException problem) {
        synchronized (stopLock) {
            hasStopped = true;
            outcome = problem;
            stopLock.notifyAll();
        }
        if (problem == null) {
            closed.complete(null);
        } else {
            closed.completeExceptionally(problem);
        }
    }

    /** Logs why the node stops, ignoring any exception from the logger. */
    protected final void logFailure(Throwable cause) {
        try {
            ReplicaIdentity replica = host().environment().replica();
            log(replica == null ? "this node" : "the replica of the group '" + replica.group() + "'", cause);
        } catch (RuntimeException | Error unlogged) {
            // The node must stop regardless. The callers that wait for the stop still learn the cause.
        }
    }

    private static void log(String subject, Throwable cause) {
        if (cause instanceof HuckException.StartFailed) {
            // As if open() itself had failed: the exception is reported once, to the caller that waits for the node.
            LOG.info("{} stops: it failed to start", subject);
            LOG.debug("cause:", cause);
        } else if (cause instanceof HuckException.Stopped && REPLICA_STOPPED.equals(cause.getMessage())) {
            LOG.debug("{} stops", subject);
        } else if (cause instanceof HuckException.Stopped) {
            LOG.info("{} stops: {}", subject, cause.getMessage());
        } else if (cause instanceof IOException || cause instanceof HuckException) {
            // For a full or broken disk, the operator needs only the message.
            LOG.error("{} stops: {}", subject, IoErrors.describe(cause));
            LOG.debug("cause:", cause);
        } else {
            // Any other cause is a bug, and debugging it needs the stack trace.
            LOG.error("{} stops: {}", subject, cause.getMessage(), cause);
        }
    }

    /**
     * Converts a failure into the exception for the callers that wait for the node to stop; null if nothing has failed.
     */
    protected final @Nullable HuckException toHuckException(@Nullable Throwable thrown) {
        Throwable cause = thrown == null ? null : EmergencyHeapReserve.unwrap(thrown);
        try {
            return cause == null || cause instanceof HuckException
                    ? (HuckException) cause
                    : new HuckException.StorageFailed(
                            "ERR the node stopped: " + IoErrors.describe(cause)
                                    + (cause instanceof OutOfMemoryError ? OUT_OF_MEMORY_ADVICE : ""),
                            cause);
        } catch (OutOfMemoryError e) {
            return noMemory;
        }
    }

    private final class ReplicaView implements RunningReplica {
        @Override
        public Node node() {
            return AbstractNode.this;
        }

        @Override
        public String kind() {
            ReplicaIdentity replica = host().environment().replica();
            return replica == null ? Groups.DEFAULT : replica.kind();
        }

        @Override
        public SharedConnectionContext context() {
            return clients().context();
        }

        @Override
        public StateMachineRunner runner() {
            return clients().runner();
        }

        @Override
        public Gateway gateway() {
            return AbstractNode.this;
        }

        @Override
        public void stop() {
            shutdown();
        }

        @Override
        public void kill() {
            fail(new HuckException.Stopped(REPLICA_STOPPED));
        }

        @Override
        public CompletionStage<Void> stopped() {
            return closed;
        }
    }

    @Override
    public boolean received(byte[] frame, Consumer<String> sender) {
        received(frame);
        return true;
    }

    @Override
    public void unreachable(String address) {}

    @Override
    public CompletionStage<Optional<MemberReport>> report(String address) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public List<PastEvent> pastEvents() {
        return List.of();
    }
}
