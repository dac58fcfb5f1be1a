package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command that changes one tree node. {@link CasCommand} runs several such operations atomically.
 *
 * @param name the name in the command table, such as {@code set|insert}
 * @param syntax the argument names for the help text, one of which is {@code path}
 * @param arguments validates the arguments
 * @param edit applies the change and writes the reply
 * @param summary the description for the help text
 */
record TreeWriteOperation(
        String name, List<String> syntax, ArgumentChecker arguments, TreeStore.Edit edit, String summary) {

    /**
     * Validates the arguments of an operation. Inside {@code CAS}, further arguments may follow that belong to the next
     * operation.
     */
    @FunctionalInterface
    interface ArgumentChecker {
        /**
         * Validates the operation's arguments at the start of the command.
         *
         * @return the number of the operation's arguments, including the subcommand name
         */
        int check(Command command);
    }

    void declare(CommandTable.Builder table, TreeStore tree) {
        int path = syntax.indexOf("path") + words().length;
        boolean freesMemory = Stream.of("delete", "refresh", "pop", "remove").anyMatch(name::endsWith);
        table.write(
                name,
                atLeast(path),
                (context, command, reply) -> tree.change(context, command, reply, edit),
                spec -> spec.flags(freesMemory ? "frees_memory" : "denyoom")
                        .keys(path, path, 1)
                        .check(this::checkStandalone)
                        .help(summary, syntax.toArray(String[]::new)));
    }

    private void checkStandalone(Command command) {
        int end = arguments.check(command);
        if (end < command.count()) {
            throw new CommandException("ERR unexpected '" + command.string(end) + "': use "
                    + String.join(" ", words()).toUpperCase(Locale.ROOT) + " " + String.join(" ", syntax));
        }
    }

    /** Returns this operation with a check that the session which a command names is open. */
    TreeWriteOperation requiringOpenSession(Consumer<UUID> requireOpen) {
        TreeStore.Edit checked = (draft, command, reply) -> {
            UUID session = session(command);
            if (session != null) {
                requireOpen.accept(session);
            }
            edit.run(draft, command, reply);
        };
        return new TreeWriteOperation(name, syntax, arguments, checked, summary);
    }

    /** Whether a command of this operation needs {@link CommandVersions#SESSION_KEYS}. */
    boolean needsSessionKeysVersion(Command command) {
        return name.equals("key|refresh") || session(command) != null;
    }

    private @Nullable UUID session(Command command) {
        return switch (name) {
            case "blob|put", "key|put" -> PutOptions.ofPut(command, 3).session();
            case "create" -> PutOptions.ofCreate(command, 2).session();
            default -> null;
        };
    }

    private String[] words() {
        return name.split("\\|");
    }

    /** Whether a command, or a command nested in {@code CAS}, starts with this operation's name. */
    boolean isNameOf(Command command) {
        String[] words = words();
        return command.name().equals(words[0])
                && (words.length == 1 || (command.count() > 0 && command.is(0, words[1])));
    }
}
