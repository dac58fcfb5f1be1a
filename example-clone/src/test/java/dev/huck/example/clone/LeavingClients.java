package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Clients in a storm that wait for an element, each time at another list, until they give up, or their node or its leader goes. When
 * the storm is over, an element is pushed to each list that was left, and has to stay there.
 */
final class LeavingClients implements StormProgram {
    private static final int WAITERS = 3;
    /** A node needs a leader to say that its client has left, and the leader needs time to notice that a node has gone. */
    private static final long NOTICE = TimeUnit.SECONDS.toNanos(5);

    private static final long END = TimeUnit.SECONDS.toNanos(9);

    private final Deque<String> left = new ArrayDeque<>();
    private int lists;
    private boolean isCalm;
    private long calmSince = -1;
    private String pushed;
    private boolean isFinished;

    @Override
    public int connections() {
        return WAITERS + 1;
    }

    @Override
    public Command next(int connection, long nanos) {
        if (!isCalm) {
            return connection < WAITERS ? Command.of("BLPOP", "jobs" + lists++, 0) : null;
        }
        calmSince = calmSince < 0 ? nanos : calmSince;
        isFinished |= nanos - calmSince > END;
        if (connection < WAITERS || nanos - calmSince < NOTICE) {
            return null;
        } else if (pushed != null) {
            return Command.of("LPOP", pushed);
        }
        isFinished |= left.isEmpty();
        return isFinished ? null : Command.of("RPUSH", left.pop(), "job");
    }

    @Override
    public void answered(int connection, Command command, String answer, long nanos) {
        if (answer != null && answer.startsWith("ERR ")) {
            return; // Not all members know the command yet.
        }
        if (command.name().equals("lpop")) {
            assertEquals("job", answer, "an element of " + pushed + " was taken for a client that had left");
        }
        pushed = command.name().equals("rpush") ? command.string(0) : null;
    }

    @Override
    public void unanswered(int connection, Command command) {
        if (connection == WAITERS) {
            pushed = null;
        } else if (!isCalm) {
            left.push(command.string(0));
        }
    }

    @Override
    public void finish() {
        isCalm = true;
        isFinished = left.isEmpty();
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }
}
