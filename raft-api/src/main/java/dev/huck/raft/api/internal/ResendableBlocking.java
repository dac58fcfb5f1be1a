package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Sharding;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a {@link Sharding} whose blocking commands keep their meaning when a node sends them again, after a change of leader or
 * a move. The methods may be called on any thread, and with any command.
 */
public interface ResendableBlocking {
    /**
     * Shortens a command's timeout.
     *
     * @param command a command that has been blocked
     * @param waitedNanos for how long
     * @return the command with the rest of its timeout
     */
    Command afterWaiting(Command command, long waitedNanos);

    /**
     * Returns a read that finds the position from which a command waits, if the command means "from now on".
     *
     * @param command a blocking command
     * @return null if the command names its position itself, or has none
     */
    @Nullable
    Command positionQuery(Command command);

    /**
     * Fixes the position from which a command waits.
     *
     * @param command a command that has a {@link #positionQuery}
     * @param positions the reply to that query, which is no error
     * @return the command with these positions
     */
    Command withPositions(Command command, Result positions);

    /**
     * Shortens a command's timeout if the state machine can.
     *
     * @param machine null if it is unknown
     * @param command a command that has been blocked
     * @param waitedNanos for how long
     * @return the command to send again
     */
    static Command resent(@Nullable Machine machine, Command command, long waitedNanos) {
        return machine != null && machine.sharding() instanceof ResendableBlocking blocking
                ? blocking.afterWaiting(command, waitedNanos)
                : command;
    }
}
