package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;

/**
 * The table of the built-in commands, which the node answers itself with any state machine. A command is looked up in
 * this table before it is routed to the state machine.
 */
public interface BuiltInCommandTable {

    /** Looks a command up among the commands of the node and its transport. Thread-safe. */
    CommandLookup lookUp(Command command);

    /** Whether a command of this name, or a subcommand of it, has the flag {@code audit}, here or in the state machine. Thread-safe. */
    boolean mayBeAudited(String name);

    /**
     * Submits a command that {@link #lookUp} has found to be built in.
     *
     * @return false if the command has no handler, so that the state machine should get it
     */
    boolean submit(GroupChannel client, Command command);

    /**
     * Whether a built-in command is allowed on a connection that exceeds the client limit.
     *
     * @param command the command; its subcommand is ignored
     * @return true if the command has the flag {@code while_full}
     */
    boolean servesWhileFull(Command command);
}
