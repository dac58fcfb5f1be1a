package dev.huck.example.clone.command.support;

import dev.huck.example.clone.store.Database;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/** Parses numeric arguments that many commands take, with the same error replies as Redis. */
public final class NumericArguments {
    private NumericArguments() {}

    /** Parses a count argument, which may be 0 but not negative. */
    public static long nonNegative(Command command, int argument) {
        long count;
        try {
            count = command.integer(argument);
        } catch (CommandException e) {
            count = -1;
        }
        if (count < 0) {
            throw new CommandException("ERR value is out of range, must be positive");
        }
        return count;
    }

    /** Parses an argument that is a database number. */
    public static int database(Command command, int at) {
        long number = command.integer(at);
        if (number != (int) number) {
            throw new CommandException("ERR value is out of range, value must between -2147483648 and 2147483647");
        }
        if (number < 0 || number >= Database.COUNT) {
            throw new CommandException("ERR DB index is out of range");
        }
        return (int) number;
    }
}
