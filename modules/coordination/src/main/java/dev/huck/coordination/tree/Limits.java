package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/** Sizes that commands refuse to exceed. */
final class Limits {
    /** Of a blob, or of one value in a set or queue, in bytes. */
    static final int LARGEST_VALUE = 1 << 20;
    /** How many nodes one reply may list. */
    static final int MOST_LISTED = 10_000;

    /** How many values a set or queue may have: replies can contain all of them. */
    static final int MOST_VALUES = 100_000;
    /** How many bytes these may have together. */
    static final long MOST_BYTES = 16 << 20;

    private Limits() {}

    /** Checks what a set or queue would hold. */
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
