package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.raft.core.replica.bootstrap.ClusterBootstrap;
import dev.huck.raft.core.replica.membership.JoinClusterIdCheck;
import dev.huck.raft.core.replica.membership.LeadershipTransfers;
import dev.huck.raft.core.replica.membership.MemberStatusPoller;
import dev.huck.raft.core.replica.membership.MembershipRequestHandler;
import dev.huck.raft.core.replica.membership.SelfRegistration;
import dev.huck.raft.core.replica.monitor.ClockMessenger;
import dev.huck.raft.core.replica.monitor.EventLoopObserver;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import dev.huck.raft.core.replica.monitor.RecoveryProgressLogger;
import dev.huck.raft.core.replica.monitor.RuntimeInvariantChecker;
import dev.huck.raft.core.replica.peer.DuplicateNodeDetector;
import dev.huck.raft.core.replica.peer.InboundMessageLimiter;
import dev.huck.raft.core.replica.peer.IncarnationTracker;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.replica.peer.PeerTransportCaller;
import dev.huck.raft.core.replica.recovery.LocalClusterSettings;
import dev.huck.raft.core.replica.recovery.NodeStartup;
import dev.huck.raft.core.replica.recovery.SalvagedTailReader;
import dev.huck.raft.core.replica.recovery.StartupLogRecovery;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.ProgramSummary;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.ReplicatedMachineFactory;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.process.StartupReplay;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.storage.CommitFile;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates and holds the components of one Raft group: the consensus core and everything around it. Resources shared by
 * the whole process are passed in.
 */
final class RaftGroupComponents {
    final ProcessResources host;
    final NodeFile file;
    final NodeRecord record;
    final Raft raft;
    final EventThread thread;
    final BatchingQueue<Object> mailbox;
    final RaftReplicator replicator;
    final InboundMessageLimiter inboundLimiter;
    final LogWriter writer;
    final CommitIndexRecorder commitRecorder;
    final ReplicatedMachine machine;
    final PeerMessenger peers;
    final MembershipRequestHandler membershipRequests;
    final DuplicateNodeDetector duplicateDetector;
    final IncarnationTracker incarnations;
    final SelfRegistration registration;
    final ClusterBootstrap bootstrap;
    final AccidentalClusterGuard clusterGuard;

    @Nullable
    JoinClusterIdCheck joinCheck;

    final MemberStatusPoller statusPoller;

    /** Null except in the default group, which compares the clocks for the whole node. */
    final @Nullable ClockMessenger clocks;

    final PeerTransportCaller peerTransports;
    final SnapshotCoordinator snapshotCoordinator;
    final LeadershipTransfers transfers;
    final Consumer<Throwable> failed;
    final RecoveryProgressLogger recoveryReport;
    final @Nullable RuntimeInvariantChecker invariants;
    final EventLoopObserver observer;
    final ConsensusLimits limits;
    final List<NodeEvent> startupEvents;
    final SalvagedTailReader salvagedTailReader;
    final GracefulShutdown shutdown;
    final MessagesAwaitingPersist awaitingPersist = new MessagesAwaitingPersist();
    final PendingAdminCalls calls = new PendingAdminCalls();
    final LocalClusterSettings settings;
    final RaftClusterAdmin cluster;

    /**
     * Wires the components together. None of them runs before {@link RaftEventLoop#start}.
     *
     * @param failed receives the error that stops the node; may be called on any thread
     */
    @SuppressWarnings("this-escape")
    RaftGroupComponents(
            RaftEventLoop loop,
            ProcessResources host,
            NodeFile file,
            StartupLogRecovery log,
            SnapshotStore snapshots,
            ReplicatedMachineFactory machines,
            Consumer<Throwable> failed)
            throws IOException {
        NodeEnvironment environment = host.environment();
        Options options = host.options();
        NodeMetrics metrics = host.metrics();
        this.host = host;
        this.failed = failed;
        this.thread = loop.thread;
        this.mailbox = loop.mailbox;
        BatchExecutor batches = new BatchExecutor(thread, mailbox::post);
        this.replicator = new RaftReplicator(this);
        NodeRecord known = log.record();
        this.peers = new PeerMessenger(
                known.storeId(), known.incarnation(), known.address(), host.transport(), known.clusterId(), metrics);
        ReplicaIdentity replica = environment.replica();
        this.peers.setGroupId(replica == null ? 0 : replica.groupId());
        this.file = file;
        this.cluster = new RaftClusterAdmin(this, loop);
        this.settings = new LocalClusterSettings(options);
        this.observer = new EventLoopObserver(environment, options, known.storeId(), peers, metrics);
        this.machine = machines.open(replicator, cluster, new EngineTraits(known.storeId(), batches, true, false));
        ReplicatedMachine.Program own = machine.program();
        long snapshotInterval = options.snapshotIntervalBytes(snapshots.newestBytes());
        this.limits = environment.limits().with(host.budget().limit(), snapshotInterval, options.logTailBytes());
        this.inboundLimiter =
                new InboundMessageLimiter(limits.windowMemory(), host.budget().limit());
        this.snapshotCoordinator = new SnapshotCoordinator(
                host, known.storeId(), snapshots, limits.chunkBytes(), machine, mailbox::post, batches);
        RaftStateLoader initial = NodeStartup.recover(log, snapshots.newest(), limits);
        initial.protectCommitted(CommitFile.read(environment.disk(), known.storeId()));
        initial.userChanges().forEach(machine::previewUsers);
        this.startupEvents = log.events();
        this.salvagedTailReader = new SalvagedTailReader(log.salvagedTail(), host.files(), mailbox::post);
        this.record = log.record(); // Read the record again, as loading the log may have changed it.
        this.raft = initial.start(limits, environment.random(), environment.nanoTime());
        SupportedVersions versions = SupportedVersions.of(
                options.protocolMax(), own.versions(), raft.configuration().machine());
        raft.configuration().requireSupport(own.versions());
        raft.protocolMax(versions.protocolMax());
        raft.machineMax(0); // The registration says which versions this node offers.
        if (environment.replica() != null) {
            raft.alignHeartbeats();
        }
        // A state on disk is written out on demand, and only the node that writes it keeps its log meanwhile.
        raft.snapshotsFromMembers(options.snapshotsFromMembers() && !own.isOnDisk());
        raft.snapshotsForNewMembers(own.needsSnapshotToJoin());
        if (own.isReplayVerified() && !own.isOnDisk() && snapshots.all().size() > 1) {
            // The snapshot of a clean stop compacts nothing, and a node that restarts often may take no other one.
            raft.compactToFallback(snapshots.all().get(1).position());
        }
        this.invariants = options.checkInvariants() ? new RuntimeInvariantChecker(raft) : null;
        Durability level = raft.configuration().settings().durability();
        this.writer = new LogWriter(host, log.store(), file, record, mailbox::post, failed);
        host.disk()
                .attach(new LogCompactor(raft, loop::step, batches, machine, snapshotCoordinator, writer), snapshots);
        this.writer.setDurability(level);
        this.commitRecorder = new CommitIndexRecorder(raft, environment.disk(), writer, thread);
        this.peers.setProtocolMax(versions.protocolMax());
        this.duplicateDetector = new DuplicateNodeDetector(
                environment::nanoTime, peers, environment.random().nextLong());
        this.incarnations = new IncarnationTracker(
                record,
                writer::changeRecord,
                peers,
                duplicateDetector,
                batches,
                message -> loop.step(new RaftEvent.MessageReceived(message)));
        this.peers.setRunIdLookup(incarnations::runIdOf);
        this.peers.setConfiguration(raft.configuration());
        this.recoveryReport = new RecoveryProgressLogger(environment, peers, level);
        Member self = new Member(
                record.storeId(),
                record.nodeId(),
                record.address(),
                options.learner() ? Member.VotingStatus.LEARNER : Member.VotingStatus.JOINING,
                versions);
        // A replica's node has been compared already.
        ProgramSummary program = replica == null ? ProgramSummary.of(options, own.commands()) : ProgramSummary.UNKNOWN;
        this.membershipRequests = new MembershipRequestHandler(
                peers,
                self,
                loop::step,
                batches,
                raft::isResponsive,
                () -> replica == null && file.hasGroups(),
                program);
        this.registration = new SelfRegistration(
                environment,
                thread,
                peers,
                self.at(self.address(), SupportedVersions.of(options.protocolMax(), own.versions())),
                host.hold(),
                program,
                new RegistrationHost(raft, loop, host.replay(), failed));
        this.bootstrap = new ClusterBootstrap(
                environment, thread, peers, self, options, Settings.of(options), new BootstrapNodeAdapter(this, loop));
        this.peers.setDiscoveredMembers(bootstrap::members);
        this.clusterGuard = new AccidentalClusterGuard(this, loop);
        this.peers.onForeignClusterMessage(clusterGuard::onForeignClusterMessage);
        this.transfers = new LeadershipTransfers(thread, raft, peers, loop::step);
        this.statusPoller = new MemberStatusPoller(
                thread,
                peers,
                record.storeId(),
                cluster::reportedMetrics,
                host.environment().wallNanos());
        this.clocks = replica == null ? new ClockMessenger(environment, thread, peers, raft, host.clock()) : null;
        this.peerTransports = new PeerTransportCaller(host, thread, peers, machine::appliedIndex);
        this.shutdown = new GracefulShutdown(
                environment,
                batches,
                raft,
                transfers,
                new ShutdownClientDrainer(host.transport(), peers, host.budget(), replicator.pending),
                machine,
                this::closeFiles);
        replicator.publish(raft.leaseUntil());
    }

    /** Returns the error for a request that only the leader can handle. */
    HuckException notLeaderError() {
        String awaited = bootstrap.waitReason();
        return awaited.isEmpty()
                ? membershipRequests.notLeaderError(RaftStatusView.of(raft))
                : new HuckException.NotLeader("CLUSTERDOWN there is no cluster yet: " + awaited);
    }

    private void closeFiles(Runnable then) {
        writer.close(() -> {
            salvagedTailReader.close();
            snapshotCoordinator.close();
            then.run();
        });
    }

    private record RegistrationHost(Raft raft, RaftEventLoop loop, StartupReplay replay, Consumer<Throwable> failed)
            implements SelfRegistration.Host {
        @Override
        public RaftStatusView status() {
            return RaftStatusView.of(raft);
        }

        @Override
        public void propose(ConfigurationChange change) {
            loop.propose(change);
        }

        @Override
        public void stop(Throwable failure) {
            failed.accept(failure);
        }

        @Override
        public void offer(int machineMax) {
            raft.machineMax(machineMax);
        }

        @Override
        public boolean hasReplayed() {
            return replay.isComplete();
        }
    }
}
