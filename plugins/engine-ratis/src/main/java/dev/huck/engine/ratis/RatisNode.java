package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ProgramSummary;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.FoundingTime;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.group.ReplicaSetup;
import dev.huck.runtime.node.AbstractNode;
import dev.huck.runtime.node.EngineResources;
import dev.huck.runtime.process.TaskQueueThread;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node that replicates with Ratis, or its replica of a further group. Creates, starts and stops the components.
 */
final class RatisNode extends AbstractNode {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long DRAIN_POLL_NANOS = 10_000_000L;
    private static final Duration CLIENT_MOVE_TIMEOUT = Duration.ofSeconds(2);
    private static final long CLOSE_TIMEOUT_SECONDS = 10;
    /** Longer than the host of the groups waits for a replica. */
    private static final long GROUP_STOP_TIMEOUT_SECONDS = ReplicatedMachine.SAVE_AT_CLOSE_SECONDS + 5;

    private final Options options;
    private final GroupIdentity identity;
    private final RatisReplicator replication;
    private final RatisClusterAdmin members;
    private final RatisMembershipChanger changes;
    private final RatisDivision ratis;
    private final RatisAgreedConfiguration agreed;
    private final RatisStateMachineAdapter applier;
    private final ReplicatedMachine machine;
    /** Runs the blocking calls to Ratis. Those of a replica must not occupy a thread that other groups share. */
    private final EventThread adminThread;
    /** Null in a replica of a further group. */
    private final @Nullable ClusterInvitationHandler founder;

    /** Null in a replica of a further group. */
    private final @Nullable RatisClockMessenger clocks;

    private volatile @Nullable RatisGroupEngine groups;
    private final AtomicBoolean closing = new AtomicBoolean();
    /** Whether this node was the most recent leader. Used only by {@link #onLeaderElected}. */
    private boolean wasLeader;

    /** What a replica of a further group gets from its node; {@code home} is the default group. */
    private record Parent(ReplicaSetup setup, RatisDivision home) {}

    static Node open(Options options, Supplier<? extends Machine> supplier) {
        RatisUnsupportedFeatures.refuse(options);
        Path data = NodeIdentityFile.dataDirectory(options.directory());
        Options inside = options.toBuilder()
                .directory(data)
                .maxCommandBytes(Math.min(options.maxCommandBytes(), RatisSettings.MAX_COMMAND_BYTES))
                .build();
        return openInProduction(inside, environment -> {
            environment.objectToUsers(user -> RatisUnsupportedFeatures.objectionToUser(options, user));
            return open(environment, options.directory(), inside, supplier);
        });
    }

    /** @param options name the data directory, which lies within {@code directory} */
    private static RatisNode open(
            NodeEnvironment environment, Path directory, Options options, Supplier<? extends Machine> supplier)
            throws IOException {
        if (environment.tableStore() != null) {
            throw new HuckException.StartFailed(
                    "ERR the engine 'ratis' keeps tables only in the heap: remove the table store from the options, or use the engine 'raft'",
                    null);
        }
        Transport transport = environment.openTransport();
        EngineResources resources = null;
        boolean isOpen = false;
        try {
            resources = EngineResources.open(environment, options, transport, supplier);
            RatisStorageRecovery recovery = new RatisStorageRecovery(resources);
            NodeIdentityFile identity = recovery.openIdentity(directory, advertisedAddress(options, transport));
            RatisNode node = new RatisNode(resources, identity, recovery.recoverNode(identity), null);
            node.startNode(identity, supplier);
            isOpen = true;
            return node;
        } finally {
            if (!isOpen) {
                Optional.ofNullable(resources).ifPresent(EngineResources::closeMachines);
                transport.close();
            }
        }
    }

    /**
     * Starts a replica of a further group.
     *
     * @param home the default group
     * @return null if the replica has lost its log
     */
    static @Nullable RatisNode openReplica(ReplicaSetup setup, RatisMemberId name, RatisDivision home) {
        NodeEnvironment environment = setup.environment();
        Options options = setup.options();
        ReplicaSetup.KnownGroup unclaimedIn = setup.unclaimedIn();
        EngineResources toClose = null;
        try {
            ReplicaIdentityFile identity = ReplicaIdentityFile.read(options.directory(), name);
            boolean isNew = identity == null;
            if (identity == null) {
                if (unclaimedIn == null) {
                    return null;
                }
                identity = ReplicaIdentityFile.create(name, unclaimedIn, environment.random());
            }
            EngineResources resources =
                    EngineResources.open(environment, options, environment.openTransport(), setup.machine());
            toClose = resources;
            SnapshotStore snapshots = new RatisStorageRecovery(resources).recoverReplica(identity, isNew);
            RatisNode node = new RatisNode(resources, identity, snapshots, new Parent(setup, home));
            if (isNew && unclaimedIn != null) {
                // A deposed leader may still count this node's earlier replica as a voter.
                node.applier.startInTerm(unclaimedIn.term());
            }
            if (isNew
                    && identity.origin() == NodeIdentityFile.JoinMode.CREATED
                    && environment.foundingTime().former() != 0) {
                node.applier.startInTerm(environment.foundingTime().firstTerm());
            }
            node.startReplica(identity, isNew);
            toClose = null;
            return node;
        } catch (IOException e) {
            throw IoErrors.storageFailed(e);
        } finally {
            Optional.ofNullable(toClose).ifPresent(EngineResources::closeMachines);
        }
    }

    private RatisNode(
            EngineResources resources, GroupIdentity identity, SnapshotStore snapshots, @Nullable Parent parent)
            throws IOException {
        super(
                resources,
                snapshots,
                parent == null ? null : parent.setup(),
                identity.name().id(),
                identity.name().store());
        NodeEnvironment environment = resources.environment();
        Transport transport = resources.transport();
        this.options = resources.options();
        this.identity = identity;
        RatisMemberId name = identity.name();
        this.replication = new RatisReplicator(environment, options, this::fail, this::onLeaderElected);
        this.members = new RatisClusterAdmin(host(), identity, snapshots);
        this.machine = openMachine(replication, members, replication.traits(name.store()));
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        this.agreed = new RatisAgreedConfiguration(
                options,
                name.store(),
                machine.program().versions(),
                host()::versionsToOffer,
                () -> resources
                        .versionsOfFounder(
                                parent == null ? null : parent.setup(),
                                machine.program().versions())
                        .machineMax(),
                newest == null ? Configuration.EMPTY : newest.configuration());
        RatisSnapshotStorage links = new RatisSnapshotStorage(snapshots, options.directory());
        OnDemandSnapshots onDemand = new OnDemandSnapshots(host(), snapshots, links, machine, agreed);
        ProgramSummary program = ProgramSummary.of(options, machine.program().commands());
        PeerRequestHandler requests = new PeerRequestHandler(
                transport,
                frame -> groupHost().received(frame, sender -> {}),
                agreed::report,
                machine::appliedIndex,
                program,
                () -> groupHost().directory().isInUse(),
                this::reportClock);
        RatisReplicatedTime time = new RatisReplicatedTime(
                environment,
                host().clock(),
                () -> agreed.configuration().protocol(),
                Math.max(environment.foundingTime().former(), newest == null ? 0 : newest.stamp()));
        this.applier = new RatisStateMachineAdapter(time, identity, snapshots, links, replication, requests);
        applier.setMachine(machine, onDemand);
        if (newest != null && newest.position().term() == 0 && identity.origin() == NodeIdentityFile.JoinMode.CREATED) {
            // A restored backup has term 0.
            applier.startInTerm(FoundingTime.termAt(environment.foundingTime().stampAfter(newest.stamp())));
        }
        Command afterBackup = resources.commandAfterRestore(snapshots).orElse(null);
        RatisServer server = parent == null
                ? new RatisServer(identity, options, transport.address(), applier)
                : parent.home().server();
        this.ratis = new RatisDivision(server, identity, options);
        this.clocks = parent == null ? new RatisClockMessenger(host(), name.store(), ratis, agreed, time) : null;
        this.founder = identity instanceof NodeIdentityFile file
                ? new ClusterInvitationHandler(options, file, snapshots, this::fail)
                : null;
        this.adminThread = parent == null
                ? environment.newThread("members")
                : new TaskQueueThread("huck-members-" + parent.setup().group().name(), this::fail);
        this.changes = new RatisMembershipChanger(adminThread, options, identity, ratis, agreed, program);
        ReplicaMembershipChanger replicaChanges = new ReplicaMembershipChanger(
                adminThread::execute,
                ratis,
                applier,
                onDemand.scheduler(),
                agreed,
                parent == null ? null : parent.home()::members);
        RatisComponents parts = new RatisComponents(
                machine, ratis, applier, changes, onDemand.scheduler(), agreed, founder, replicaChanges);
        replication.wire(parts, afterBackup);
        members.wire(parts);
        RatisLogCompactor compactor = new RatisLogCompactor(links, replication::writeEmptyEntry);
        onDemand.scheduler().compactOnRequest(snapshots, compactor::purge);
    }

    private String reportClock() {
        return clocks == null ? "" : clocks.report();
    }

    private void startNode(NodeIdentityFile file, Supplier<? extends Machine> supplier) throws IOException {
        RatisGroupEngine engine = new RatisGroupEngine(host(), file, ratis, groupHost());
        groups = engine;
        try {
            attachGroups(engine, supplier);
            ratis.server().start();
        } catch (IOException | RuntimeException e) {
            closeAfterFailedStart();
            throw e;
        }
        startServing(host().environment().newThread("absences"), () -> {});
        startGroups();
        if (options.join().isPresent()) {
            changes.join(file, this::fail);
        }
        changes.promoteWhenLoaded(file, machine::appliedIndex);
    }

    private void startReplica(ReplicaIdentityFile file, boolean isNew) throws IOException {
        try {
            RaftGroup group = RaftGroup.valueOf(file.groupId(), file.initialMembers(false));
            ratis.server().addReplica(group, applier, options.directory());
            if (isNew) {
                file.write(options.directory());
            }
            if (isNew && file.origin() == NodeIdentityFile.JoinMode.CREATED) {
                ratis.startFirstElection();
            }
        } catch (IOException | RuntimeException e) {
            closeAfterFailedStart();
            RatisServer.rethrowRefusal(e);
            throw new HuckException.StartFailed(
                    "ERR Ratis can't start in " + options.directory() + ". " + IoErrors.adviceForReplica(e)
                            + ". Cause: " + RatisServer.rootMessage(e),
                    e);
        }
        // The node starts a replica again that has stopped without a failure.
        startServing(adminThread, () -> end(null));
    }

    /** @param restart see {@link RatisDivision#needsRestart} */
    private void startServing(EventThread monitor, Runnable restart) {
        if (clocks != null) {
            clocks.start();
        }
        machine.start(ratis.lastIndex());
        startClients();
        host().start(event -> options.listener().ifPresent(listener -> listener.happened(event)));
        monitor.execute(
                new RatisFollowerMonitor(monitor, ratis, this::client, replication::writeEmptyEntry, restart)
                        ::checkPeriodically);
        monitor.execute(
                new MemberVersionPoller(monitor, ratis, agreed, replication::onVersionsReported)::pollPeriodically);
        monitor.execute(() -> applier.time().checkPeriodically(monitor, () -> {
            if (ratis.isLeaderReady()) {
                machine.requestTick();
            }
        }));
    }

    private void closeAfterFailedStart() throws IOException {
        closing.set(true);
        closeMachine(OptionalLong.empty());
        changes.close();
        try {
            closeRatis();
        } finally {
            host().stop();
        }
    }

    /** If this node has lost leadership and does not forward commands, redirects its clients to the new leader. */
    @SuppressWarnings("FutureReturnValueIgnored") // No caller waits for the clients to move.
    private void onLeaderElected(String leader) {
        boolean replaced = wasLeader && !leader.equals(address());
        wasLeader = leader.equals(address());
        host().metrics().add("leader_changes", 1);
        if (replaced && options.redirect() == Redirect.SENTINEL) {
            host().transport().leaveClients();
        } else if (replaced && !options.forward() && !closing.get()) {
            host().transport().moveClients(leader, CLIENT_MOVE_TIMEOUT);
        }
    }

    @Override
    protected ClusterAdmin cluster() {
        return members;
    }

    /** Ignores a peer frame, also one of the relay: the client port has no peer secret with this engine. */
    @Override
    public void received(byte[] frame) {
        LOG.debug("a node with another engine has sent something here");
    }

    @Override
    protected boolean isLeader() {
        return ratis.isLeaderReady();
    }

    @Override
    public String address() {
        return identity.name().address();
    }

    // ---- shutdown

    @Override
    protected void stopGracefully() {
        end(null);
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
            CompletableFuture<Void> groupsStopped = new CompletableFuture<>();
            OptionalLong logBase = OptionalLong.empty();
            try {
                stopGroups(problem == null, () -> groupsStopped.complete(null));
                if (problem == null) {
                    await(groupsStopped, GROUP_STOP_TIMEOUT_SECONDS);
                    handOverAndDrain();
                    logBase = OptionalLong.of(Long.MAX_VALUE); // Ratis purges the log up to the newest snapshot.
                }
            } finally {
                replication.stop();
                closeMachine(logBase);
            }
            await(groupsStopped, GROUP_STOP_TIMEOUT_SECONDS);
            members.markStopped();
            changes.close();
            if (founder != null && ratis.memberCount() > 1) {
                founder.markUsed();
            }
            closeRatis();
            if (founder != null) {
                founder.onRatisStopped();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("error while closing: {}", e.getMessage());
        }
        host().stop();
        host().close();
        options.listener().ifPresent(listener -> listener.ended(Optional.ofNullable(problem)));
    }

    private static void await(CompletableFuture<Void> done, long seconds) {
        done.orTimeout(seconds, TimeUnit.SECONDS).exceptionally(late -> null).join();
    }

    /** Closes the node's Ratis server, or removes a replica's division from it. */
    private void closeRatis() throws IOException {
        RatisGroupEngine engine = groups;
        try {
            ratis.closeConnections();
            if (engine != null) {
                engine.close();
            }
        } finally {
            if (identity instanceof ReplicaIdentityFile replica) {
                ratis.server().removeReplica(replica.groupId());
            } else {
                ratis.server().close();
            }
        }
    }

    /** Closes the state machine, and with it a state on disk. The thread of a starting node runs no task yet. */
    private void closeMachine(OptionalLong logBase) {
        applier.stopDelivery();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        machine.close(logBase, () -> ended.complete(null));
        if (!isStarting()) {
            await(ended.copy(), CLOSE_TIMEOUT_SECONDS);
            if (machine.activity().isSavingAtClose()) {
                await(ended, ReplicatedMachine.SAVE_AT_CLOSE_SECONDS - CLOSE_TIMEOUT_SECONDS);
            }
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
        status().leader()
                .filter(leader -> !leader.equals(address()))
                .ifPresent(leader -> host().transport()
                        .moveClients(leader, CLIENT_MOVE_TIMEOUT)
                        .toCompletableFuture()
                        .join());
        host().transport().stopClients();
        long end = System.nanoTime() + options.electionTimeoutMax().toNanos();
        while ((!replication.isIdle() || !machine.activity().isIdle() || hasUnappliedEntries())
                && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(DRAIN_POLL_NANOS);
        }
    }

    /** An entry that this node has stored may be acknowledged, and the next program should not be the first to execute it here. */
    private boolean hasUnappliedEntries() {
        return machine.program().isReplayVerified()
                && status().leader().isPresent()
                && machine.appliedIndex() < ratis.lastIndex();
    }
}
