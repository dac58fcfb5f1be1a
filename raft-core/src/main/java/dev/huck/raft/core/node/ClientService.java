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
 * Assembles what serves a node's clients, independently of what replicates: the machine, the commands and the
 * connections.
 */
public final class ClientService implements MachineFactory {
    private final Host host;
    private final Supplier<? extends Machine> machines;
    private final SnapshotFiles snapshots;
    private final Runnable shutdown;
    // Set while the node is constructed, and read by other threads through a final field of it.
    private @Nullable ServerWiring wiring;

    /**
     * Creates a service that is not open yet.
     *
     * @param host the process
     * @param machines creates new machines
     * @param snapshots of the machine
     * @param shutdown stops the node; does not wait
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
     * A client has connected.
     *
     * @param connection takes the replies
     * @return takes the commands
     */
    public Session connected(ClientConnection connection) {
        return new ClientCommands(connection, context(), machine());
    }

    /** @return a new client in this process */
    public Client client() {
        return new LocalClient(context(), machine());
    }

    /**
     * Opens a client for a connection of another protocol.
     *
     * @param remote the address of the connection's client
     * @return the client
     */
    public Client client(String remote) {
        return new LocalClient(context(), machine(), remote);
    }

    /** Passes the messages of a channel on; ends that when the result is run. */
    public Runnable listen(String channel, MessageListener listener) {
        return context().audience().listen(channel, listener);
    }

    /** Whether somebody may run a command. */
    public boolean may(String remote, String user, String password, Command command) {
        try (LocalClient client = new LocalClient(context(), machine(), remote)) {
            return client.may(user, password, command);
        }
    }

    /** Statistics about clients. */
    public ClientCounters counters() {
        return context().counters();
    }

    /** Why the machine can't be trusted; null if it can. */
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
