package dev.huck.engine.ratis;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.contract.NoMail;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.FileTrouble;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.host.RealEnvironment;
import dev.huck.raft.core.node.ClientService;
import dev.huck.raft.core.node.ServingNode;
import dev.huck.raft.core.node.SnapshotPlan;
import dev.huck.raft.core.storage.SnapshotFiles;
import java.io.IOException;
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
final class RatisNode extends ServingNode {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long LOOK_NANOS = 10_000_000L;
    private static final Duration MOVING = Duration.ofSeconds(2);

    private final Options options;
    private final NodeFolder folder;
    private final Host host;
    private final ClientService clients;
    private final Replication replication;
    private final Members members;
    private final Changes changes;
    private final RatisServer ratis;
    private final ReplicatedMachine machine;
    private final Founder founder;
    private final AtomicBoolean closing = new AtomicBoolean();
    /** Whether this node was the most recent leader. Used only by {@link #elected}. */
    private boolean led;

    static RatisNode open(Options options, Supplier<? extends Machine> machines) {
        Unsupported.refuse(options);
        Path data = NodeFolder.data(options.directory());
        Options inside = options.toBuilder()
                .directory(data)
                .maxCommandBytes(Math.min(options.maxCommandBytes(), RatisSettings.LONGEST_COMMAND))
                .build();
        CompletableFuture<RatisNode> opened = new CompletableFuture<>();
        RealEnvironment environment = new RealEnvironment(inside, failuresOf(opened));
        Transport transport = null;
        try {
            transport = environment.openTransport();
            RatisNode node = new RatisNode(options.directory(), inside, environment, transport, machines);
            node.start();
            opened.complete(node);
            return node;
        } catch (IOException e) {
            throw new HuckException.StorageFailed("ERR " + FileTrouble.describe(e), e);
        } finally {
            if (!opened.isDone()) {
                Optional.ofNullable(transport).ifPresent(Transport::close);
                environment.close();
            }
        }
    }

    private RatisNode(
            Path directory,
            Options options,
            RealEnvironment environment,
            Transport transport,
            Supplier<? extends Machine> machines)
            throws IOException {
        this.options = options;
        String address = advertised(options, transport);
        long store = environment.random().nextLong() | 1;
        this.folder = NodeFolder.open(
                directory, new MemberName(store, address, options.id().orElse(address)));
        boolean isNew = folder.cluster() == null;
        if (isNew) {
            // Any existing data was left by an interrupted first start.
            environment.disk().deleteFolder(RatisServer.LOG);
            environment.disk().deleteFolder("snapshots");
        }
        SnapshotFiles snapshots = SnapshotFiles.open(environment.disk(), options.snapshotsKept());
        if (isNew && options.restore().isPresent()) {
            Backup.restore(options.restore().get(), snapshots, machines);
        }
        if (isNew && options.join().isEmpty()) {
            folder.belongsTo(UUID.randomUUID(), NodeFolder.Origin.CREATED);
        }
        this.host = Host.of(environment, options, transport);
        this.clients = new ClientService(host, machines, snapshots, this::shutdown);
        this.replication = new Replication(environment, options, this::fail, this::elected);
        this.members = new Members(host, folder, snapshots);
        this.machine =
                clients.open(replication, members, new NoMail(folder.name().store()));
        SnapshotLinks links = new SnapshotLinks(snapshots, options.directory());
        Applier applier = new Applier(environment, snapshots, links, replication);
        applier.machine(machine);
        this.ratis = new RatisServer(folder, options, transport.address(), options.directory(), applier);
        this.changes = new Changes(environment.stage("members"), options, folder, ratis);
        SnapshotFiles.SnapshotInfo newest = snapshots.newest();
        Agreed agreed = new Agreed(
                options,
                folder.name().store(),
                machine.versions(),
                newest == null ? Configuration.EMPTY : newest.configuration());
        SnapshotPlan plan = new SnapshotPlan(options.snapshotEveryBytes(), machine);
        this.founder = new Founder(options, environment.disk(), folder, snapshots, this::fail);
        Parts parts = new Parts(machine, ratis, applier, changes, plan, agreed, founder);
        replication.serve(parts, Backup.first(snapshots, machines).orElse(null));
        members.serve(parts);
    }

    private void start() {
        try {
            ratis.start();
        } catch (RuntimeException e) {
            closing.set(true);
            ratis.close();
            changes.close();
            machine.close(() -> {});
            machine.end();
            host.stop();
            throw e;
        }
        machine.start(ratis.lastIndex());
        host.transport().start(this);
        host.start(event -> options.listener().ifPresent(listener -> listener.happened(event)));
        Stage stage = host.environment().stage("absences");
        stage.execute(new Absences(stage, ratis, clients::client, replication::writeEmptyEntry)::watch);
        if (options.join().isPresent()) {
            changes.join(this::fail);
        }
    }

    /** If this node has lost leadership and does not forward commands, redirects its clients to the new leader. */
    @SuppressWarnings("FutureReturnValueIgnored") // No caller waits for the clients to move.
    private void elected(String leader) {
        boolean replaced = led && !leader.equals(address());
        led = leader.equals(address());
        host.metrics().add("leader_changes", 1);
        if (replaced && options.redirect() == Redirect.SENTINEL) {
            host.transport().leaveClients();
        } else if (replaced && !options.forward() && !closing.get()) {
            host.transport().moveClients(leader, MOVING);
        }
    }

    @Override
    protected Host host() {
        return host;
    }

    @Override
    protected ClientService clients() {
        return clients;
    }

    @Override
    protected Cluster cluster() {
        return members;
    }

    /** Ignores a peer frame. Only a node of Huck's own engine that was given a wrong address sends such frames here. */
    @Override
    public void received(byte[] frame) {
        LOG.debug("a node with another engine has sent something here");
    }

    @Override
    public boolean leads() {
        return replication.leads();
    }

    @Override
    public String address() {
        return folder.name().address();
    }

    // ---- shutdown

    @Override
    public CompletionStage<Void> shutdown() {
        end(null);
        return closed();
    }

    @Override
    protected void abort(Throwable cause) {
        if (!closing.get()) {
            logFailure(cause);
            end(problem(cause));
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
        members.stopping();
        try {
            if (problem == null) {
                leave();
            }
            replication.stop();
            CompletableFuture<Void> ended = new CompletableFuture<>();
            machine.close(() -> ended.complete(null));
            ended.orTimeout(10, TimeUnit.SECONDS).exceptionally(late -> null).join();
            machine.end();
            members.stopped();
            changes.close();
            if (ratis.size() > 1) {
                founder.keep();
            }
            ratis.close();
            founder.stopped();
        } catch (IOException | RuntimeException e) {
            LOG.warn("error while closing: {}", e.getMessage());
        }
        host.stop();
        host.close();
        options.listener().ifPresent(listener -> listener.ended(Optional.ofNullable(problem)));
    }

    /**
     * Waits, each time with a short timeout, until another node leads, until the clients have moved, and until all
     * commands are answered.
     */
    private void leave() {
        try {
            if (ratis.successor() != null) {
                ratis.handOver();
            }
        } catch (IOException e) {
            LOG.debug("no other node has taken over", e);
        }
        status().leader().filter(leader -> !leader.equals(address())).ifPresent(leader -> host.transport()
                .moveClients(leader, MOVING)
                .toCompletableFuture()
                .join());
        host.transport().stopClients();
        long end = System.nanoTime() + options.electionTimeoutMax().toNanos();
        while ((!replication.isIdle() || machine.owesReceipts()) && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }
}
