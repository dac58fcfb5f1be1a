package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Clients in a storm that wait for an element, each time at another list, until they give up, or their node or its leader goes. An
 * element is pushed to each list that was left, and has to be there when the storm is over.
 */
final class LeavingClients implements StormProgram {
    private static final int WAITERS = 3;
    /** A node needs a leader to say that its client has left, and the leader needs time to notice that a node has gone. */
    private static final long NOTICE = TimeUnit.SECONDS.toNanos(5);

    private static final long END = TimeUnit.SECONDS.toNanos(9);

    private final boolean pushesAtOnce;
    private final Runnable checked;
    private final BooleanSupplier wasReported;
    /** Until the next turn of the one that pushes. A reply to a client whose node can't know yet that it has left is lost. */
    private final Deque<String> justLeft = new ArrayDeque<>();

    private final Deque<String> left = new ArrayDeque<>();
    private final Deque<String> pushed = new ArrayDeque<>();
    private int lists;
    /** While a member speaks an older protocol, no command waits and nothing is put back. */
    private boolean hasMetOlderMember;

    private boolean isCalm;
    private long calmSince = -1;
    private boolean isFinished;

    /**
     * Creates the clients.
     *
     * @param pushesAtOnce false to push only after the storm, when the leader knows of every node that has died
     * @param checked is told of each element that is still there
     * @param wasReported is asked about each that is not: whether a node has said that it could not put one back
     */
    LeavingClients(boolean pushesAtOnce, Runnable checked, BooleanSupplier wasReported) {
        this.wasReported = wasReported;
        this.pushesAtOnce = pushesAtOnce;
        this.checked = checked;
    }

    @Override
    public int connections() {
        return WAITERS + 1;
    }

    @Override
    public Command next(int connection, long nanos) {
        if (connection < WAITERS) {
            // One goes on after the storm, as a member may have returned to an older protocol at its very end.
            boolean probes = connection == 0 && pushesAtOnce && !hasMetOlderMember && !isFinished;
            return isCalm && !probes ? null : Command.of("BLPOP", "jobs" + lists++, 0);
        }
        if (!isCalm) {
            return pushesAtOnce ? push() : null;
        }
        calmSince = calmSince < 0 ? nanos : calmSince;
        isFinished |= nanos - calmSince > END || (left.isEmpty() && pushed.isEmpty());
        if (isFinished || nanos - calmSince < NOTICE) {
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
            return; // Not all members know the command yet.
        }
        if (command.name().equals("blpop")) {
            hasMetOlderMember = true; // Nothing is pushed to a list while its client is there, so it has not waited.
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
        if (connection < WAITERS && !isCalm) {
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
