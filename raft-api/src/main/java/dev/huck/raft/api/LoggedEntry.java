package dev.huck.raft.api;

import java.time.Instant;
import java.util.List;

/**
 * A log entry in readable form.
 *
 * @param index the entry's index
 * @param term the entry's term; 0 if the entry is damaged
 * @param type the entry's type
 * @param time when the entry was proposed, by the leader's clock; the epoch if the entry is damaged
 * @param commands the clients' commands, without session data; empty for other types
 * @param members the members in a configuration entry; empty for other types
 * @param damage why the entry can't be read; empty if it is intact
 */
public record LoggedEntry(
        long index,
        long term,
        Type type,
        Instant time,
        List<Command> commands,
        List<MemberInfo> members,
        String damage) {

    /** Makes immutable copies of the lists. */
    public LoggedEntry {
        commands = List.copyOf(commands);
        members = List.copyOf(members);
    }

    /** The type of an entry. */
    public enum Type {
        /** The empty entry that a new leader appends at the start of its term. */
        NOOP,
        /** An entry with client commands. */
        COMMANDS,
        /** An entry with the cluster's configuration. */
        CONFIGURATION,
        /** A damaged entry, whose type is unknown. */
        DAMAGED
    }
}
