package dev.huck.raft.core.replica;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.boot.Boot;
import dev.huck.raft.core.boot.OwnSettings;
import dev.huck.raft.core.boot.Remnants;
import dev.huck.raft.core.boot.StartingLog;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Versions;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.InitialState;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.MachineFactory;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Mailbox;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.forming.Forming;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.members.Admissions;
import dev.huck.raft.core.members.JoinCheck;
import dev.huck.raft.core.members.OwnPlace;
import dev.huck.raft.core.members.RollCalls;
import dev.huck.raft.core.members.Transfers;
import dev.huck.raft.core.peers.Arrivals;
import dev.huck.raft.core.peers.Incarnations;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.peers.Places;
import dev.huck.raft.core.proposals.Patience;
import dev.huck.raft.core.storage.NodeFile;
import dev.huck.raft.core.storage.NodeRecord;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.watch.InvariantWatch;
import dev.huck.raft.core.watch.Observer;
import dev.huck.raft.core.watch.RecoveryReport;
import dev.huck.raft.core.watch.View;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates and holds the components of one Raft group: the consensus core and everything around it. Resources shared by
 * the whole process are passed in.
 */
final class Group {
    final Host host;
    final NodeRecord record;
    final Raft raft;
    final Stage stage;
    final Mailbox<Object> mailbox;
    final Patience patience;
    final Arrivals arrivals;
    final LogWriter writer;
    final ReplicatedMachine machine;
    final Peers peers;
    final Admissions admissions;
    final Places places;
    final Incarnations incarnations;
    final OwnPlace place;
    final Forming forming;
    final Founder founder;

    @Nullable
    JoinCheck joinCheck;

    final RollCalls rollCalls;
    final Snapshotting snapshotting;
    final Requests requests;
    final ForwardServer forwardServer;
    final Transfers transfers;
    final Consumer<Throwable> failed;
    final RecoveryReport recoveryReport;
    final @Nullable InvariantWatch invariants;
    final Observer observer;
    final Limits limits;
    final List<NodeEvent> found;
    final Remnants remnants;
    final Shutdown shutdown;
    final HeldBack heldBack = new HeldBack();
    final OpenCalls calls = new OpenCalls();
    final OwnSettings settings;
    final ClusterControl cluster;

    /**
     * Wires the components together. None of them runs before {@link EventLoop#start}.
     *
     * @param loop the event loop that runs the components
     * @param failed receives the error that stops the node; may be called on any thread
     */
    @SuppressWarnings("this-escape")
    Group(
            EventLoop loop,
            Stage stage,
            Mailbox<Object> mailbox,
            Host host,
            NodeFile file,
            StartingLog log,
            SnapshotFiles snapshots,
            MachineFactory machines,
            Consumer<Throwable> failed)
            throws IOException {
        Environment environment = host.environment();
        Options options = host.options();
        Metrics metrics = host.metrics();
        this.host = host;
        this.failed = failed;
        this.stage = stage;
        this.mailbox = mailbox;
        this.patience = new Patience(mailbox);
        NodeRecord known = log.record();
        this.peers = new Peers(
                known.storeId(), known.incarnation(), known.address(), host.transport(), known.clusterId(), metrics);
        this.cluster = new ClusterControl(this, loop);
        this.settings = new OwnSettings(options);
        this.observer = new Observer(environment, options, known.storeId(), peers, metrics);
        this.machine = machines.open(new RaftReplicator(this, loop), cluster, peers);
        this.limits =
                environment.limits().with(host.budget().limit(), options.snapshotEveryBytes(), options.logTailBytes());
        this.arrivals = new Arrivals(limits.windowMemory(), host.budget().limit());
        this.snapshotting = new Snapshotting(
                environment,
                options.snapshotBytesPerSecond(),
                snapshots,
                host.files(),
                limits.chunkBytes(),
                machine,
                mailbox::post,
                mailbox::post);
        InitialState initial = Boot.recover(log, snapshots.newest(), limits);
        this.found = log.events();
        this.remnants = new Remnants(log.remnant(), host.files(), mailbox::post);
        this.record = log.record(); // Read the record again, as loading the log may have changed it.
        this.raft = initial.start(limits, environment.random(), environment.nanoTime());
        Versions versions = Versions.of(
                options.protocolMax(), machine.versions(), raft.configuration().machine());
        if (raft.configuration().machine() > versions.machineMax()) {
            throw new HuckException.StartFailed(
                    "ERR the cluster uses version " + raft.configuration().machine()
                            + " of the machine's commands, and this build knows them up to " + versions.machineMax()
                            + ": start it with the build that the others run",
                    null);
        }
        raft.protocolMax(versions.protocolMax());
        raft.snapshotsFromMembers(options.snapshotsFromMembers());
        this.invariants = options.checkInvariants() ? new InvariantWatch(raft) : null;
        Durability level = raft.configuration().settings().durability();
        this.writer = new LogWriter(environment, log.store(), file, record, mailbox::post, failed, metrics);
        this.writer.durability(level);
        this.peers.speak(versions.protocolMax());
        this.places =
                new Places(environment::nanoTime, peers, environment.random().nextLong());
        this.incarnations = new Incarnations(
                record,
                writer::changeRecord,
                peers,
                places,
                mailbox::post,
                message -> loop.step(new Event.Received(message)));
        this.peers.echo(incarnations::runOf);
        this.peers.configuration(raft.configuration());
        this.recoveryReport = new RecoveryReport(environment, peers, level);
        Member self = new Member(
                record.storeId(),
                record.nodeId(),
                record.address(),
                options.learner() ? Member.Part.LEARNER : Member.Part.JOINING,
                versions);
        this.admissions = new Admissions(stage, peers, self, loop::step, mailbox::post, raft::answers);
        this.place = new OwnPlace(environment, stage, peers, self, () -> View.of(raft), loop::propose, failed);
        this.forming = new Forming(
                environment, stage, peers, self, options, OwnSettings.of(options), new FormingHost(this, loop));
        this.peers.found(forming::members);
        this.founder = new Founder(this, loop);
        this.peers.calledAsAnother(founder::calledAsAnother);
        this.transfers = new Transfers(stage, raft, peers, loop::step);
        this.rollCalls = new RollCalls(
                stage,
                peers,
                record.storeId(),
                cluster::figures,
                host.environment().wallNanos());
        this.requests = new Requests(host, stage, raft, machine, this::notLeader, mailbox::post, peers::send);
        // Answers also go to the follower's last seen address, so a follower that has moved receives them before the
        // configuration is updated.
        this.forwardServer = new ForwardServer(
                environment, stage, raft, machine::connect, answer -> peers.send(answer.to(), answer), mailbox::post);
        this.shutdown = new Shutdown(
                environment,
                stage,
                mailbox::post,
                raft,
                transfers,
                new ClientsLeave(host.transport(), peers, host.budget()),
                requests::isIdle,
                machine,
                writer,
                this::closeFiles);
    }

    /** Returns the error for a request that only the leader can handle. */
    HuckException notLeader() {
        String awaited = forming.awaits();
        return awaited.isEmpty()
                ? admissions.notLeader(View.of(raft))
                : new HuckException.NotLeader("CLUSTERDOWN there is no cluster yet: " + awaited);
    }

    private void closeFiles() {
        remnants.close();
        snapshotting.close();
    }
}
