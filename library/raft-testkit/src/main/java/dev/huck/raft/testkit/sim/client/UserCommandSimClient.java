package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.internal.ReservedErrors;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimConnection;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimReply;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A simulated client that sends a user's commands and follows redirections. It only checks that every command is
 * eventually answered.
 */
public final class UserCommandSimClient extends ReconnectingClient {
    /** Receives the outcomes of all commands that were not refused. */
    public interface CommandHistory {
        /** A history that ignores all outcomes. */
        CommandHistory NONE = new CommandHistory() {
            @Override
            public void answered(Command command, long called, long returned, String answer) {}

            @Override
            public void unanswered(Command command, long called) {}
        };

        void answered(Command command, long called, long returned, String answer);

        /** Records a command that got no reply, and that may have taken effect or may still do so. */
        void unanswered(Command command, long called);

        /**
         * Returns whether a running node must answer the command within a bounded time, so that a client may keep
         * waiting for the reply.
         */
        default boolean hasBoundedWait(Command command) {
            return false;
        }
    }

    private record PendingCommand(Command command, long called) {}

    private static final long REPLY_TIMEOUT_NANOS = 3_000 * MILLI;
    /** The longest time that a reply may take once all faults are over. */
    private static final long MAX_REPLY_NANOS = 12_000 * MILLI;

    private final SimulationRunProfile profile;
    private final Function<? super RandomGenerator, Command> commands;
    private final SimRandom content;
    private final SimRandom waitChoices;
    private final CommandHistory history;
    /** Whether the client stays connected until all commands that must be answered are answered. */
    private boolean keepsWaiting;

    private final Deque<PendingCommand> outstanding = new ArrayDeque<>();
    private int lastConnectionNumber;
    private long since;
    private boolean isFinishing;
    private long finishingSince;
    private boolean finished;
    private int answeredCount;

    public UserCommandSimClient(
            SimWorld world,
            List<SimHost> hosts,
            SimulationRunProfile profile,
            Function<? super RandomGenerator, Command> commands,
            int number,
            CommandHistory history) {
        super(world, hosts, "client " + number, number, world.random("client " + number));
        this.history = history;
        this.profile = profile;
        this.commands = commands;
        this.lastConnectionNumber = number * 100_000;
        this.content = world.random("commands of client " + number);
        this.waitChoices = world.random("patience of client " + number);
    }

    public void finish() {
        isFinishing = true;
        finishingSince = world.now();
    }

    public boolean isFinished() {
        return finished;
    }

    public int answeredCount() {
        return answeredCount;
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
        if (!outstanding.isEmpty() && world.now() - waitStart() > REPLY_TIMEOUT_NANOS && !shouldKeepWaiting()) {
            disconnect();
            schedule(5 * MILLI);
            return;
        }
        boolean silent = !isFinishing && world.now() < profile.silentUntil;
        if (!silent && (outstanding.isEmpty() || (!isFinishing && outstanding.size() < 24))) {
            send(open, isFinishing ? 1 : 1 + random.nextInt(profile.pipeline));
        }
        schedule(isFinishing ? 300 * MILLI : MILLI + random.exponential(profile.thinkNanos));
    }

    /** A node whose disk hangs for good may fail a pipeline's reads one after another, so its replies do not extend the wait. */
    private long waitStart() {
        return isFinishing && !isServerAlive() ? outstanding.getFirst().called : since;
    }

    /**
     * Returns whether the client keeps waiting for a reply from a live node. Reports a violation if the reply is
     * overdue after all faults are over.
     */
    private boolean shouldKeepWaiting() {
        boolean must = keepsWaiting
                && isServerAlive()
                && outstanding.stream().allMatch(each -> history.hasBoundedWait(each.command));
        if (must && isFinishing && world.now() - Math.max(since, finishingSince) > MAX_REPLY_NANOS) {
            PendingCommand oldest = outstanding.getFirst();
            world.violated(
                    "answers",
                    name + " of n" + node() + " has waited " + (world.now() - oldest.called) / MILLI
                            + " ms for the answer to '" + oldest.command.name() + "'");
        }
        return must;
    }

    @Override
    int newConnectionNumber() {
        return ++lastConnectionNumber;
    }

    @Override
    void onConnected() {
        keepsWaiting = waitChoices.nextBoolean();
    }

    public boolean hangUp() {
        return disconnect();
    }

    private void send(SimConnection open, int count) {
        List<Command> batch = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Command command = commands.apply(content);
            batch.add(command);
            outstanding.add(new PendingCommand(command, world.now()));
            trace("sends to n" + node(), command, "");
        }
        since = world.now();
        open.send(batch, answeredCount);
    }

    @Override
    public void replied(SimConnection from, List<SimReply> replies) {
        if (from != connection()) {
            return;
        }
        since = world.now();
        boolean refused = false;
        String leader = "";
        for (SimReply reply : replies) {
            PendingCommand asked = outstanding.poll();
            if (asked == null) {
                world.violated("answers", name + " gets an unexpected extra reply: " + reply);
                return;
            }
            String text = reply.text() == null ? "" : reply.text();
            trace("learns of", asked.command, world.isTraced() ? " '" + text + "'" : "");
            if (reply.isError() && text.matches("(TRY|CLUSTERDOWN|BUSY|LOADING) .*")) {
                refused = true;
                leader = text.startsWith("TRY ") ? text.substring(4) : leader;
            } else if (reply.isError() && text.matches("(MACHINE|UNKNOWN) .*")) {
                history.unanswered(asked.command, asked.called);
                refused = true;
            } else {
                history.answered(
                        asked.command,
                        asked.called,
                        world.now(),
                        reply.isError() ? ReservedErrors.unescape(text) : text);
                answeredCount++;
                finished |= isFinishing;
            }
        }
        if (refused && outstanding.isEmpty()) {
            disconnect();
            if (!leader.isEmpty()) {
                follow(leader);
            }
        }
    }

    /** Records the outstanding commands as unanswered; later replies to them are ignored. */
    @Override
    void onDisconnected() {
        outstanding.forEach(lost -> history.unanswered(lost.command, lost.called));
        outstanding.clear();
    }
}
