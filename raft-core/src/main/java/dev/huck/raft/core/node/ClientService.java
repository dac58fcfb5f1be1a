package dev.huck.raft.core.node;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MessageListener;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.core.commands.BuiltIns;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.contract.MachineFactory;
import dev.huck.raft.core.contract.Mail;
import dev.huck.raft.core.contract.ReplicatedMachine;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.host.ClientCounters;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.service.ClientCommands;
import dev.huck.raft.core.service.ClientContext;
import dev.huck.raft.core.service.LocalClient;
import dev.huck.raft.core.service.MachineRunner;
import dev.huck.raft.core.service.ServerWiring;
import dev.huck.raft.core.session.Clients;
import dev.huck.raft.core.storage.SnapshotFiles;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the engine-independent part of a node: the state machine, the built-in commands and the client connections.
 */
public final class ClientService implements MachineFactory {
    private final Host host;
    private final Supplier<? extends Machine> machines;
    private final SnapshotFiles snapshots;
    private final Runnable shutdown;
    // Set while the node is constructed. Other threads see the value because they reach it through a final field of the
    // node.
    private @Nullable ServerWiring wiring;

    /**
     * Creates a service that serves no clients until {@link #open} is called.
     *
     * @param host the resources that the whole process shares
     * @param machines creates new state machine instances
     * @param snapshots the stored snapshots of the state machine
     * @param shutdown starts stopping the node, without waiting for the end
     */
    public ClientService(Host host, Supplier<? extends Machine> machines, SnapshotFiles snapshots, Runnable shutdown) {
        this.shutdown = shutdown;
        this.host = host;
        this.machines = machines;
        this.snapshots = snapshots;
    }

    @Override
    public ReplicatedMachine open(Replicator replicator, Cluster cluster, Mail mail) {
        Environment environment = host.environment();
        ClientCounters counters = new ClientCounters(environment.nanoTime());
        BuiltIns commands = new BuiltIns(
                host,
                cluster,
                counters,
                snapshots,
                this::client,
                shutdown,
                host.transport().commands(),
                host.transport().settings());
        ServerWiring opened = new ServerWiring(host, machines, snapshots, replicator, mail, commands, counters);
        commands.check(opened.context().machine());
        opened.runner().boot();
        wiring = opened;
        return opened.runner();
    }

    /**
     * Creates the handler for a new client connection.
     *
     * @param connection receives the replies
     * @return the handler that receives the connection's commands
     */
    public Session connected(ClientConnection connection) {
        return new ClientCommands(connection, context(), machine());
    }

    /** Opens an in-process client with all permissions. */
    public Client client() {
        return new LocalClient(context(), machine());
    }

    /**
     * Opens an in-process client that acts for a connection of another protocol, such as HTTP.
     *
     * @param remote the address of that connection's client
     */
    public Client client(String remote) {
        return new LocalClient(context(), machine(), remote);
    }

    /** Subscribes an in-process listener to a channel, and returns an action that unsubscribes the listener. */
    public Runnable listen(String channel, MessageListener listener) {
        return context().audience().listen(channel, listener);
    }

    /** Whether the given credentials permit a command. */
    public boolean may(String remote, String user, String password, Command command) {
        try (LocalClient client = new LocalClient(context(), machine(), remote)) {
            return client.may(user, password, command);
        }
    }

    /** Returns the statistics about clients. */
    public ClientCounters counters() {
        return context().counters();
    }

    /** Returns the error reply for clients while the state machine is out of service; null while it is in service. */
    @Nullable
    public String suspect() {
        return machine().suspect();
    }

    Clients replicated() {
        return wiring().replicatedClients();
    }

    private ClientContext context() {
        return wiring().context();
    }

    private MachineRunner machine() {
        return wiring().runner();
    }

    private ServerWiring wiring() {
        return Objects.requireNonNull(wiring, "not open");
    }
}
