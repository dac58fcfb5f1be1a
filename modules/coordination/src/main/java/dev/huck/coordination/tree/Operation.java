package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.coordination.tree.state.Tree;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import java.util.List;
import java.util.Locale;

/**
 * A command that changes one node. {@link CasCommand} runs several together.
 *
 * @param name as in the table of commands, such as {@code set|insert}
 * @param syntax the arguments, for help; one is {@code path}
 * @param arguments checks them
 * @param edit does it
 * @param summary for help
 */
record Operation(String name, List<String> syntax, Arguments arguments, Tree.Edit edit, String summary) {

    /** The arguments of an operation. In the command there may be more, which belong to the next one. */
    @FunctionalInterface
    interface Arguments {
        /**
         * Checks them.
         *
         * @return how many there are, with the second word of a name
         */
        int check(Command command);
    }

    void declare(CommandTable.Builder table, Tree tree) {
        int path = syntax.indexOf("path") + words().length;
        boolean deletes = name.endsWith("delete");
        table.write(
                name,
                atLeast(path),
                (context, command, reply) -> tree.change(context, command, reply, edit),
                spec -> (deletes ? spec : spec.flags("denyoom"))
                        .keys(path, path, 1)
                        .check(this::checkAlone)
                        .help(summary, syntax.toArray(String[]::new)));
    }

    private void checkAlone(Command command) {
        int end = arguments.check(command);
        if (end < command.count()) {
            throw new CommandException("ERR unexpected '" + command.string(end) + "': use "
                    + String.join(" ", words()).toUpperCase(Locale.ROOT) + " " + String.join(" ", syntax));
        }
    }

    private String[] words() {
        return name.split("\\|");
    }

    /** Whether a command, or what another one carries, begins with this one's name. */
    boolean isNameOf(Command command) {
        String[] words = words();
        return command.name().equals(words[0])
                && (words.length == 1 || (command.count() > 0 && command.is(0, words[1])));
    }
}
