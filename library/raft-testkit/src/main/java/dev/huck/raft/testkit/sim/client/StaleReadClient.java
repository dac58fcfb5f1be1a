package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.testkit.check.SimClientOperation;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that only reads, with a staleness bound, so it is not redirected to the leader and may stay at a
 * lagging node. It reads in bursts, to check that a node does not reuse the leader's read index from one read for the
 * next read.
 */
public final class StaleReadClient implements SimConnection.ClientEndpoint {
    private static final long MILLI = 1_000_000L;
    private static final long REPLY_TIMEOUT_NANOS = 3_000 * MILLI;
    private static final int BURST = 4;

    private final SimWorld world;
    private final List<SimHost> hosts;
    private final RegisterWorkload workload;
    private final SimRandom random;
    private final int number;
    /** The reads that have no reply yet. */
    private final Deque<SimClientOperation> outstanding = new ArrayDeque<>();

    private @Nullable SimConnection connection;
    private int connectionNumber;
    private ReadConsistencySettings reading = new ReadConsistencySettings(Consistency.LOW, 0, 0);
    /** Whether the command with the read settings was answered. */
    private boolean settingAnswered;

    private int leftOfBurst;
    private long staysUntil;
    private boolean isStopped;

    public StaleReadClient(SimWorld world, List<SimHost> hosts, RegisterWorkload workload, int number) {
        this.world = world;
        this.hosts = hosts;
        this.workload = workload;
        this.number = number;
        this.random = world.random("reader " + number);
    }

    public void start() {
        later(random.nextLong(200 * MILLI));
    }

    /** Stops reading. */
    public void finish() {
        isStopped = true;
        leave();
    }

    private void later(long delay) {
        world.scheduleIn(delay, SimEvent.EventType.CLIENT, 2_000 + number, this::act);
    }

    private void act() {
        if (isStopped) {
            return;
        }
        SimClientOperation oldest = outstanding.peek();
        boolean isTimedOut = oldest != null && world.now() - oldest.invoked > REPLY_TIMEOUT_NANOS;
        if (isTimedOut || (oldest == null && world.now() > staysUntil)) {
            leave();
        }
        SimConnection open = connection;
        if (open != null) {
            send(open, List.of());
        } else if (!connect()) {
            later(100 * MILLI);
            return;
        }
        if (leftOfBurst == 0) {
            leftOfBurst = BURST;
            later(random.exponential(300 * MILLI));
        } else {
            leftOfBurst--;
            later(random.exponential(2 * MILLI));
        }
    }

    private void send(SimConnection open, List<Command> first) {
        SimClientOperation read = workload.nextRead(connectionNumber, reading, random);
        outstanding.add(read);
        List<Command> commands = new ArrayList<>(first);
        commands.add(RegisterMachine.command(read.kind, read.key, read.id, 0));
        open.send(commands, read.id);
    }

    private boolean connect() {
        SimProcess process = hosts.get(random.nextInt(hosts.size())).process();
        if (process == null || !process.isAlive()) {
            return false;
        }
        connectionNumber = workload.newConnection();
        SimConnection opened = new SimConnection(
                world, process, this, connectionNumber, world.random("connection " + connectionNumber));
        opened.connect();
        connection = opened;
        staysUntil = world.now() + random.exponential(4_000 * MILLI);
        reading = new ReadConsistencySettings(Consistency.LOW, random.nextBoolean() ? 0 : random.nextLong(60), 0);
        settingAnswered = false;
        send(opened, List.of(reading.command()));
        return true;
    }

    @Override
    public void replied(SimConnection from, List<SimReply> replies) {
        if (from != connection) {
            return;
        }
        for (SimReply reply : replies) {
            if (!settingAnswered) {
                settingAnswered = true;
                if (!"OK".equals(reply.text())) {
                    world.violated("answers", "RAFT READ is answered with " + reply);
                }
                continue;
            }
            SimClientOperation read = outstanding.poll();
            if (read == null) {
                world.violated("answers", "reader " + number + " gets an unexpected extra reply: " + reply);
                return;
            }
            workload.answered(read, reply);
            if (world.isTraced()) {
                world.trace(-1, "reader " + number + " learns " + read);
            }
        }
    }

    @Override
    public void closed(SimConnection from) {
        if (from == connection) {
            disconnected();
        }
    }

    private void leave() {
        SimConnection open = connection;
        if (open != null) {
            open.closeFromClient();
            disconnected();
        }
    }

    private void disconnected() {
        connection = null;
        outstanding.forEach(read -> read.outcome = OperationOutcome.UNKNOWN);
        outstanding.clear();
    }
}
