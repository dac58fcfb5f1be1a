package dev.huck.raft.core.service;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.contract.Mail;
import dev.huck.raft.core.contract.RemoteClient;
import dev.huck.raft.core.contract.RemoteConnection;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.host.ClientCounters;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.machine.Audience;
import dev.huck.raft.core.machine.InternalClient;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.session.Clients;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.users.Door;
import dev.huck.raft.core.users.KnownUsers;
import java.util.function.Supplier;

/**
 * Creates the state machine thread and the context of the connections, and connects the two. Connections call {@link MachineRunner}
 * directly; the runner reaches the connections only through {@link ConnectedClients}.
 */
public final class ServerWiring implements ConnectedClients {
    private final MachineState state;
    private final ClientContext context;
    private final MachineRunner runner;

    /**
     * Creates both sides, with an empty state machine.
     *
     * @param machines creates new state machine instances
     * @param replicator receives the commands that need the log or the leader
     * @param mail sends state digests to the other members
     * @param commands the commands that the node answers itself
     */
    public ServerWiring(
            Host host,
            Supplier<? extends Machine> machines,
            SnapshotFiles snapshots,
            Replicator replicator,
            Mail mail,
            NodeCommands commands,
            ClientCounters counters) {
        Environment env = host.environment();
        Options options = host.options();
        this.state = new MachineState(machines, snapshots, this::now, env::wallNanos);
        KnownUsers users = new KnownUsers();
        Door door = new Door(options.password(), users::get, env::nanoTime, env::wallNanos);
        Audience audience = new Audience(this::execute);
        this.context = new ClientContext(
                replicator,
                commands,
                state,
                door,
                audience,
                new Connections(),
                new Preparations(env),
                host.budget(),
                host.metrics(),
                counters,
                env::nanoTime,
                env::wallNanos);
        MachineRunner.Dependencies shared = new MachineRunner.Dependencies(
                replicator,
                mail,
                host.heap(),
                host.metrics(),
                counters.slowLog,
                users,
                door,
                audience,
                command -> commands.lookUp(command).spec());
        this.runner = new MachineRunner(env, options, state, snapshots, shared, this);
    }

    private long now() {
        return runner.now();
    }

    private void execute(Runnable task) {
        runner.execute(task);
    }

    /** Returns the objects that all connections share. */
    public ClientContext context() {
        return context;
    }

    /** Returns the state machine thread. */
    public MachineRunner runner() {
        return runner;
    }

    /** Returns the replicated sessions, blocked commands and users. State machine thread only. */
    public Clients replicatedClients() {
        return state.clients();
    }

    @Override
    public InternalClient openInternal() {
        return LocalClient.ofEngine(context, runner);
    }

    @Override
    public Client openForwarding() {
        return LocalClient.toLeader(context, runner);
    }

    @Override
    public RemoteClient openRemote(RemoteConnection connection, long term) {
        return ClientCommands.ofRemote(connection, context, runner, term);
    }

    @Override
    public void recheckPermissions() {
        context.connections().recheck();
    }

    @Override
    public void refuseNew() {
        context.connections().refuseNew();
    }

    @Override
    public void stopPreparations() {
        context.preparations().close();
    }

    @Override
    public void closeInProcess() {
        context.connections().closeInProcess();
    }
}
