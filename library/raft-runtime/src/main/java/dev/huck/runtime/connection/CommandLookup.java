package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the node knows about a command. A session looks each command up once, when it arrives, and the result travels with it.
 *
 * @param isBuiltIn whether the node answers the command itself, if only with an error for an unknown subcommand
 * @param spec the description of a command of the node or its transport; null for any other command, or an unknown subcommand
 * @param mayBeAudited whether a command of this name, or a subcommand of it, has the flag {@code audit}
 * @param translation turns a state machine's command into the {@code RAFT GROUP} command that it stands for; otherwise null
 * @param selectedGroup the group that the command selects, also in the state machine's own words; otherwise null. It is empty
 *     if the command has the wrong number of arguments.
 */
public record CommandLookup(
        boolean isBuiltIn,
        @Nullable CommandSpec spec,
        boolean mayBeAudited,
        @Nullable UnaryOperator<Command> translation,
        @Nullable String selectedGroup) {
    /** The result for an ordinary command of the state machine. */
    public static final CommandLookup NOT_FOUND = new CommandLookup(false, null, false, null, null);

    /** Returns the result for a command, after finding the group that the command selects. */
    public static CommandLookup of(
            Command command,
            boolean isBuiltIn,
            @Nullable CommandSpec spec,
            boolean mayBeAudited,
            @Nullable UnaryOperator<Command> translation) {
        Command meant = translation == null ? command : translate(translation, command);
        if (meant == null) {
            meant = translate(translation, Command.of(command.name(), ""));
        }
        return new CommandLookup(isBuiltIn, spec, mayBeAudited, translation, meant == null ? null : groupUsedBy(meant));
    }

    private static @Nullable String groupUsedBy(Command command) {
        if (command.count() < 2 || !command.name().equals("raft") || !command.is(0, "group") || !command.is(1, "use")) {
            return null;
        }
        return command.count() == 3 ? command.string(2) : "";
    }

    /** Returns the {@code RAFT GROUP} command that the looked up command stands for; null if there is none. */
    @Nullable
    Command asGroupCommand(Command command) {
        return translate(translation, command);
    }

    private static @Nullable Command translate(@Nullable UnaryOperator<Command> translation, Command command) {
        try {
            return translation == null ? null : translation.apply(command);
        } catch (RuntimeException invalid) {
            return null; // Submitting the command reports the error.
        }
    }

    /** Whether the command belongs to the node or its transport, not to the state machine. */
    public boolean isFound() {
        return isBuiltIn || spec != null;
    }

    /** Whether the command belongs to the node or its transport, and has the given flag. */
    public boolean hasFlag(String flag) {
        return spec != null && spec.flags().contains(flag);
    }
}
