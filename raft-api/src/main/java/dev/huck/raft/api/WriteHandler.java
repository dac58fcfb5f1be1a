package dev.huck.raft.api;

import java.io.IOException;

/** Changes replicated data and writes the reply in one step, for a {@link CommandTable}. */
@FunctionalInterface
public interface WriteHandler {

    /**
     * Executes the command. A {@link CommandException} discards the reply written so far but does not undo changes, so
     * check before you change data.
     *
     * @param context the command's log position, time and random numbers
     * @param command the command and its arguments
     * @param reply receives exactly one reply, which is discarded on most nodes; its methods never throw
     * @throws IOException if something outside the replicated data failed; the node then distrusts its state and
     *     rebuilds it
     */
    void run(WriteContext context, Command command, Reply reply) throws IOException;
}
