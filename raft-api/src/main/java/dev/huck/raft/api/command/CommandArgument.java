package dev.huck.raft.api.command;

import java.util.List;

/**
 * The parsed form of an argument of a {@link dev.huck.raft.api.CommandSpec}, for help, completion and interface descriptions.
 *
 * @param name the argument's name in documentation
 * @param kind whether the argument is a value, a literal word, a choice or a sequence
 * @param token a literal word sent before the value, such as {@code EX}, or alone; empty for none
 * @param optional whether the argument can be omitted
 * @param multiple whether the argument can be repeated
 * @param parts the parts of a sequence, or the alternatives of a choice
 */
public record CommandArgument(
        String name, Kind kind, String token, boolean optional, boolean multiple, List<CommandArgument> parts) {

    /** Makes an immutable copy of the parts. */
    public CommandArgument {
        parts = List.copyOf(parts);
    }

    /** The kind of an argument. */
    public enum Kind {
        /** A value that the client chooses, such as a key. */
        STRING,
        /** A literal word, such as {@code NX}. */
        TOKEN,
        /** A choice of exactly one of the argument's parts. */
        ONE_OF,
        /** A sequence of all of the argument's parts, in order. */
        BLOCK
    }
}
