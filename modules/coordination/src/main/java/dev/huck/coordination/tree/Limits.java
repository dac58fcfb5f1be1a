package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/** The size limits that the tree's commands enforce. */
final class Limits {
    /** The maximum size of a blob, or of one value in a set or queue. */
    static final int LARGEST_VALUE = 1 << 20;
    /** The maximum number of nodes that one reply lists. */
    static final int MOST_LISTED = 10_000;

    /** The maximum number of values in a set or queue. A single reply may have to contain all of them. */
    static final int MOST_VALUES = 100_000;
    /** The maximum total size of the values in a set or queue. */
    static final long MOST_BYTES = 16 << 20;

    private Limits() {}

    /** Throws {@code TOOLARGE} if a set or queue of the given size would exceed the limits. */
    static void checkValues(TreePath path, int count, long bytes) {
        if (count > MOST_VALUES || bytes > MOST_BYTES) {
            throw new CommandException("TOOLARGE a set or queue may have up to " + MOST_VALUES + " values and "
                    + MOST_BYTES + " bytes; with this value, " + path + " would have " + count + " and " + bytes);
        }
    }

    static void checkValue(Command command, int argument) {
        int length = command.length(argument);
        if (length > LARGEST_VALUE) {
            throw new CommandException(
                    "TOOLARGE a value may have up to " + LARGEST_VALUE + " bytes; this one has " + length);
        }
    }

    static long number(String what, long least, long most, Command command, int argument) {
        long number;
        try {
            number = command.integer(argument);
        } catch (CommandException e) {
            number = least - 1;
        }
        if (number < least || number > most) {
            throw new CommandException("ERR " + what + " must be a whole number"
                    + (most == Long.MAX_VALUE ? ", " + least + " or more" : " from " + least + " to " + most));
        }
        return number;
    }
}
