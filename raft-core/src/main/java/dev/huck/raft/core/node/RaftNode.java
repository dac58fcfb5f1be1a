package dev.huck.raft.core.node;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MemberReport;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView;
import dev.huck.raft.core.offline.ForcedClusterMarker;
import dev.huck.raft.core.replica.loop.DataLossErrors;
import dev.huck.raft.core.replica.loop.RaftEventLoop;
import dev.huck.raft.core.replica.recovery.NodeStartup;
import dev.huck.raft.core.replica.recovery.StartupLogRecovery;
import dev.huck.runtime.backup.BackupRestorer;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.group.GroupEngine;
import dev.huck.runtime.group.GroupHost;
import dev.huck.runtime.group.ReplicaSetup;
import dev.huck.runtime.group.RunningReplica;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.node.AbstractNode;
import dev.huck.runtime.node.EngineResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.user.PeerPasswordPolicy;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A running node of the Raft engine. This class opens and closes the node and implements its API; the {@link RaftEventLoop}
 * does the work.
 */
public final class RaftNode extends AbstractNode {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final NodeRecord record;
    private final RaftEventLoop loop;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final AtomicBoolean ending = new AtomicBoolean();
    /** Allocated in advance, because the heap may be full when the node has to stop. */
    private final Consumer<@Nullable HuckException> release = this::release;

    /** Whether {@link #open} has completed the node. Its threads run, and may fail, before that. */
    private volatile boolean isOpen;

    static Node open(Options options, Supplier<? extends Machine> supplier) {
        return openInProduction(options, environment -> open(environment, options, supplier));
    }

    /** Opens the data directory, recovers the node's state and starts the node. */
    public static RaftNode open(NodeEnvironment environment, Options options, Supplier<? extends Machine> supplier) {
        return open(environment, options, supplier, null);
    }

    /** @param replica the setup of a replica of another group; null for a node with its default group */
    private static RaftNode open(
            NodeEnvironment environment,
            Options options,
            Supplier<? extends Machine> supplier,
            @Nullable ReplicaSetup replica) {
        OpenedResources opened = new OpenedResources();
        try {
            opened.transport = environment.openTransport();
            String address = advertisedAddress(options, opened.transport);
            EngineResources resources = EngineResources.open(environment, options, opened.transport, supplier);
            MachineSource machines = resources.machines();
            opened.machines = machines;
            boolean isFirstStart = !environment.disk().list("").contains("node");
            if (machines.disk() != null && isFirstStart) {
                resources.requireNoState();
            }
            BackupRestorer.restoreIfRequested(environment, address, resources.restoreInput());
            opened.file = NodeFile.open(environment.disk());
            // The log is opened before anything is written, so that a missing log store leaves the directory unchanged.
            opened.log = StartupLogRecovery.open(environment, opened.file, options.durability());
            NodeRecord before = opened.file.record();
            if (environment.isLogVolatile()) {
                before = null;
                resources.deleteSnapshots();
            }
            SnapshotStore snapshots =
                    SnapshotStore.open(environment.disk(), options.snapshotsKept(), environment::nanoTime);
            NodeRecord record =
                    NodeStartup.loadOrCreateIdentity(environment, options, opened.file, before, opened.log, address);
            boolean isEmpty = opened.log.store().last().index() == 0 && snapshots.newest() == null;
            resources.recoverState(snapshots, isEmpty && !record.founded());
            PeerPasswordPolicy peerPasswords = PeerPasswordPolicy.open(
                    options,
                    environment.disk(),
                    opened.transport,
                    environment::nanoTime,
                    isFirstStart || (isEmpty && !record.founded()));
            record = NodeStartup.dropUntrusted(record, opened.file, opened.log, snapshots.newest());
            record = NodeStartup.createClusterIfNew(
                    record,
                    options,
                    opened.file,
                    opened.log.store(),
                    snapshots.newest() != null,
                    () -> resources.versionsOfFounder(replica, machines.get().versions()),
                    environment);
            record = NodeStartup.raiseTerm(record, opened.file, snapshots.newest());
            ForcedClusterMarker.appendFirstCommandIfMarked(
                    environment, opened.log, snapshots, record.storeId(), machines);
            RaftNode node = new RaftNode(resources, opened, record, snapshots, replica);
            if (replica == null) {
                node.attachGroups(node.new RaftGroupEngine(), supplier);
            }
            if (peerPasswords != null) {
                node.clients().startPeerPasswords(peerPasswords, node::status);
            }
            node.start();
            if (replica == null) {
                node.startGroups();
            }
            node.isOpen = true;
            Throwable early = node.failure();
            if (early != null) {
                node.abort(early);
            }
            return node;
        } catch (IOException e) {
            opened.close();
            throw IoErrors.storageFailed(e);
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    /** The resources that must be closed if opening the node fails halfway. */
    private static final class OpenedResources {
        @Nullable
        Transport transport;

        @Nullable
        NodeFile file;

        @Nullable
        StartupLogRecovery log;

        @Nullable
        MachineSource machines;

        void close() {
            close(machines);
            close(transport);
            close(log);
            close(file);
        }

        /** Only logs an error from closing, so that the user sees the original reason why the start failed. */
        private static void close(@Nullable AutoCloseable opened) {
            try {
                if (opened != null) {
                    opened.close();
                }
            } catch (Exception e) {
                LOG.warn("error while closing after a failed start: {}", e.getMessage());
            }
        }
    }

    private RaftNode(
            EngineResources resources,
            OpenedResources opened,
            NodeRecord record,
            SnapshotStore snapshots,
            @Nullable ReplicaSetup replica)
            throws IOException {
        super(resources, snapshots, replica, record.nodeId(), record.storeId());
        this.record = record;
        this.loop = new RaftEventLoop(
                host(),
                Objects.requireNonNull(opened.file),
                Objects.requireNonNull(opened.log),
                snapshots,
                clients(),
                this::fail);
    }

    private void start() {
        startClients();
        loop.start();
        host().start(loop::publishEvent);
    }

    @Override
    protected ClusterAdmin cluster() {
        return loop.cluster();
    }

    @Override
    public void received(byte[] frame) {
        received(frame, sender -> {});
    }

    @Override
    public boolean received(byte[] frame, Consumer<String> sender) {
        if (host().environment().replica() == null && GroupHost.isForGroups(frame)) {
            // A frame for a replica that is gone must not make the sender give up the link, which all groups share.
            groupHost().received(frame, sender);
            return true;
        }
        // A starting node drops frames. Its peers repeat them, as for a node that is down.
        return isStarting() || loop.received(frame, sender);
    }

    @Override
    public void unreachable(String address) {
        loop.unreachable(address);
        groupHost().unreachable(address);
    }

    @Override
    protected boolean isLeader() {
        return status().role() == Role.LEADER;
    }

    /** Returns the consensus core, for tests that run the node on one thread. */
    public Raft raft() {
        return loop.raft();
    }

    /**
     * Whether the consensus core threw an exception during an event-loop iteration, which leaves its state
     * inconsistent.
     */
    public boolean isBroken() {
        return loop.isBroken();
    }

    /** Whether the event loop has stopped, although the node may still wait for its disk or its state machine. */
    public boolean isEventLoopStopped() {
        return loop.isStopped();
    }

    /**
     * Returns a view of the memory that the node holds outside the consensus core, for tests that run the node on one
     * thread.
     */
    public NodeMemoryView memory() {
        ReplicatedClientState replicated = clients().replicatedClients();
        return new NodeMemoryView(
                host().budget().held(),
                clients().forwardedBytesExceptNewest(),
                loop.messagesHeldBack(),
                loop.deferredBytes(),
                loop.arrivals().view(),
                replicated.blockedCommands().size(),
                replicated.sessions().size(),
                replicated.sessions().bytes(),
                replicated.sessions()::recomputeBytes);
    }

    @Override
    public String address() {
        return record.address();
    }

    @Override
    public CompletionStage<Optional<MemberReport>> report(String address) {
        return isStarting()
                ? CompletableFuture.completedFuture(Optional.empty())
                : checked(loop.cluster().report(address));
    }

    @Override
    public List<PastEvent> pastEvents() {
        return isStarting() ? List.of() : loop.cluster().pastEvents();
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        return isStarting()
                ? super.transferLeadership()
                : audited(Command.of("raft", "TRANSFER"), checked(loop.cluster().transferLeadership()));
    }

    @Override
    protected void stopGracefully() {
        if (closing.compareAndSet(false, true)) {
            stopGroups(true, () -> loop.shutDownGracefully(this::stop));
        }
    }

    /**
     * Stops the node at once, as if the process had died: it transfers no leadership and sends no more replies. For
     * tests.
     */
    public void kill() {
        fail(new HuckException.Stopped("ERR the node was killed"));
    }

    @Override
    protected void abort(Throwable cause) {
        if (!isOpen) {
            return;
        }
        logFailure(cause);
        loop.execute(this::stop);
        if (groupHost().beginStopping()) {
            groupHost().stop(false);
        }
    }

    private void stop() {
        try {
            loop.stop(this::finishStopping);
        } catch (RuntimeException | Error e) {
            finishStopping(e); // The event loop does not start stopping a second time.
            throw e;
        }
    }

    /**
     * Closes the process-wide resources, at most once. The argument is the exception that prevented the event loop from
     * closing, or null.
     */
    private void finishStopping(@Nullable Throwable closeFailure) {
        if (!ending.compareAndSet(false, true)) {
            return;
        }
        if (groupHost().beginStopping()) {
            stopGroups(false, () -> closeResources(closeFailure));
        } else {
            closeResources(closeFailure); // A lambda would need memory.
        }
    }

    private void closeResources(@Nullable Throwable closeFailure) {
        try {
            host().stop();
        } catch (RuntimeException | Error e) {
            fail(e);
        } finally {
            // Even if the node was asked to stop, the last sync of the log may have failed.
            Throwable cause = failure();
            finish(toHuckException(cause == null ? closeFailure : cause), release);
        }
    }

    private void release(@Nullable HuckException problem) {
        try {
            loop.ended(problem);
        } finally {
            host().close();
        }
    }

    /** Runs each group as a further instance of this class, and sends the relay's frames through the node's transport. */
    private final class RaftGroupEngine implements GroupEngine {
        private static final int MAX_REPLICAS_PER_NODE = 1024;

        @Override
        public int maxReplicasPerNode() {
            return MAX_REPLICAS_PER_NODE;
        }

        @Override
        public void markInUse() {
            loop.markGroupsInUse();
        }

        @Override
        public boolean wouldStoreSettings(Disk folder) throws IOException {
            NodeFile.NodeRecordCopies copies = NodeFile.readCopies(folder);
            NodeRecord stored = copies == null ? null : copies.newest();
            return stored == null || !stored.founded();
        }

        @Override
        public boolean isLearnerAheadOfLeader(Throwable failure) {
            return DataLossErrors.isLearnerAheadOfLeader(failure);
        }

        @Override
        public RunningReplica open(ReplicaSetup setup) {
            return RaftNode.open(setup.environment(), setup.options(), setup.machine(), setup)
                    .asReplica();
        }

        @Override
        public void send(String address, Lane lane, byte[] frame) {
            host().transport().send(address, lane, frame);
        }

        @Override
        public void sendProbe(String address, byte[] frame) {
            host().transport().sendProbe(address, frame);
        }
    }
}
