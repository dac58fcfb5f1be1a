package dev.huck.runtime.entry;

import dev.huck.raft.api.Command;

/**
 * The internal command with which a member announces the {@linkplain dev.huck.raft.api.SchemaAware schema} of its program.
 */
public record SchemaAnnouncement(long member, String schema) {
    public Command encode() {
        return Command.of(SessionTag.ENGINE, "schema", member, schema);
    }

    public static SchemaAnnouncement decode(Command command) {
        return new SchemaAnnouncement(command.integer(1), command.string(2));
    }

    public static boolean isAnnouncement(Command command) {
        return command.name().equals(SessionTag.ENGINE) && command.count() == 3 && command.is(0, "schema");
    }
}
