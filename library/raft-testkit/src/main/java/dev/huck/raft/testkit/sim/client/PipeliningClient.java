package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.testkit.check.SimClientOperation;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import dev.huck.raft.testkit.sim.machine.RegisterMachine;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that pipelines batches of commands on one connection, follows {@code TRY} redirections, and leaves
 * nodes that do not reply. It never retries a command.
 */
public final class PipeliningClient extends ReconnectingClient {
    private static final long REPLY_TIMEOUT_NANOS = 3_000 * MILLI;
    private static final int MAX_OUTSTANDING = 24;

    /** The placeholder, among the outstanding operations, for a command that changes the connection's read settings. */
    private static final SimClientOperation SETTING =
            new SimClientOperation(0, 0, SimClientOperation.OperationType.GET, 0, 0, Consistency.LOW, 0);

    private final RegisterWorkload workload;
    private final SimulationRunProfile profile;
    private final Deque<SimClientOperation> outstanding = new ArrayDeque<>();
    private int connectionNumber;
    /** The connection's read settings; null for the node's default. */
    private @Nullable ReadConsistencySettings reading;

    private boolean isFinishing;
    private boolean finished;
    private long finalOperation;

    public PipeliningClient(
            SimWorld world, List<SimHost> hosts, RegisterWorkload workload, SimulationRunProfile profile, int number) {
        super(world, hosts, "client " + number, number, world.random("client " + number));
        this.workload = workload;
        this.profile = profile;
    }

    /** Makes the client send only one last write, which must succeed. */
    public void finish() {
        isFinishing = true;
    }

    /** Whether the last write was answered. */
    public boolean isFinished() {
        return finished;
    }

    /** Disconnects without waiting for replies; the client later reconnects to a random node. */
    public boolean hangUp() {
        if (connection() != null) {
            world.trace(-1, name + " hangs up");
        }
        return disconnect();
    }

    @Override
    int newConnectionNumber() {
        connectionNumber = workload.newConnection();
        return connectionNumber;
    }

    @Override
    void act() {
        if (finished) {
            return;
        }
        SimConnection open = ensureConnected();
        if (open == null) {
            scheduleSoon();
            return;
        }
        SimClientOperation oldest = oldest();
        if (oldest != null && world.now() - oldest.invoked > REPLY_TIMEOUT_NANOS) {
            world.trace(-1, name + " gives up on " + oldest);
            disconnect();
            schedule(5 * MILLI);
            return;
        }
        if (isFinishing) {
            if (outstanding.isEmpty()) {
                send(open, 1);
            }
            schedule(300 * MILLI);
            return;
        }
        if (outstanding.size() < MAX_OUTSTANDING && world.now() >= profile.silentUntil) {
            send(open, 1 + random.nextInt(profile.pipeline));
        }
        schedule(MILLI + random.exponential(profile.thinkNanos));
    }

    private @Nullable SimClientOperation oldest() {
        for (SimClientOperation operation : outstanding) {
            if (operation != SETTING) {
                return operation;
            }
        }
        return null;
    }

    private void send(SimConnection open, int count) {
        List<Command> commands = new ArrayList<>();
        long first = 0;
        if (!isFinishing && random.chance(profile.readSettingsChangeRate)) {
            ReadConsistencySettings next = ReadConsistencySettings.draw(random, workload.highestSeen());
            reading = next;
            outstanding.add(SETTING);
            commands.add(next.command());
        }
        for (int i = 0; i < count; i++) {
            SimClientOperation operation =
                    isFinishing ? workload.nextWrite(connectionNumber) : workload.next(connectionNumber, reading);
            if (i == 0) {
                first = operation.id;
            }
            if (isFinishing) {
                finalOperation = operation.id;
            }
            outstanding.add(operation);
            commands.add(RegisterMachine.command(operation.kind, operation.key, operation.id, workload.padding()));
            if (world.isTraced()) {
                world.trace(-1, name + " sends to n" + node() + " " + operation);
            }
        }
        open.send(commands, first);
    }

    @Override
    public void replied(SimConnection from, List<SimReply> replies) {
        if (from != connection()) {
            return;
        }
        String redirect = null;
        boolean refused = false;
        for (SimReply reply : replies) {
            SimClientOperation operation = outstanding.poll();
            if (operation == null) {
                world.violated("answers", name + " gets an unexpected extra reply: " + reply);
                return;
            }
            if (operation == SETTING) {
                if (!"OK".equals(reply.text())) {
                    world.violated("answers", "RAFT READ is answered with " + reply);
                }
                continue;
            }
            workload.answered(operation, reply);
            if (world.isTraced()) {
                world.trace(-1, name + " learns " + operation + text(reply));
            }
            if (operation.outcome == OperationOutcome.DONE && operation.id == finalOperation) {
                finished = true;
            }
            if (operation.outcome == OperationOutcome.REFUSED) {
                refused = true;
                redirect = reply.text() != null && reply.text().startsWith("TRY ")
                        ? reply.text().substring(4)
                        : redirect;
            }
        }
        if (refused && outstanding.isEmpty()) {
            if (redirect == null) {
                disconnect();
            } else if (!follow(redirect)) {
                world.violated("answers", "a client is redirected to " + redirect + ", which is no node's address");
            }
        }
    }

    private static String text(SimReply reply) {
        return reply.text() == null ? "" : " '" + reply.text() + "'";
    }

    @Override
    void onDisconnected() {
        reading = null;
        for (SimClientOperation operation : outstanding) {
            if (operation != SETTING) {
                operation.outcome = OperationOutcome.UNKNOWN;
            }
        }
        outstanding.clear();
    }
}
