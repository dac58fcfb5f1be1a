package dev.huck.runtime.connection;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Options;
import dev.huck.runtime.apply.EngineAccess;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.apply.UserFreshnessTracker;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.pubsub.PubSubService;
import dev.huck.runtime.reply.MonitorLineFormatter;
import dev.huck.runtime.request.ConnectedClients;
import dev.huck.runtime.request.ForwardedClient;
import dev.huck.runtime.request.ForwardedConnection;
import dev.huck.runtime.request.InternalClient;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.user.AclLog;
import dev.huck.runtime.user.AuthenticationUserTable;
import dev.huck.runtime.user.Authenticator;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates the state machine thread and the context of the connections, and connects the two. Connections call {@link StateMachineRunner}
 * directly; the runner reaches the connections only through {@link ConnectedClients}.
 */
public final class ServerWiring implements ConnectedClients {
    private static final Logger LOG = EngineLogger.of(ServerWiring.class);

    private final Function<String, Optional<String>> objectionToUser;
    private final AuthenticationUserTable users = new AuthenticationUserTable();
    private final ReplicatedState state;
    private final SharedConnectionContext context;
    private final StateMachineRunner runner;
    private volatile Runnable usersListener = () -> {};

    /**
     * Creates both sides, with an empty state machine.
     *
     * @param commands the commands that the node answers itself
     * @param group connects the server to the node's other groups
     */
    public ServerWiring(
            ProcessResources host,
            MachineSource machines,
            SnapshotStore snapshots,
            EngineAccess engine,
            BuiltInCommandTable commands,
            ClientCounters counters,
            GroupContext group) {
        NodeEnvironment env = host.environment();
        Options options = host.options();
        this.objectionToUser = env::objectionToUser;
        this.state = new ReplicatedState(machines, snapshots, this::now, host.clock()::agreedNanos);
        Authenticator inherited = group.sharedAuthenticator();
        AclLog denials = inherited == null ? new AclLog() : inherited.log();
        Authenticator own = new Authenticator(options.password(), users::get, env::nanoTime, env::wallNanos, denials);
        Authenticator authenticator = Objects.requireNonNullElse(inherited, own);
        PubSubService pubSub = new PubSubService(this::execute, host.budget().limit() / 4);
        this.context = new SharedConnectionContext(
                engine.proposer(),
                engine.cluster(),
                commands,
                state,
                authenticator,
                pubSub,
                new ConnectionRegistry(),
                this,
                new CommandPreparer(env),
                host.budget(),
                host.metrics(),
                counters,
                env::nanoTime,
                env::wallNanos,
                group);
        StateMachineRunner.Dependencies shared = new StateMachineRunner.Dependencies(
                host,
                engine,
                snapshots,
                counters,
                users,
                own,
                pubSub,
                command -> commands.lookUp(command).spec());
        this.runner = new StateMachineRunner(state, shared, this);
        if (inherited == null) {
            own.trackFreshness(new UserFreshnessTracker(engine.cluster(), runner, users, options));
        }
        state.observer().reportTo(counters, this::specOf, commands::mayBeAudited, this::monitorScript);
    }

    private @Nullable CommandSpec specOf(Command command) {
        CommandSpec spec = context.commands().lookUp(command).spec();
        return spec == null ? state.machine().commands().spec(command) : spec;
    }

    private void monitorScript(Command command, int database) {
        PubSubService monitors = context.pubSub().scriptMonitors();
        if (monitors.isMonitored()) {
            long now = context.wallClock().getAsLong();
            monitors.sendToMonitors(MonitorLineFormatter.of(command, database, "lua", now));
        }
    }

    private long now() {
        return runner.now();
    }

    private void execute(Runnable task) {
        runner.execute(task);
    }

    /** Returns the objects that all connections share. */
    public SharedConnectionContext context() {
        return context;
    }

    /** Sets a task that the state machine thread runs after each change of the users. */
    public void onUsersChanged(Runnable listener) {
        usersListener = listener;
    }

    /** Returns the state machine thread. */
    public StateMachineRunner runner() {
        return runner;
    }

    /** Returns the replicated sessions, blocked commands and users. State machine thread only. */
    public ReplicatedClientState replicatedClients() {
        return state.clients();
    }

    @Override
    public InternalClient openInternal() {
        return LocalClient.internal(context, runner);
    }

    @Override
    public InternalClient openWaiting() {
        LocalClient client = LocalClient.internal(context, runner);
        client.waitForLeaders();
        return client;
    }

    @Override
    public Client openFor(String remote, @Nullable ConnectionPrincipal user) {
        return new LocalClient(context, runner, remote, ClientKind.EXTERNAL, user);
    }

    @Override
    public InternalClient openWaitingAndForwarding() {
        LocalClient client = LocalClient.forwarding(context, runner);
        client.waitForLeaders();
        return client;
    }

    @Override
    public InternalClient openForwarding() {
        return LocalClient.forwarding(context, runner);
    }

    @Override
    public ForwardedClient openRemote(ForwardedConnection connection, long term) {
        connection.limitReplies(context.budget().replies());
        return new GroupChannel(connection, context, runner, ClientKind.INTERNAL, term, null);
    }

    @Override
    public void disconnectBlocked() {
        context.connections().disconnectBlocked();
    }

    @Override
    public void recheckPermissions() {
        context.connections().recheckPermissions();
        context.group().onUsersChanged();
        usersListener.run();
        // The users come from another node or from existing data, and a committed entry can't be refused.
        users.get().users().keySet().stream()
                .flatMap(name -> objectionToUser.apply(name).stream())
                .findFirst()
                .ifPresent(objection -> LOG.warn("this cluster has users, but {}", objection));
    }

    @Override
    public void refuseNew() {
        context.connections().refuseNew();
    }

    @Override
    public void stopPreparations() {
        context.preparer().close();
    }

    @Override
    public void closeInProcess() {
        context.connections().closeInProcess();
    }
}
