package dev.huck.coordination.feature;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Locale;
import java.util.UUID;

/** Parses the id of a session. */
public final class SessionIdArgument {
    private SessionIdArgument() {}

    /**
     * Parses a session id. The error reply describes the expected form.
     *
     * @param command the command
     * @param argument the index of the id among the arguments
     * @return the id
     * @throws CommandException if the argument is not a complete UUID
     */
    public static UUID of(Command command, int argument) {
        String text = command.string(argument).toLowerCase(Locale.ROOT);
        try {
            UUID id = UUID.fromString(text);
            if (id.toString().equals(text)) {
                return id;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, like the abbreviated UUIDs that Java accepts.
        }
        throw new CommandException("ERR a session's id is what SESSION OPEN has returned, such as"
                + " 6f1c2a34-5b7d-4e8f-9a0b-1c2d3e4f5a6b");
    }
}
