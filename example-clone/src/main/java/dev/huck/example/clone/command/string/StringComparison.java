package dev.huck.example.clone.command.string;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The conditions on the current value of a string that {@code SET} and {@code DELEX} accept. */
enum StringComparison {
    /** The value equals the argument. */
    IFEQ,
    /** The value differs from the argument. */
    IFNE,
    /** The digest of the value equals the argument. */
    IFDEQ,
    /** The digest of the value differs from the argument. */
    IFDNE;

    private static final StringComparison[] ALL = values();

    /** Returns the comparison that an argument names, or null. */
    static @Nullable StringComparison of(Command command, int at) {
        for (StringComparison comparison : ALL) {
            if (command.is(at, comparison.name())) {
                return comparison;
            }
        }
        return null;
    }

    /** Whether the condition holds for a value, which is null if the key does not exist. */
    boolean holds(byte @Nullable [] value, byte[] argument) {
        if (this == IFDEQ || this == IFDNE) {
            throw new CommandException("ERR Huck does not compute digests; compare the value with IFEQ or IFNE");
        }
        return Arrays.equals(value, argument) == (this == IFEQ);
    }
}
