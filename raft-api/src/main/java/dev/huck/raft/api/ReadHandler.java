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

    /**
     * A handler that can run beside later writes, on another thread. The node captures the state when the read is due, so the read has
     * the guarantees of any other. The node may also call {@link #run} as usual.
     */
    interface Concurrent extends ReadHandler {
        /**
         * Captures the current state. Called on the state machine's thread for each read, so it must be quick, and must not throw.
         *
         * @return a handler that reads only the captured state
         */
        Captured capture();
    }

    /** A handler for one read of a captured state. Any thread may run it, and it can't {@linkplain ReadContext#propose propose} a write. */
    interface Captured extends ReadHandler {
        /** Releases the captured state. Called exactly once, on any thread. */
        void discard();
    }
}
