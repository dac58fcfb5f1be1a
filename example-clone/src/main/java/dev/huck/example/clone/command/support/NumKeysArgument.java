package dev.huck.example.clone.command.support;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/**
 * The positions of keys that follow a {@code numkeys} argument, as in {@code SINTERCARD 2 a b}.
 *
 * @param first the index of the first key argument
 * @param end the index after the last key argument
 */
public record NumKeysArgument(int first, int end) {

    /**
     * Parses the {@code numkeys} argument.
     *
     * @param at the index of the {@code numkeys} argument
     */
    public static NumKeysArgument of(Command command, int at) {
        return of(command, at, new CommandException("ERR Number of keys can't be greater than number of args"));
    }

    /** Parses {@code numkeys} for the pop commands, which report too few keys as a syntax error. */
    public static NumKeysArgument ofPop(Command command, int at) {
        return of(command, at, CommandException.syntax());
    }

    private static NumKeysArgument of(Command command, int at, CommandException ifTooFew) {
        long count = atLeastOne(command, at, "ERR numkeys should be greater than 0");
        if (count > command.count() - at - 1) {
            throw ifTooFew;
        }
        return new NumKeysArgument(at + 1, (int) (at + 1 + count));
    }

    public static long atLeastOne(Command command, int at, String error) {
        long count;
        try {
            count = command.integer(at);
        } catch (CommandException e) {
            count = 0;
        }
        if (count <= 0) {
            throw new CommandException(error);
        }
        return count;
    }

    /** Parses the {@code LIMIT} option after the keys. Returns 0 if the option is absent. */
    public long limit(Command command) {
        long limit = 0;
        for (int at = end; at < command.count(); at += 2) {
            if (!command.is(at, "limit") || at + 1 == command.count()) {
                throw CommandException.syntax();
            }
            try {
                limit = command.integer(at + 1);
            } catch (CommandException e) {
                limit = -1;
            }
            if (limit < 0) {
                throw new CommandException("ERR LIMIT can't be negative");
            }
        }
        return limit;
    }
}
