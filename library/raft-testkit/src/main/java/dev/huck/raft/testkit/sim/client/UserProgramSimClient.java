package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a user's client program: sends the commands that the program chooses, and notifies the program of their
 * outcomes.
 */
public final class UserProgramSimClient {
    /** After this time without a reply, a connection is closed unless it was chosen to keep waiting. */
    private static final long REPLY_TIMEOUT_NANOS = 3_000 * ReconnectingClient.MILLI;

    private final SimWorld world;
    private final StormProgram program;
    private final int number;
    private final List<ProgramConnection> connections;
    /** Whether some nodes may never reply, even after the faults have ended. */
    private final boolean nodesMayNeverReply;

    private int answeredCount;

    /**
     * @param number a number that is unique among all clients
     */
    public UserProgramSimClient(
            SimWorld world, List<SimHost> hosts, SimulationRunProfile profile, StormProgram program, int number) {
        this.world = world;
        this.program = program;
        this.number = number;
        this.nodesMayNeverReply = profile.rate(SimFaultKind.CORE) > 0;
        this.connections = IntStream.range(0, program.connections())
                .mapToObj(line -> new ProgramConnection(hosts, line))
                .toList();
    }

    /** Starts the program. */
    public void start() {
        connections.forEach(ProgramConnection::scheduleSoon);
    }

    /** Notifies the program that no more faults happen. */
    public void finish() {
        checked(program::finish);
    }

    /** Returns whether the program has finished. */
    public boolean isFinished() {
        return program.isFinished();
    }

    /** Returns how many commands were answered. */
    public int answeredCount() {
        return answeredCount;
    }

    /** Closes a random one of the program's connections. */
    public boolean hangUp(SimRandom random) {
        return connections.get(random.nextInt(connections.size())).disconnect();
    }

    /** Closes all of the program's connections. */
    public void disconnectAll() {
        connections.forEach(ProgramConnection::disconnect);
    }

    private int firstConnectionNumber(int index) {
        return number * 100_000 + index * 10_000;
    }

    private static Result result(SimReply reply) {
        String text = reply.text();
        byte[] bytes = reply.bytes();
        if (text != null) {
            return reply.isError() ? new Result.Error(text) : new Result.Simple(text);
        }
        return bytes == null ? new Result.Nil() : new Result.Bulk(bytes);
    }

    private void checked(Runnable step) {
        try {
            step.run();
        } catch (AssertionError e) {
            world.violated("a program's expectations", String.valueOf(e.getMessage()));
        }
    }

    /** One of the program's connections, which sends one command at a time. */
    private final class ProgramConnection extends ReconnectingClient {
        /** The connection's index within the program, from 0. */
        private final int index;

        private int lastConnectionNumber;
        /** Whether the connection keeps waiting for a reply as long as its node is alive. */
        private boolean keepsWaiting;

        private @Nullable Command pendingCommand;
        private long since;

        /** Whether the next reply confirms that tracking is on. */
        private boolean awaitsTrackingReply;

        ProgramConnection(List<SimHost> hosts, int index) {
            super(
                    UserProgramSimClient.this.world,
                    hosts,
                    "program " + number,
                    firstConnectionNumber(index),
                    UserProgramSimClient.this.world.random("program " + number + " line " + index));
            this.index = index;
            this.lastConnectionNumber = firstConnectionNumber(index);
        }

        @Override
        int newConnectionNumber() {
            return ++lastConnectionNumber;
        }

        @Override
        void onConnected() {
            keepsWaiting = !nodesMayNeverReply && random.nextBoolean();
            awaitsTrackingReply = program.caches(index);
            if (awaitsTrackingReply) {
                Objects.requireNonNull(connection()).track(random.nextInt(4) == 0);
            }
        }

        @Override
        void act() {
            if (program.isFinished()) {
                return;
            }
            scheduleSoon();
            SimConnection open = ensureConnected();
            if (open == null) {
                return;
            }
            if (pendingCommand == null) {
                checked(() -> pendingCommand = program.next(index, world.now()));
                if (pendingCommand != null) {
                    trace("sends to n" + node(), pendingCommand, "");
                    since = world.now();
                    open.send(List.of(pendingCommand), answeredCount);
                }
            } else if (world.now() - since > REPLY_TIMEOUT_NANOS && !(keepsWaiting && isServerAlive())) {
                disconnect();
            }
        }

        @Override
        public void replied(SimConnection from, List<SimReply> replies) {
            for (SimReply reply : replies) {
                if (from == connection()) {
                    replied(reply);
                }
            }
        }

        private void replied(SimReply reply) {
            if (SimConnection.INVALIDATION.equals(reply.text())) {
                String key = reply.bytes() == null ? null : new String(reply.bytes(), StandardCharsets.UTF_8);
                checked(() -> program.invalidated(index, key));
                return;
            }
            if (awaitsTrackingReply) {
                awaitsTrackingReply = false;
                if (reply.isError()) {
                    world.violated("answers", name + " can't cache keys: " + reply.text());
                }
                return;
            }
            Command command = pendingCommand;
            if (command == null) {
                world.violated("answers", name + " gets an unexpected extra reply: " + reply);
                return;
            }
            String text = reply.bytes() == null ? reply.text() : new String(reply.bytes(), StandardCharsets.UTF_8);
            trace("learns of", command, " '" + text + "'");
            if (reply.isError() && String.valueOf(text).matches("(TRY|CLUSTERDOWN|BUSY|LOADING|MACHINE|UNKNOWN) .*")) {
                disconnect();
                if (String.valueOf(text).startsWith("TRY ")) {
                    follow(String.valueOf(text).substring(4));
                }
            } else {
                pendingCommand = null;
                answeredCount++;
                List<Result> elements = reply.elements().stream()
                        .map(UserProgramSimClient::result)
                        .toList();
                checked(
                        elements.isEmpty()
                                ? () -> program.received(index, command, result(reply), world.now())
                                : () -> program.receivedElements(index, command, elements, world.now()));
            }
        }

        @Override
        void onDisconnected() {
            if (program.caches(index)) {
                checked(() -> program.invalidated(index, null));
            }
            Command lost = pendingCommand;
            pendingCommand = null;
            if (lost != null) {
                checked(() -> program.unanswered(index, lost));
            }
        }
    }
}
