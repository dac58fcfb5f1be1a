package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import org.jspecify.annotations.Nullable;

/**
 * A command that the {@link CommandResolver} has looked up and authorized.
 *
 * @param spec the description in the node's or the state machine's table; null if neither declares the command
 * @param refusal the error if the client may not run the command; otherwise null
 */
public record ResolvedCommand(
        Command command,
        CommandLookup lookup,
        @Nullable CommandSpec spec,
        @Nullable String refusal) {
    /** Returns the same result for a command with the same name and keys. */
    public ResolvedCommand withCommand(Command other) {
        return new ResolvedCommand(other, lookup, spec, refusal);
    }
}
