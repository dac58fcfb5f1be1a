package dev.huck.raft.api;

import java.io.IOException;

/**
 * The part of a write command that changes replicated data and returns the result for the reply.
 *
 * @param <R> the result
 */
@FunctionalInterface
public interface Mutation<R> {

    /**
     * Changes replicated data and returns the result for the reply.
     *
     * @param context the command's log position, time and random numbers
     * @return the result
     * @throws CommandException if the command fails; the exception is the command's result on every node
     * @throws IOException if something outside the replicated data failed; the node then distrusts its state and
     *     rebuilds it
     */
    R apply(WriteContext context) throws IOException;
}
