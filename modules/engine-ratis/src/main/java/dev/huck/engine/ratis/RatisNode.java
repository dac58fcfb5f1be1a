package dev.huck.engine.ratis;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.engine.ClusterAdmin;
import dev.huck.raft.core.engine.NoOpStateDigestChannel;
import dev.huck.raft.core.engine.ReplicatedMachine;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.node.AbstractNode;
import dev.huck.raft.core.node.ClientServingComponents;
import dev.huck.raft.core.platform.env.EventThread;
import dev.huck.raft.core.platform.jvm.IoErrors;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.platform.jvm.ProductionEnvironment;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import dev.huck.raft.core.server.connection.GroupContext;
import dev.huck.raft.core.server.machine.DiskStateKeeper;
import dev.huck.raft.core.server.machine.MachineSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node that replicates with Ratis. Creates, starts and stops the node's components. */
final class RatisNode extends AbstractNode {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long DRAIN_POLL_NANOS = 10_000_000L;
    private static final Duration CLIENT_MOVE_TIMEOUT = Duration.ofSeconds(2);

    private final Options options;
    private final NodeIdentityFile folder;
    private final ProcessResources host;
    private final ClientServingComponents clients;
    private final RatisReplicator replication;
    private final RatisClusterAdmin members;
    private final RatisMembershipChanger changes;
    private final RatisServer ratis;
    private final RatisStateMachineAdapter applier;
    private final ReplicatedMachine machine;
    private final ClusterInvitationHandler founder;
    private final AtomicBoolean closing = new AtomicBoolean();
    /** Whether this node was the most recent leader. Used only by {@link #onLeaderElected}. */
    private boolean wasLeader;

    static RatisNode open(Options options, Supplier<? extends Machine> supplier) {
        RatisUnsupportedFeatures.refuse(options);
        Path data = NodeIdentityFile.dataDirectory(options.directory());
        Options inside = options.toBuilder()
                .directory(data)
                .maxCommandBytes(Math.min(options.maxCommandBytes(), RatisSettings.MAX_COMMAND_BYTES))
                .build();
        CompletableFuture<RatisNode> opened = new CompletableFuture<>();
        ProductionEnvironment environment = new ProductionEnvironment(inside, failureHandler(opened));
        Transport transport = null;
        MachineSource machines = null;
        try {
            transport = environment.openTransport();
            machines = MachineSource.open(supplier, environment);
            RatisNode node = new RatisNode(options.directory(), inside, environment, transport, machines);
            node.start();
            opened.complete(node);
            return node;
        } catch (IOException e) {
            throw new HuckException.StorageFailed("ERR " + IoErrors.describe(e), e);
        } finally {
            if (!opened.isDone()) {
                Optional.ofNullable(machines).ifPresent(MachineSource::close);
                Optional.ofNullable(transport).ifPresent(Transport::close);
                environment.close();
            }
        }
    }

    private RatisNode(
            Path directory,
            Options options,
            ProductionEnvironment environment,
            Transport transport,
            MachineSource machines)
            throws IOException {
        DiskStateKeeper state = machines.disk();
        if (state != null && !NodeIdentityFile.existsIn(directory)) {
            state.requireNoState();
        }
        this.options = options;
        String address = advertisedAddress(options, transport);
        long store = environment.random().nextLong() | 1;
        this.folder = NodeIdentityFile.open(
                directory, new RatisMemberId(store, address, options.id().orElse(address)));
        UUID cluster = folder.cluster();
        boolean isNew = cluster == null;
        if (isNew) {
            // Any existing data was left by an interrupted first start.
            environment.disk().deleteFolder(RatisServer.LOG_FOLDER);
            environment.disk().deleteFolder("snapshots");
        }
        SnapshotStore snapshots = SnapshotStore.open(environment.disk(), options.snapshotsKept());
        RatisSnapshotStorage links = new RatisSnapshotStorage(snapshots, options.directory());
        if (state != null) {
            // A node that has accepted an invitation has deleted its log, but still has the state of its old cluster.
            boolean isAboutToJoin = folder.origin() != NodeIdentityFile.JoinMode.CREATED
                    && snapshots.newest() == null
                    && Files.notExists(options.directory().resolve(RatisServer.LOG_FOLDER));
            state.recover(snapshots, isNew || isAboutToJoin);
        }
        if (cluster != null) {
            links.resumeImport(cluster);
        }
        if (isNew && options.restore().isPresent()) {
            ClientServingComponents.restoreInput(environment, options, transport, machines)
                    .restoreWith(file -> RatisBackupRestorer.restore(file, snapshots, machines));
        }
        if (isNew && options.join().isEmpty()) {
            folder.setCluster(UUID.randomUUID(), NodeIdentityFile.JoinMode.CREATED);
        }
        this.host = ProcessResources.of(environment, options, transport);
        this.clients = new ClientServingComponents(host, machines, snapshots, this::shutdown, GroupContext.NONE);
        this.replication = new RatisReplicator(environment, options, this::fail, this::onLeaderElected);
        this.members = new RatisClusterAdmin(host, folder, snapshots);
        clients.acceptClientsWhileLoading(
                this, folder.name().id(), folder.name().store());
        this.machine = clients.open(
                replication, members, new NoOpStateDigestChannel(folder.name().store()));
        OnDemandSnapshots onDemand = new OnDemandSnapshots(options, snapshots, links, machine);
        this.applier = new RatisStateMachineAdapter(environment, snapshots, links, replication, transport);
        applier.setMachine(machine, onDemand);
        this.ratis = new RatisServer(folder, options, transport.address(), options.directory(), applier, state != null);
        this.changes = new RatisMembershipChanger(environment.newThread("members"), options, folder, ratis);
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        RatisAgreedConfiguration agreed = new RatisAgreedConfiguration(
                options,
                folder.name().store(),
                machine.versions(),
                newest == null ? Configuration.EMPTY : newest.configuration());
        this.founder = new ClusterInvitationHandler(options, environment.disk(), folder, snapshots, this::fail);
        RatisComponents parts =
                new RatisComponents(machine, ratis, applier, changes, onDemand.scheduler(), agreed, founder);
        replication.wire(
                parts, RatisBackupRestorer.firstCommand(snapshots, machines).orElse(null));
        members.wire(parts);
    }

    private void start() {
        try {
            ratis.start();
        } catch (RuntimeException e) {
            closing.set(true);
            closeMachine();
            ratis.close();
            changes.close();
            host.stop();
            throw e;
        }
        machine.start(ratis.lastIndex());
        clients.start(this);
        host.start(event -> options.listener().ifPresent(listener -> listener.happened(event)));
        EventThread stage = host.environment().newThread("absences");
        stage.execute(
                new RatisFollowerMonitor(stage, ratis, clients::client, replication::writeEmptyEntry)
                        ::checkPeriodically);
        if (options.join().isPresent()) {
            changes.join(this::fail);
        }
    }

    /** If this node has lost leadership and does not forward commands, redirects its clients to the new leader. */
    @SuppressWarnings("FutureReturnValueIgnored") // No caller waits for the clients to move.
    private void onLeaderElected(String leader) {
        boolean replaced = wasLeader && !leader.equals(address());
        wasLeader = leader.equals(address());
        host.metrics().add("leader_changes", 1);
        if (replaced && options.redirect() == Redirect.SENTINEL) {
            host.transport().leaveClients();
        } else if (replaced && !options.forward() && !closing.get()) {
            host.transport().moveClients(leader, CLIENT_MOVE_TIMEOUT);
        }
    }

    @Override
    protected ProcessResources host() {
        return host;
    }

    @Override
    protected ClientServingComponents clients() {
        return clients;
    }

    @Override
    protected ClusterAdmin cluster() {
        return members;
    }

    /** Ignores a peer frame. Only a node of Huck's own engine that was given a wrong address sends such frames here. */
    @Override
    public void received(byte[] frame) {
        LOG.debug("a node with another engine has sent something here");
    }

    @Override
    public boolean leads() {
        return !clients.isStarting() && replication.isLeader();
    }

    @Override
    public String address() {
        return folder.name().address();
    }

    // ---- shutdown

    @Override
    public CompletionStage<Void> shutdown() {
        clients.runWhenStarted(() -> end(null));
        return closed();
    }

    @Override
    protected void abort(Throwable cause) {
        if (!closing.get()) {
            logFailure(cause);
            end(toHuckException(cause));
        }
    }

    private void end(@Nullable HuckException problem) {
        // Shutdown needs its own thread, as all other threads are stopped by it or must not block. Create the thread
        // before setting the flag, as memory may be exhausted.
        Thread closer = new Thread(() -> finish(problem, this::stop), "huck-closing-" + options.address());
        if (closing.compareAndSet(false, true)) {
            closer.start();
        }
    }

    private void stop(@Nullable HuckException problem) {
        members.markStopping();
        try {
            try {
                if (problem == null) {
                    handOverAndDrain();
                }
            } finally {
                replication.stop();
                closeMachine();
            }
            members.markStopped();
            changes.close();
            if (ratis.memberCount() > 1) {
                founder.markUsed();
            }
            ratis.close();
            founder.onRatisStopped();
        } catch (IOException | RuntimeException e) {
            LOG.warn("error while closing: {}", e.getMessage());
        }
        host.stop();
        host.close();
        options.listener().ifPresent(listener -> listener.ended(Optional.ofNullable(problem)));
    }

    /** Closes the state machine, and with it a state on disk. The thread of a starting node runs no task yet. */
    private void closeMachine() {
        applier.stopDelivery();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        machine.close(() -> ended.complete(null));
        if (!clients.isStarting()) {
            ended.orTimeout(10, TimeUnit.SECONDS).exceptionally(late -> null).join();
        }
        machine.releaseResources();
    }

    /**
     * Waits, each time with a short timeout, until another node leads, until the clients have moved, and until all
     * commands are answered.
     */
    private void handOverAndDrain() {
        try {
            if (ratis.successor() != null) {
                ratis.stepDown();
            }
        } catch (IOException e) {
            LOG.debug("no other node has taken over", e);
        }
        status().leader().filter(leader -> !leader.equals(address())).ifPresent(leader -> host.transport()
                .moveClients(leader, CLIENT_MOVE_TIMEOUT)
                .toCompletableFuture()
                .join());
        host.transport().stopClients();
        long end = System.nanoTime() + options.electionTimeoutMax().toNanos();
        while ((!replication.isIdle() || machine.hasPendingDeliveryAcks()) && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(DRAIN_POLL_NANOS);
        }
    }
}
