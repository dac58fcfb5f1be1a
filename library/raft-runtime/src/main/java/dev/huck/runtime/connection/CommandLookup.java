package dev.huck.runtime.connection;

import dev.huck.raft.api.CommandSpec;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking a command up among the commands of the node and its transport.
 *
 * @param isBuiltIn whether the node answers the command itself, if only with an error for an unknown subcommand
 * @param spec the description of a command of the node or its transport; null for any other command, or an unknown subcommand
 */
public record CommandLookup(boolean isBuiltIn, @Nullable CommandSpec spec) {
    /** The result for a command that neither the node nor its transport knows. */
    public static final CommandLookup NOT_FOUND = new CommandLookup(false, null);

    /** Whether the command belongs to the node or its transport, not to the state machine. */
    public boolean isFound() {
        return isBuiltIn || spec != null;
    }

    /** Whether the command belongs to the node or its transport, and has the given flag. */
    public boolean hasFlag(String flag) {
        return spec != null && spec.flags().contains(flag);
    }
}
