package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;

/** The commands that the node answers itself, whatever its machine. Looked up before the machine's. */
public interface NodeCommands {

    /** Looks a command up among the commands of the node and its transport. Thread-safe. */
    CommandLookup lookUp(Command command);

    /**
     * Submits a command that {@link #lookUp} has found to be built in.
     *
     * @return false if the command has no handler, so that the state machine should get it
     */
    boolean submit(ClientCommands client, Command command);

    /**
     * Whether a client may use a command of the node's although there are too many clients.
     *
     * @param command the command; its subcommand makes no difference
     * @return true if it has the flag {@code while_full}
     */
    boolean servesWhileFull(Command command);
}
