package dev.huck.runtime.node;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.apply.EngineAccess;
import dev.huck.runtime.apply.ReplicatedServer;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.backup.BackupPath;
import dev.huck.runtime.backup.BackupSetWriter;
import dev.huck.runtime.backup.Backups;
import dev.huck.runtime.backup.ScheduledBackups;
import dev.huck.runtime.command.BuiltInCommands;
import dev.huck.runtime.comparison.StateDigestChannel;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.connection.ServerWiring;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.engine.ReplicatedMachineFactory;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.health.StorageProblems;
import dev.huck.runtime.machine.DiskStateKeeper;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.proposal.RequestQueue;
import dev.huck.runtime.snapshot.file.ProgressTracker.Progress;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.user.PeerPasswordPolicy;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the engine-independent part of a node: the state machine, the built-in commands and the client connections.
 */
public final class ClientServingComponents implements ReplicatedMachineFactory {
    private final ProcessResources host;
    private final MachineSource machines;
    private final SnapshotStore snapshots;
    private final Runnable shutdown;
    private final GroupContext group;
    private final MachineMetricsReader machineMetrics = new MachineMetricsReader();
    // Set while the node is constructed. Other threads see the value because they reach it through a final field of the
    // node.
    private @Nullable ServerWiring wiring;

    private @Nullable ReplicatedServer server;
    private @Nullable Backups backups;
    private Consumer<StateMachineRunner> boot = StateMachineRunner::boot;

    /**
     * Creates a service that serves no clients until {@link #open} is called.
     *
     * @param shutdown starts stopping the node, without waiting for the end
     * @param group connects the server to the node's other groups
     */
    public ClientServingComponents(
            ProcessResources host,
            MachineSource machines,
            SnapshotStore snapshots,
            Runnable shutdown,
            GroupContext group) {
        this.group = group;
        this.shutdown = shutdown;
        this.host = host;
        this.machines = machines;
        this.snapshots = snapshots;
    }

    /**
     * Creates the service of a node whose log starts empty at every start. A state on disk is opened, and must be empty.
     *
     * @throws IOException if the folder for a state on disk can't be created
     */
    public static ClientServingComponents withEmptyLog(
            ProcessResources host, Supplier<? extends Machine> supplier, SnapshotStore snapshots, Runnable shutdown)
            throws IOException {
        MachineSource machines = MachineSource.open(supplier, host.environment());
        DiskStateKeeper state = machines.disk();
        try {
            if (state != null) {
                state.requireNoState();
            }
        } catch (RuntimeException e) {
            machines.close();
            throw e;
        }
        return new ClientServingComponents(host, machines, snapshots, shutdown, GroupContext.NONE);
    }

    /** Closes a state on disk after {@link #open} has failed. */
    public void closeAfterFailedOpen() {
        machines.close();
    }

    /**
     * Makes {@link #open} start the transport before it loads a large snapshot, so that operators see the progress.
     *
     * @param gateway the node; it must not use its engine while it {@linkplain #isStarting is starting}
     */
    void acceptClientsWhileLoading(Gateway gateway, String nodeId, long storeId) {
        NodeStatus status = StartingClusterAdmin.startupStatus(nodeId, storeId, Role.FOLLOWER);
        boot = runner -> runner.boot(status, () -> host.transport().start(gateway));
    }

    /** Whether the transport has been started, but {@link #start} has not been called yet. Thread-safe. */
    boolean isStarting() {
        return runner().startup().isStarting();
    }

    /**
     * Returns the status of a node that {@linkplain #isStarting is starting}; otherwise null. After a failed start, the
     * role tells the node's services to stop. Thread-safe.
     */
    @Nullable
    NodeStatus startupStatus() {
        NodeStatus status = runner().startup().status();
        return status != null && machines.isClosed()
                ? StartingClusterAdmin.startupStatus(status.id(), status.storeId(), Role.SHUTDOWN)
                : status;
    }

    /** Starts serving all commands, once the engine exists. */
    void start(Gateway gateway) {
        if (isStarting()) {
            runner().startup().finish();
        } else {
            host.transport().start(gateway);
        }
        if (backups != null) {
            backups.start();
        }
        host.problems().start();
    }

    /** Lets the passwords that peers must prove follow the node's users and members. */
    public void startPeerPasswords(PeerPasswordPolicy policy, Supplier<NodeStatus> status) {
        policy.start(context().authenticator(), status, host.files());
        wiring().onUsersChanged(policy::save);
    }

    void stopBackups() {
        if (backups != null) {
            backups.stop();
        }
    }

    /** Returns the health check of the scheduled backups; empty if the options name no folder for them. */
    Optional<Health.Check> checkBackups() {
        return backups == null ? Optional.empty() : Optional.of(backups.check());
    }

    /** Scripts can ask which commands exist, so a replay needs the node's command table. It runs none of them. */
    static Function<Command, @Nullable CommandSpec> describeNodeCommands(
            NodeEnvironment environment, Options options, Transport transport, Machine machine) {
        ProcessResources host = ProcessResources.of(environment, options, transport);
        try {
            BuiltInCommands commands = new BuiltInCommands(
                    host,
                    new StartingClusterAdmin(StartingClusterAdmin.startupStatus("", 0, Role.FOLLOWER)),
                    new ClientCounters(environment.nanoTime(), Map::of),
                    SnapshotStore.open(environment.disk(), options.snapshotsKept()),
                    new BackupSetWriter(host),
                    () -> {
                        throw new IllegalStateException("a replay has no clients");
                    },
                    () -> {});
            commands.check(machine);
            return command -> commands.lookUp(command).spec();
        } catch (IOException e) {
            throw IoErrors.storageFailed(e);
        } finally {
            host.stopThreads();
        }
    }

    /** Runs a task at once, or after {@link #start} if the node {@linkplain #isStarting is starting}. Thread-safe. */
    void runWhenStarted(Runnable task) {
        if (isStarting()) {
            runner().execute(task);
        } else {
            task.run();
        }
    }

    /** A starting node that has loaded its snapshot reports that as complete until it has also read its log. */
    private @Nullable Progress loadingProgress() {
        Progress loading = snapshots.loading();
        long bytes = snapshots.newestBytes();
        return loading == null && isStarting() ? new Progress(bytes, bytes, 0, 0) : loading;
    }

    private void addProgressGauges(String prefix, Supplier<@Nullable Progress> current) {
        host.metrics().addGauge(prefix + "_done_bytes", () -> {
            Progress progress = current.get();
            return progress == null ? 0 : progress.done();
        });
        host.metrics().addGauge(prefix + "_size_bytes", () -> {
            Progress progress = current.get();
            return progress == null ? 0 : progress.total();
        });
    }

    @Override
    public ReplicatedMachine open(Replicator replicator, ClusterAdmin cluster, EngineTraits traits) {
        addProgressGauges("snapshot_loading", this::loadingProgress);
        addProgressGauges("snapshot_receiving", snapshots::receiving);
        NodeEnvironment environment = host.environment();
        ClientCounters counters = new ClientCounters(environment.nanoTime(), host.transport()::statistics);
        BuiltInCommands commands = new BuiltInCommands(
                host,
                cluster,
                counters,
                snapshots,
                new BackupSetWriter(host),
                () -> LocalClient.withoutAudit(client()),
                shutdown);
        RequestQueue requests = new RequestQueue(replicator, traits, environment, host.options());
        EngineAccess engine =
                new EngineAccess(replicator, cluster, traits, requests, StateDigestChannel.of(replicator, traits));
        ServerWiring opened = new ServerWiring(host, machines, snapshots, engine, commands, counters, group);
        commands.check(opened.context().machine());
        wiring = opened;
        backups = openBackups(cluster, opened.runner());
        if (backups != null) {
            opened.runner().onCommitted(backups::onCommitted);
            opened.runner().persistence().onOutcomes(backups::onOutcomes);
        }
        if (machines.supplier() instanceof CommitRecorder recorder) {
            opened.runner().onCommitted(recorder.record(environment.replica(), snapshots));
        }
        StorageProblems.register(host, cluster, opened.runner(), this::checkBackups);
        boot.accept(opened.runner());
        server = new ReplicatedServer(host, replicator, traits, requests, opened.runner());
        return server;
    }

    /** Returns the bytes of forwarded commands in flight to the leader, excluding the newest command. Event loop only. */
    public long forwardedBytesExceptNewest() {
        return Objects.requireNonNull(server, "not open").forwardedBytesExceptNewest();
    }

    /** Returns null if the node has no folder for backups. */
    private @Nullable Backups openBackups(ClusterAdmin cluster, StateMachineRunner runner) {
        ReplicaIdentity replica = host.environment().replica();
        if (replica == null) {
            return host.options()
                    .backupDirectory()
                    .map(root -> new ScheduledBackups(BackupPath.of(root), host, cluster, snapshots, runner))
                    .orElse(null);
        }
        return group.groups().replica(Groups.DEFAULT).orElse(null) instanceof AbstractNode node
                        && node.clients().backups instanceof ScheduledBackups shared
                ? shared.forReplica(replica, cluster, snapshots, runner)
                : null;
    }

    /** Opens an in-process client with all permissions. */
    public Client client() {
        return new LocalClient(context(), runner()).limitedTo(host.options().maxCommandBytes());
    }

    /** Opens the client of a leader task, whose commands only this node may replicate, in the given term. */
    Client fencedClient(long term) {
        return LocalClient.fenced(context(), runner(), term)
                .limitedTo(host.options().maxCommandBytes());
    }

    /** Subscribes an in-process listener to a channel, and returns an action that unsubscribes the listener. */
    public Runnable listen(String channel, Node.MessageListener listener) {
        return context().pubSub().listen(channel, new Node.MessageListener() {
            @Override
            public void received(byte[] message) {
                runner().health().runCallback(() -> listener.received(message));
            }

            @Override
            public void missed() {
                runner().health().runCallback(listener::missed);
            }
        });
    }

    /** Whether the given credentials permit a command. */
    public boolean isPermitted(String remote, String user, String password, Command command) {
        try (LocalClient client = new LocalClient(context(), runner(), remote)) {
            return client.isPermitted(user, password, command);
        }
    }

    CompletionStage<List<Metric>> machineMeasurements() {
        return machineMetrics.read(runner(), context()::machine);
    }

    public ReplicatedClientState replicatedClients() {
        return wiring().replicatedClients();
    }

    SharedConnectionContext context() {
        return wiring().context();
    }

    StateMachineRunner runner() {
        return wiring().runner();
    }

    private ServerWiring wiring() {
        return Objects.requireNonNull(wiring, "not open");
    }
}
