package dev.huck.raft.testkit.storm.program;

import dev.huck.raft.api.Command;
import org.jspecify.annotations.Nullable;

/**
 * A client in a {@link dev.huck.raft.testkit.storm.Storm} that decides by what it was told: it holds a lock and renews it, say.
 * It has one or more connections, each for one command at a time, which may also wait. They break off, and lead to another
 * node the next time.
 *
 * <p>Throw an {@link AssertionError} from any method if something is wrong; it becomes the storm's failure.
 */
public interface StormProgram {

    /** @return how many connections it has; always the same */
    default int connections() {
        return 1;
    }

    /**
     * Decides what to send on a connection that is free.
     *
     * @param connection from 0
     * @param nanos what the program's own clock shows. It is never set, and runs as fast as time
     * @return a command; null for nothing now: it is asked again within 100 ms
     */
    @Nullable
    Command next(int connection, long nanos);

    /**
     * A command has been answered.
     *
     * @param connection as in {@link #next}
     * @param command that command
     * @param answer the reply as text, also of errors; null for a null. Arrays and maps are not shown
     * @param nanos as in {@link #next}
     */
    void answered(int connection, Command command, @Nullable String answer, long nanos);

    /**
     * A command was refused, or the connection broke off before its answer came. It may have taken effect, or may still do so.
     *
     * @param connection as in {@link #next}
     * @param command that command
     */
    void unanswered(int connection, Command command);

    /** No more faults happen from now on. The program should bring its work to an end, which must not last longer than ten seconds. */
    void finish();

    /** @return whether it has done so */
    boolean isFinished();
}
