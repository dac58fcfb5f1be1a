package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A simulation workload whose clients block on a new list each time, until they disconnect or their node or its leader
 * fails. An element is pushed to each abandoned list, and must still be there when the simulation ends.
 */
final class DisconnectingClientsWorkload implements StormProgram {
    private static final int BLOCKED_CLIENTS = 3;
    /**
     * The time allowed for the cluster to notice a disconnect: a node needs a leader to report its client's disconnect,
     * and the leader needs time to detect a failed node.
     */
    private static final long DETECTION_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(9);

    private final boolean pushesAtOnce;
    private final Runnable checked;
    private final BooleanSupplier wasReported;
    /**
     * Abandoned lists that are held back until the pushing client's next command. A reply is lost if the client's node
     * can't know yet that the client has disconnected.
     */
    private final Deque<String> justLeft = new ArrayDeque<>();

    private final Deque<String> left = new ArrayDeque<>();
    private final Deque<String> pushed = new ArrayDeque<>();
    private int lists;
    /**
     * Whether a member with an older protocol was seen. With such a member no command blocks and no element is pushed
     * back.
     */
    private boolean hasMetOlderMember;

    private boolean isCalm;
    private long calmSince = -1;
    private boolean isFinished;

    /**
     * Creates the workload.
     *
     * @param pushesAtOnce false to push only after the faults have ended, when the leader knows of every failed node
     * @param checked called for each element that is still in its list
     * @param wasReported called for each missing element; returns whether a node has logged that it could not push an
     *     element back
     */
    DisconnectingClientsWorkload(boolean pushesAtOnce, Runnable checked, BooleanSupplier wasReported) {
        this.wasReported = wasReported;
        this.pushesAtOnce = pushesAtOnce;
        this.checked = checked;
    }

    @Override
    public int connections() {
        return BLOCKED_CLIENTS + 1;
    }

    @Override
    public Command next(int connection, long nanos) {
        if (connection < BLOCKED_CLIENTS) {
            // One client keeps probing after the faults have ended, because a member may have been downgraded at the
            // last moment.
            boolean probes = connection == 0 && pushesAtOnce && !hasMetOlderMember && !isFinished;
            return isCalm && !probes ? null : Command.of("BLPOP", "jobs" + lists++, 0);
        }
        if (!isCalm) {
            return pushesAtOnce ? push() : null;
        }
        calmSince = calmSince < 0 ? nanos : calmSince;
        isFinished |= nanos - calmSince > END_NANOS || (left.isEmpty() && pushed.isEmpty());
        if (isFinished || nanos - calmSince < DETECTION_NANOS) {
            return null;
        }
        return pushed.isEmpty() ? push() : Command.of("LPOP", pushed.pop());
    }

    private Command push() {
        Command push = left.isEmpty() ? null : Command.of("RPUSH", left.pop(), "job");
        settle();
        return push;
    }

    private void settle() {
        justLeft.forEach(left::push);
        justLeft.clear();
    }

    @Override
    public void answered(int connection, Command command, String answer, long nanos) {
        if (answer != null && answer.startsWith("ERR ")) {
            return; // Not all members support the command yet.
        }
        if (command.name().equals("blpop")) {
            // No element is pushed to a list while its client is connected, so a reply means that the command did not
            // block.
            hasMetOlderMember = true;
        } else if (command.name().equals("rpush")) {
            pushed.add(command.string(0));
        } else if (command.name().equals("lpop") && (answer != null || !isLossExcused())) {
            assertEquals("job", answer, "an element of " + command.string(0) + " was taken for a client that had left");
            checked.run();
        }
    }

    private boolean isLossExcused() {
        return (pushesAtOnce && hasMetOlderMember) || wasReported.getAsBoolean();
    }

    @Override
    public void unanswered(int connection, Command command) {
        if (connection < BLOCKED_CLIENTS && !isCalm) {
            justLeft.add(command.string(0));
        }
    }

    @Override
    public void finish() {
        isCalm = true;
        settle();
        isFinished = left.isEmpty() && pushed.isEmpty();
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }
}
