package dev.huck.raft.api;

import java.io.IOException;

/**
 * The part of a read command that reads replicated data and returns the result for the reply.
 *
 * @param <R> the result
 */
@FunctionalInterface
public interface Query<R> {

    /**
     * Reads replicated data.
     *
     * @param context the log position and time of the state
     * @return the result for the reply
     * @throws CommandException if the command fails
     * @throws IOException if something outside the replicated data failed
     */
    R apply(ReadContext context) throws IOException;
}
