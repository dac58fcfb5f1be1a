package dev.huck.raft.testkit.sim.client;

import dev.huck.raft.api.Command;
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
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that writes in a client session, drops many of the replies, and retries unanswered commands at any
 * node until it gets a reply or learns that its session has ended. It never waits for earlier attempts, so several
 * attempts of a command may be in progress.
 */
public final class RetryingSessionClient extends ReconnectingClient {
    private static final long REPLY_TIMEOUT_NANOS = 1_500 * MILLI;

    private final RegisterWorkload workload;
    private final SimulationRunProfile profile;

    /** The session's commands that have no reply yet, oldest first. */
    private final Deque<SimClientOperation> unanswered = new ArrayDeque<>();
    /** Commands that were answered while an earlier command was still unanswered. */
    private final Set<SimClientOperation> answered = new HashSet<>();
    /** Commands of which an attempt may have been executed. */
    private final Set<SimClientOperation> possiblyExecuted = new HashSet<>();
    /** The commands whose replies are expected on this connection; a null operation stands for opening the session. */
    private final Deque<SentAttempt> sent = new ArrayDeque<>();

    private List<SimClientOperation> numbered = new ArrayList<>();
    private long session;
    private long headNumber = 1;
    private int order;
    private boolean retry;
    private boolean isFinishing;
    private boolean finished;
    private @Nullable SimClientOperation last;
    /** The group to select on each connection; null for the default group. */
    private @Nullable String group;
    /** When the command that selects the group was sent; negative unless that command is unanswered. */
    private long selectingSince = -1;

    private record SentAttempt(@Nullable SimClientOperation operation, long at) {}

    public RetryingSessionClient(
            SimWorld world, List<SimHost> hosts, RegisterWorkload workload, SimulationRunProfile profile, int number) {
        super(world, hosts, "session client " + number, 1_000 + number, world.random("session client " + number));
        this.workload = workload;
        this.profile = profile;
    }

    /** Makes the client use a group, whose name no other group of the run may have. Call before the start. */
    public void select(String name) {
        group = name;
    }

    /** Makes the client send nothing more, because its group has been dropped. */
    public void giveUp() {
        finished = true;
        disconnect();
    }

    /** Makes the client stop dropping replies, and send only one last write, which must succeed. */
    public void finish() {
        isFinishing = true;
    }

    /** Whether the last write was answered. */
    public boolean isFinished() {
        return finished;
    }

    @Override
    void act() {
        if (finished) {
            return;
        }
        SentAttempt oldest = sent.peek();
        long since = oldest == null ? selectingSince : oldest.at;
        if (since >= 0 && world.now() - since > REPLY_TIMEOUT_NANOS) {
            disconnect();
        }
        SimConnection open = ensureConnected();
        if (open == null || selectingSince >= 0) {
            scheduleSoon();
            return;
        }
        if (session == 0) {
            if (sent.isEmpty()) {
                sent.add(new SentAttempt(null, world.now()));
                open.send(List.of(Command.of("raft", "session", "open")), 0);
            }
        } else if (isFinishing || world.now() >= profile.silentUntil) {
            send(open);
        }
        schedule(MILLI + random.exponential(isFinishing ? 100 * MILLI : profile.thinkNanos));
    }

    private void send(SimConnection open) {
        List<Command> commands = new ArrayList<>();
        if (retry) {
            retry = false;
            long at = headNumber;
            for (SimClientOperation operation : unanswered) {
                if (!answered.contains(operation)) {
                    commands.add(sessionCommand(operation, at));
                }
                at++;
            }
        }
        int more = isFinishing ? (unanswered.isEmpty() ? 1 : 0) : 1 + random.nextInt(profile.pipeline);
        while (more-- > 0 && unanswered.size() < profile.sessions.window()) {
            SimClientOperation operation = workload.nextWriteOfAnyKind(order, random);
            last = isFinishing ? operation : last;
            numbered.add(operation);
            unanswered.add(operation);
            commands.add(sessionCommand(operation, headNumber + unanswered.size() - 1));
        }
        if (!commands.isEmpty()) {
            open.send(commands, headNumber);
        }
    }

    private Command sessionCommand(SimClientOperation operation, long at) {
        sent.add(new SentAttempt(operation, world.now()));
        if (world.isTraced()) {
            world.trace(
                    -1,
                    name + " sends to n" + node() + " number " + at + " of " + session + " (first unanswered "
                            + headNumber + "): " + operation);
        }
        Command write = RegisterMachine.command(operation.kind, operation.key, operation.id, 0);
        return Command.of(
                "raft", "session", "do", session, at, headNumber, write.name(), write.string(0), write.string(1));
    }

    @Override
    int newConnectionNumber() {
        return workload.newConnection();
    }

    @Override
    void onConnected() {
        // Unanswered commands are sent first, in order.
        retry = true;
        if (group != null) {
            selectingSince = world.now();
            Objects.requireNonNull(connection()).send(List.of(Command.of("raft", "group", "use", group)), 0);
        }
    }

    @Override
    void onDisconnected() {
        for (SentAttempt each : sent) {
            if (each.operation != null) {
                possiblyExecuted.add(each.operation);
            }
        }
        sent.clear();
        selectingSince = -1;
    }

    @Override
    public void replied(SimConnection from, List<SimReply> replies) {
        if (from != connection()) {
            return;
        }
        if (selectingSince >= 0) {
            selectingSince = -1;
            if (replies.get(0).isError()) {
                disconnect();
            }
            return;
        }
        if (!isFinishing && random.chance(profile.sessions.replyLossRate())) {
            world.trace(-1, name + " loses " + replies.size() + " replies");
            disconnect();
            return;
        }
        boolean again = false;
        for (SimReply reply : replies) {
            SentAttempt to = sent.poll();
            if (to == null) {
                world.violated("answers", name + " gets an unexpected extra reply: " + reply);
                return;
            }
            if (to.operation == null) {
                again |= !opened(reply);
            } else if (!answer(to.operation, reply)) {
                again = true;
                if (session == 0) {
                    break;
                }
            }
        }
        if (again) {
            int asked = node();
            disconnect();
            if (isFinishing) {
                chooseNextNode(asked, replies.get(replies.size() - 1));
            }
        }
    }

    /**
     * Chooses the next node from an error reply. After the faults the client has a deadline, which it could miss by
     * trying nodes at random.
     */
    private void chooseNextNode(int asked, SimReply reply) {
        String text = String.valueOf(reply.text());
        if (text.startsWith("BUSY session ") || text.startsWith("GAP ")) {
            reconnectTo(asked);
        } else if (text.startsWith("TRY ")) {
            follow(text.substring(4));
        }
    }

    private boolean opened(SimReply reply) {
        String text = String.valueOf(reply.text());
        if (reply.isError()) {
            return false;
        }
        session = Long.parseLong(text);
        order = workload.newConnection();
        headNumber = 1;
        numbered = new ArrayList<>();
        workload.session(numbered);
        return true;
    }

    /** Handles the reply to an attempt; returns false if the command has to be retried. */
    private boolean answer(SimClientOperation operation, SimReply reply) {
        if (world.isTraced()) {
            world.trace(-1, name + " learns of #" + operation.id + " " + reply.text());
        }
        if (reply.bytes() != null) {
            workload.answered(operation, reply);
            finished = operation == last;
            answered.add(operation);
            while (!unanswered.isEmpty() && answered.remove(unanswered.peek())) {
                unanswered.remove();
                headNumber++;
            }
            return true;
        }
        String text = String.valueOf(reply.text());
        String code = text.substring(0, Math.max(0, text.indexOf(' ')));
        switch (code) {
            case "TRY", "CLUSTERDOWN", "BUSY", "GAP", "NOTFOUND" -> {}
            case "UNKNOWN", "MACHINE" -> possiblyExecuted.add(operation);
            case "NOSESSION" -> onSessionEnded();
            default -> world.violated("answers", operation + " is answered '" + text + "'");
        }
        return false;
    }

    /**
     * Handles the end of the session. None of its commands will be executed later, but unanswered attempts may already
     * have been executed.
     */
    private void onSessionEnded() {
        for (SimClientOperation operation : unanswered) {
            if (!answered.contains(operation)) {
                operation.outcome =
                        possiblyExecuted.contains(operation) ? OperationOutcome.UNKNOWN : OperationOutcome.REFUSED;
            }
        }
        unanswered.clear();
        possiblyExecuted.clear();
        answered.clear();
        session = 0;
    }
}
