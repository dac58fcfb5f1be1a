package dev.huck.raft.testkit.storm.program;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client in a {@link dev.huck.raft.testkit.storm.Storm} that chooses its commands from earlier replies, for example
 * to hold and renew a lock. A program has one or more connections. Each connection carries one command at a time, which
 * may be a blocking command. A connection may break, and is then reopened, possibly to another node.
 *
 * <p>Throw an {@link AssertionError} from any method to report a wrong reply; the error becomes the storm's failure.
 */
public interface StormProgram {

    /**
     * @return the number of the program's connections, which must not change
     */
    default int connections() {
        return 1;
    }

    /**
     * Whether a connection caches keys. Such a connection turns tracking on whenever it is opened, either for the keys
     * that it reads or for all keys. The state machine must {@linkplain dev.huck.raft.api.Machine#reportsKeys report keys}.
     *
     * @param connection the connection's number, from 0
     * @return false by default
     */
    default boolean caches(int connection) {
        return false;
    }

    /**
     * Called when a connection that {@linkplain #caches caches keys} must drop a key.
     *
     * @param connection the connection's number, from 0
     * @param key the key; null for all keys, which is also the case when the connection breaks
     */
    default void invalidated(int connection, @Nullable String key) {}

    /**
     * Chooses the next command for an idle connection.
     *
     * @param connection the connection's number, from 0
     * @param nanos the program's monotonic clock, which never jumps and runs at the speed of simulated time
     * @return the command; null to send nothing now, in which case this method is called again within 100 ms
     */
    @Nullable
    Command next(int connection, long nanos);

    /**
     * Called when a command has been answered.
     *
     * @param connection as in {@link #next}
     * @param command the answered command
     * @param answer the reply or the error as text; null for a nil reply. The elements of arrays and maps are not
     *     included
     * @param nanos as in {@link #next}
     */
    void answered(int connection, Command command, @Nullable String answer, long nanos);

    /**
     * Called when a command has been answered, for programs that need to recognize errors, or to read bytes that are
     * not text. By default, it calls {@link #answered} with the reply's text.
     *
     * @param connection the connection's number
     * @param command the command
     * @param result an error, a byte string, nil, or the text of any other reply as a status
     * @param nanos the simulated time
     */
    default void received(int connection, Command command, Result result, long nanos) {
        if (result instanceof Result.Error error) {
            answered(connection, command, error.message(), nanos);
        } else {
            answered(connection, command, result instanceof Result.Nil ? null : result.asString(), nanos);
        }
    }

    /**
     * Called when a command has been answered with an array, map or set that is not empty, for programs that need the
     * elements. By default, it calls {@link #received} with a placeholder.
     *
     * @param connection the connection's number
     * @param command the command
     * @param elements each like the result in {@link #received}
     * @param nanos the simulated time
     */
    default void receivedElements(int connection, Command command, List<Result> elements, long nanos) {
        received(connection, command, new Result.Simple("(aggregate)"), nanos);
    }

    /**
     * Called when a command was refused, or the connection broke before the reply arrived. The command may have taken
     * effect, or may still do so.
     *
     * @param connection as in {@link #next}
     * @param command the unanswered command
     */
    void unanswered(int connection, Command command);

    /** Called when the faults have ended. The program should then complete its work within ten seconds. */
    void finish();

    /**
     * @return whether the program has completed its work
     */
    boolean isFinished();
}
