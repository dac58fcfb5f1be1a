package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/** The size limits that the tree's commands enforce. */
final class TreeLimits {
    /** The maximum size of a blob, or of one value in a set or queue. */
    static final int MAX_VALUE_BYTES = 1 << 20;
    /** The maximum number of nodes that one reply lists. */
    static final int MAX_LISTED_NODES = 10_000;

    /** The maximum number of values in a set or queue. A single reply may have to contain all of them. */
    static final int MAX_COLLECTION_VALUES = 100_000;
    /** The maximum total size of the values in a set or queue. */
    static final long MAX_COLLECTION_BYTES = 16 << 20;

    private TreeLimits() {}

    /** Throws {@code TOOLARGE} if a set or queue of the given size would exceed the limits. */
    static void checkValues(TreePath path, int count, long bytes) {
        if (count > MAX_COLLECTION_VALUES || bytes > MAX_COLLECTION_BYTES) {
            throw new CommandException("TOOLARGE a set or queue may have up to " + MAX_COLLECTION_VALUES
                    + " values and " + MAX_COLLECTION_BYTES + " bytes; with this value, " + path + " would have "
                    + count + " and " + bytes);
        }
    }

    static void checkValue(Command command, int argument) {
        int length = command.length(argument);
        if (length > MAX_VALUE_BYTES) {
            throw new CommandException(
                    "TOOLARGE a value may have up to " + MAX_VALUE_BYTES + " bytes; this one has " + length);
        }
    }

    static long number(String what, long min, long max, Command command, int argument) {
        long number;
        try {
            number = command.integer(argument);
        } catch (CommandException e) {
            number = min - 1;
        }
        if (number < min || number > max) {
            throw new CommandException("ERR " + what + " must be a whole number"
                    + (max == Long.MAX_VALUE ? ", " + min + " or more" : " from " + min + " to " + max));
        }
        return number;
    }
}
