package dev.huck.raft.api;

import java.io.IOException;

/** Reads replicated data and writes the reply in one step, for a {@link CommandTable}. */
@FunctionalInterface
public interface ReadHandler {

    /**
     * Executes the command.
     *
     * @param context the log position and time of the state
     * @param command the command and its arguments
     * @param reply receives exactly one reply; its methods never throw
     * @throws IOException if something outside the replicated data failed
     */
    void run(ReadContext context, Command command, Reply reply) throws IOException;
}
