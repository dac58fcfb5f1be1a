package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client's connection to one node after the other: another one when it ends, or the leader when a node names it. */
final class Line {
    private final SimWorld world;
    private final List<SimHost> hosts;
    private final SimConnection.Peer client;
    private final String name;
    private final int number;
    private final SimRandom random;
    private @Nullable SimConnection connection;
    /** What it is connected to. */
    private @Nullable SimProcess server;

    private int connections;
    private int target;

    /**
     * Creates a line without a connection.
     *
     * @param client is told what happens to the connections
     * @param name of the client, for the trace
     * @param number far enough from those of others that each connection can have one of its own
     */
    Line(SimWorld world, List<SimHost> hosts, SimConnection.Peer client, String name, int number, SimRandom random) {
        this.world = world;
        this.hosts = hosts;
        this.client = client;
        this.name = name;
        this.number = number;
        this.random = random;
        this.target = random.nextInt(hosts.size());
    }

    /** The connection; null if there is none. */
    @Nullable
    SimConnection connection() {
        return connection;
    }

    /** The node to which it is connected, or will be next, from 1. */
    int node() {
        return target + 1;
    }

    /** Connects to the next node; returns null if that does not run. */
    @Nullable
    SimConnection connect() {
        SimProcess process = hosts.get(target).process();
        if (process == null || !process.isAlive()) {
            target = random.nextInt(hosts.size());
            return null;
        }
        int unique = number + ++connections;
        SimConnection opened = new SimConnection(world, process, client, unique, world.random("connection " + unique));
        opened.connect();
        connection = opened;
        server = process;
        return opened;
    }

    /** Whether the node can still answer. */
    boolean isServed() {
        return server != null && server.isAlive() && !hosts.get(target).isGone();
    }

    /** The connection has ended. */
    void ended() {
        connection = null;
        server = null;
        target = random.nextInt(hosts.size());
    }

    /** Follows a redirection instead of choosing a random node. */
    void follow(String address) {
        for (SimHost host : hosts) {
            if (host.wasAt(address)) {
                target = host.number();
            }
        }
    }

    /** Writes into the trace what becomes of a command. */
    void tell(String what, Command command, String more) {
        if (world.isTraced()) {
            StringBuilder text = new StringBuilder(name + " " + what + " " + command.name());
            for (int i = 0; i < command.count(); i++) {
                text.append(' ').append(command.string(i));
            }
            world.trace(-1, text + more);
        }
    }
}
