package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the simulated clients that hold one connection at a time. After a connection has ended, the client
 * connects to a random node, unless it follows a redirection.
 */
abstract class ReconnectingClient implements SimConnection.ClientEndpoint {
    static final long MILLI = 1_000_000L;

    final SimWorld world;
    final SimRandom random;
    /** The client's name in the trace and in violations. */
    final String name;

    private final List<SimHost> hosts;
    private final int eventNumber;
    private @Nullable SimConnection connection;
    private @Nullable SimProcess server;
    private int target;

    ReconnectingClient(SimWorld world, List<SimHost> hosts, String name, int eventNumber, SimRandom random) {
        this.world = world;
        this.hosts = hosts;
        this.name = name;
        this.eventNumber = eventNumber;
        this.random = random;
        this.target = random.nextInt(hosts.size());
    }

    /** Takes the client's next step, and schedules the following step unless the client has finished. */
    abstract void act();

    /** Returns a connection number that is unique in the simulation. */
    abstract int newConnectionNumber();

    /** Called after a connection has been opened. */
    void onConnected() {}

    /** Called after the connection has ended. Unanswered commands may have taken effect. */
    abstract void onDisconnected();

    /** Schedules the client's first step. */
    public void start() {
        schedule(random.nextLong(200 * MILLI));
    }

    final void schedule(long delayNanos) {
        world.scheduleIn(delayNanos, SimEvent.EventType.CLIENT, eventNumber, this::act);
    }

    final void scheduleSoon() {
        schedule(20 * MILLI + random.nextLong(80 * MILLI));
    }

    final @Nullable SimConnection connection() {
        return connection;
    }

    /** Returns the number, from 1, of the node to which the client is connected or will connect next. */
    final int node() {
        return target + 1;
    }

    /** Returns the open connection, or else connects to the next node. Returns null if that node is not running. */
    final @Nullable SimConnection ensureConnected() {
        if (connection != null) {
            return connection;
        }
        SimProcess process = hosts.get(target).process();
        if (process == null || !process.isAlive()) {
            target = random.nextInt(hosts.size());
            return null;
        }
        int number = newConnectionNumber();
        SimConnection opened = new SimConnection(world, process, this, number, world.random("connection " + number));
        opened.connect();
        connection = opened;
        server = process;
        onConnected();
        return opened;
    }

    /** Returns whether the process at the other end of the connection can still reply. */
    final boolean isServerAlive() {
        return server != null && server.isAlive() && !hosts.get(target).isPermanentlyDown();
    }

    /** Closes the connection without waiting for replies. Returns false if there was no connection. */
    final boolean disconnect() {
        if (connection == null) {
            return false;
        }
        reconnectTo(1 + random.nextInt(hosts.size()));
        return true;
    }

    /** Closes the connection, if there is one, and makes the given node the target of the next connection. */
    final void reconnectTo(int node) {
        target = node - 1;
        if (connection != null) {
            connection.closeFromClient();
            forgetConnection();
        }
    }

    /** Reconnects to the node that has the given address, or else had it. Returns false if there is no such node. */
    final boolean follow(String address) {
        Optional<SimHost> found = hosts.stream()
                .filter(host -> host.hasOrHadAddress(address))
                .max(Comparator.comparing(host -> host.address().equals(address)));
        found.ifPresent(host -> reconnectTo(host.number() + 1));
        return found.isPresent();
    }

    @Override
    public final void closed(SimConnection from) {
        if (from == connection) {
            target = random.nextInt(hosts.size());
            forgetConnection();
        }
    }

    private void forgetConnection() {
        connection = null;
        server = null;
        onDisconnected();
    }

    /** Writes a line about a command into the trace. */
    final void trace(String action, Command command, String suffix) {
        if (world.isTraced()) {
            StringBuilder text = new StringBuilder(name + " " + action + " " + command.name());
            for (int i = 0; i < command.count(); i++) {
                text.append(' ').append(command.string(i));
            }
            world.trace(-1, text + suffix);
        }
    }
}
